/**
 * Finds damage in the logs of a running broker. One thread at a time works on all checks, in small steps, and there is no thread while there is
 * no work. Known damage is kept by its {@link io.millrace.storage.segment.Segment}, so it ends with the segment.
 *
 * <pre>
 * {@link io.millrace.storage.damage.CheckRunner}       decides which check takes the next step, and throttles them
 * {@link io.millrace.storage.damage.BackgroundCheck}   starts passes at their interval, and continues them after a restart
 * {@link io.millrace.storage.damage.CheckPass}         checks logs one after the other
 * {@link io.millrace.storage.damage.LogScan}           checks a range of one log, segment by segment
 * {@link io.millrace.storage.damage.SegmentScan}       reads a segment and its indexes
 * {@link io.millrace.storage.damage.DamagedLogs}       lists the logs with damage, and informs listeners
 * {@link io.millrace.storage.damage.UnreadableBatches} lists intact batches that consumers cannot read, in requested passes
 * </pre>
 */
@NullMarked
package io.millrace.storage.damage;

import org.jspecify.annotations.NullMarked;
