/**
 * Finds a broker that is much slower than the others. The reports are soft state of the active controller. Only its decision enters the metadata
 * log, as a mark of {@link io.millrace.metadata.SlowBrokers}.
 *
 * <pre>
 * {@link io.millrace.metadata.slow.WorkReport}      how long one broker waits for replicas, and its load
 * {@link io.millrace.metadata.slow.WaitComparison}  compares the waits for one broker with those for the others
 * {@link io.millrace.metadata.slow.DemotionPolicy}  decides when a broker is demoted, and when it returns
 * </pre>
 */
@NullMarked
package io.millrace.metadata.slow;

import org.jspecify.annotations.NullMarked;
