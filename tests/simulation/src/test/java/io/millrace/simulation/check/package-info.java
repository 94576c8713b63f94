/**
 * Checks of the {@link io.millrace.simulation.check.Invariant}s. {@link io.millrace.simulation.check.LogChecker} reads the logs of the
 * brokers after each event. The other checkers compare what clients are told with it, and with each other.
 */
@NullMarked
package io.millrace.simulation.check;

import org.jspecify.annotations.NullMarked;
