/**
 * The time of day that a majority of the voters agrees on. Each broker reports its clock to the controller, whose
 * {@link io.millrace.metadata.clock.ClockReports} finds that time. {@link io.millrace.metadata.clock.ClusterClock} uses it while the
 * broker's own clock is wrong. Without such a majority, {@link io.millrace.metadata.clock.JumpGuard} lets expiries wait after a jump.
 */
@NullMarked
package io.millrace.metadata.clock;

import org.jspecify.annotations.NullMarked;
