/** {@code millrace find}. */
@NullMarked
package io.millrace.cli.find;

import org.jspecify.annotations.NullMarked;
