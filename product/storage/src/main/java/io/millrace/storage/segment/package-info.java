/**
 * One segment of a log: the file with its batches and its indexes, with Kafka's file names and formats. This package has no threads and
 * no clock.
 *
 * <pre>
 * {@link io.millrace.storage.segment.SegmentWriter}     appends batches and index entries
 * {@link io.millrace.storage.segment.Segment}           finds the position of an offset or a timestamp
 * {@link io.millrace.storage.segment.BatchCursor}       iterates over batches, for lookups and recovery
 * {@link io.millrace.storage.segment.TransactionIndex}  the aborted transactions whose markers are in the segment
 * {@link io.millrace.storage.segment.IndexFile}         a sorted file of fixed-width entries
 * {@link io.millrace.storage.segment.SegmentRecovery}   checks and truncates the active segment after a crash
 * {@link io.millrace.storage.segment.CleanedSegment}    writes the segment that compaction puts in the place of others
 * </pre>
 *
 * <p>Lookups skip known damage ({@code Segment.damage}). Code that must not lose records looks at the damage first, as
 * {@code LogReader} and {@code MoveReader} do. The file of a busy segment is longer than the segment, and ends with
 * zeros (decision 0033).
 */
@NullMarked
package io.millrace.storage.segment;

import org.jspecify.annotations.NullMarked;
