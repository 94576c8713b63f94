package io.millrace.queues.redrive;

import io.millrace.broker.operation.Place;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.records.LoadedBatch;
import io.millrace.remote.read.ReadRequest;
import io.millrace.remote.read.TieredReads;
import io.millrace.replication.Replicas;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogSlice;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SliceCheck;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.NavigableSet;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;

/** Reads single batches of a partition that this broker leads, also from tiered storage. Blocks. */
record LedLog(Partition partition, PartitionLog log, TieredReads reads) {
    private static final long DOWNLOAD_WAIT_MS = 10_000;
    private static final int CHECK_BYTES = 32 << 10;

    /** The leader of a partition. Without one, the operation runs here and {@link #of} refuses it. */
    static <R> Place<R> leader(ClusterImage image, String topic, int index) {
        int leader = image.topic(topic)
                .filter(found -> found.hasPartition(index))
                .map(found -> found.partitions().get(index).leader())
                .orElse(-1);
        return leader < 0 ? new Place.Here<>() : new Place.Broker<>(leader);
    }

    static LedLog of(Replicas replicas, String topic, int index) {
        Partition partition = replicas.partition(topic, index);
        if (partition == null || partition.check(-1) != Errors.NONE) {
            throw Errors.LEADER_NOT_AVAILABLE.exception(
                    "Partition " + topic + '-' + index + " has no leader now. See 'millrace doctor'.");
        }
        return new LedLog(partition, partition.log().join(), replicas.reads());
    }

    /** The high watermark. Fails while a new leader does not know it, because committed records would count as missing. */
    long committedEnd() {
        long end = partition.highWatermark().offset();
        if (!partition.coversEarlierLeaders(end)) {
            throw Errors.OFFSET_NOT_AVAILABLE.exception(
                    "The new leader of " + partition.id().topicPartition()
                            + " is waiting for its followers. Try again, or see 'millrace doctor'.");
        }
        return end;
    }

    /** Visits the records from an offset to the end of the next batch, and returns the offset after them, or the first one that was declined. */
    long readBatch(long offset, Predicate<Record> visitor) throws IOException {
        LogPosition limit = partition.highWatermark();
        LogSlice slice = reads.await(log, ReadRequest.oneBatch(offset, limit, true), DOWNLOAD_WAIT_MS);
        try {
            if (slice.sizeInBytes() < RecordBatchFormat.HEADER_SIZE) {
                return limit.offset();
            }
            if (!new SliceCheck(slice, CHECK_BYTES).isIntactBefore(1)) {
                throw new CorruptRecordException("The batch at offset " + offset + " of "
                        + partition.id().topicPartition() + " does not match its checksum.");
            }
            int size = RecordBatchFormat.sizeInBytes(copy(slice, RecordBatchFormat.HEADER_SIZE), 0);
            try (LoadedBatch loaded =
                    LoadedBatch.withRecords(size, (_, headerBytes) -> 3 * headerBytes, () -> copy(slice, size))) {
                return visit(MemoryRecords.readableRecords(loaded.bytes()).firstBatch(), offset, visitor);
            }
        } finally {
            slice.release();
        }
    }

    private static long visit(RecordBatch batch, long offset, Predicate<Record> visitor) {
        try (CloseableIterator<Record> records = batch.streamingIterator(BufferSupplier.NO_CACHING)) {
            while (records.hasNext()) {
                Record next = records.next();
                if (next.offset() >= offset && !visitor.test(next)) {
                    return next.offset();
                }
            }
        }
        return Math.max(offset + 1, batch.nextOffset());
    }

    private static ByteBuffer copy(LogSlice slice, int size) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(size);
        slice.copyTo(bytes, 0);
        return bytes.flip();
    }

    /** Selects the offsets that still have a record. Remote records are never compacted, so they are not downloaded for this. */
    Set<Long> existing(NavigableSet<Long> offsets) throws IOException {
        long end = committedEnd();
        Set<Long> found = new HashSet<>();
        long next = log.logStartOffset();
        for (long offset : offsets.headSet(end)) {
            if (offset >= next && offset < log.localStartOffset()) {
                found.add(offset);
            } else if (offset >= next) {
                next = readBatch(offset, record -> !offsets.contains(record.offset()) || found.add(record.offset()));
            }
        }
        return found;
    }
}
