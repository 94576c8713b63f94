package io.millrace.storage.inspect;

import io.millrace.storage.LogPosition;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** An entry of a log's files, as {@link LogInspection#dump} reports them. */
public sealed interface LogItem {
    /** The start of a file. The next items are in it, up to the next file. */
    record File(Path path, long sizeInBytes) implements LogItem {}

    /**
     * A batch.
     *
     * @param header its header, in the format of {@link io.millrace.protocol.RecordBatchFormat}
     * @param intact whether its checksum matches
     * @param bytes the complete batch if it is intact and its records were requested, else null
     */
    record Batch(
            long position,
            ByteBuffer header,
            boolean intact,
            @Nullable ByteBuffer bytes) implements LogItem {}

    /** An entry of an offset index: the last offset of a batch, and its position in the segment. */
    record OffsetEntry(long offset, int position) implements LogItem {}

    /** An entry of a time index: the largest timestamp up to the batch that ends at the offset. */
    record TimeEntry(long timestampMs, long offset) implements LogItem {}

    /** An entry of a transaction index (KIP-98). */
    record AbortedTransaction(long producerId, long firstOffset, long lastOffset, long lastStableOffset)
            implements LogItem {}

    /** A batch in a producer snapshot. The newest of each producer comes last. Missing values are -1. */
    record Producer(
            long producerId,
            short epoch,
            int lastSequence,
            long lastOffset,
            int offsetDelta,
            long timestampMs,
            int coordinatorEpoch,
            long transactionStart)
            implements LogItem {}

    /** A leader epoch and the offset of its first record. */
    record EpochStart(int epoch, long offset) implements LogItem {}

    /** The topic that a log belongs to. */
    record TopicId(Uuid id) implements LogItem {}

    /** An entry of a log directory's checkpoint. */
    record Checkpointed(TopicIdPartition log, long startOffset, LogPosition recoveryPoint) implements LogItem {}

    /**
     * A problem.
     *
     * @param position position in the file, -1 if the problem concerns all of it
     */
    record Finding(Path file, long position, String problem) implements LogItem {}
}
