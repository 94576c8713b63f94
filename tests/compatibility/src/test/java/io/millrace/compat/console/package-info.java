/** The web console in a real browser. */
@NullMarked
package io.millrace.compat.console;

import org.jspecify.annotations.NullMarked;
