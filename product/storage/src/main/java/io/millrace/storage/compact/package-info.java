/**
 * Log compaction as Kafka's cleaner does it: KIP-58 and KIP-354 (lags), KIP-98 (transactions), KIP-534 (delete horizon).
 *
 * <pre>
 * LogCleaner, CleanerThread   choose the log with the highest dirty ratio
 * CleanableRange              which part of it may change
 * CleanerRun                  collects keys, then writes the remaining records into new segments
 * </pre>
 *
 * These decisions are made without threads, clocks and files: {@link CleanableLog}, {@link SegmentGroups}, {@link KeyOffsets},
 * {@link CleanedTransactions}, {@link RecordRetention} and {@link BatchRewriter}.
 *
 * <p>Compaction stays below the checkpointed recovery point, so it never meets recovery or the journal (decision 0009).
 */
@NullMarked
package io.millrace.storage.compact;

import org.jspecify.annotations.NullMarked;
