/** Implements {@code ConsoleView}. No other package of the console reaches into the broker, and pages may not use this one. */
@NullMarked
package io.millrace.console.gateway;

import org.jspecify.annotations.NullMarked;
