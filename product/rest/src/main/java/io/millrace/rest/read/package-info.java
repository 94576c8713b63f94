/** Reads topics as pages and as server-sent events. All state of a reader is in its cursor, so any broker can continue. */
@NullMarked
package io.millrace.rest.read;

import org.jspecify.annotations.NullMarked;
