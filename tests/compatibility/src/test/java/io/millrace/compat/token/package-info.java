/** Clients that log in with tokens instead of passwords. */
@NullMarked
package io.millrace.compat.token;

import org.jspecify.annotations.NullMarked;
