/**
 * Replaces the damaged ranges of a log by the batches of another replica, or by batches without records. A repair writes a new
 * segment, which takes the place of the damaged one as that of a compaction does. {@code RepairRun} has the order of the steps,
 * {@code MergeRule} and {@code GapBatches} decide the contents, and {@code SegmentRewrite} writes them.
 */
@NullMarked
package io.millrace.storage.repair;

import org.jspecify.annotations.NullMarked;
