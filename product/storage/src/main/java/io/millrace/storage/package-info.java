/**
 * The logs of a broker. This package has the interface for other modules: {@code store.LogDirectories} opens a {@link LogStore}, which
 * has a {@link PartitionLog} for each partition. The packages below it have the implementation:
 *
 * <pre>
 * append       appender thread: checks batches, assigns offsets, writes segments
 * flush        flusher thread: makes them durable, directly or through a journal
 * read         any thread: finds the part of a segment that a fetch sends
 * maintenance  maintenance thread: checkpoints, snapshots, deletions
 * recovery     opens a log after a stop or a crash
 * </pre>
 *
 * Records are stored as they were produced, in Kafka's batch format v2 and under Kafka's file names.
 */
@NullMarked
package io.millrace.storage;

import org.jspecify.annotations.NullMarked;
