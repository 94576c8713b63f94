package io.millrace.migration.records;

import io.millrace.migration.MigrationException;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.RecordImport;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.apache.kafka.common.TopicPartition;

/**
 * Compares a partition in source and target. Both apply retention and compaction at their own times. So a record may be
 * missing on one side if it is before that log's start, or if the topic is compacted and it is not the latest of its key.
 * All others must be equal. Used by one thread.
 */
public final class LogComparison {
    private final BatchSource source;
    private final BatchSource target;

    /** Set when the comparison finds a record of a compacted log on one side only. */
    private boolean onlyInSource;

    private boolean onlyInTarget;

    public LogComparison(BatchSource source, BatchSource target) {
        this.source = source;
        this.target = target;
    }

    public static MigrationException differs(TopicPartition partition, String reason) {
        return MigrationException.ofTopic(partition + " in the target is not a copy of the source: " + reason
                + ". If its producers have moved already, if a standby has copied it, or if the source has lost records, keep it, and leave it out with --exclude "
                + partition.topic() + ". Otherwise delete it in the target to copy it again.");
    }

    /**
     * Compares a part of the partition.
     *
     * @return the number of equal records, without transaction markers
     * @throws MigrationException at the first difference
     */
    public long compare(PartitionRange range, BatchProgress progress) {
        return compare(range, progress, false);
    }

    /** As {@link #compare}, but also finds the keys of a compacted topic that only the source has deleted. */
    public long compareAll(PartitionRange range, BatchProgress progress) {
        return compare(range, progress, true);
    }

    private long compare(PartitionRange range, BatchProgress progress, boolean isComplete) {
        onlyInSource = false;
        onlyInTarget = false;
        long equal = compareBatches(range, progress, isComplete);
        if (range.compacted() && (onlyInSource || (onlyInTarget && isComplete))) {
            new LatestRecords(source, target, range, progress, LatestRecords.KEYS_MAX).check(isComplete);
        }
        return equal;
    }

    private long compareBatches(PartitionRange range, BatchProgress progress, boolean isComplete) {
        var originals = new Side(source, range, (offsets, batches) -> {
            if (!source.keepsProducerIds()) {
                batches.forEach(RawBatches::mapProducerId);
            }
            progress.advanced(offsets, batches);
        });
        var copies = new Side(
                target, range, (_, batches) -> batches.forEach(batch -> checkProducer(range, batch, isComplete)));
        long equal = 0;
        while (originals.hasNext() || copies.hasNext()) {
            if (!copies.hasNext() || (originals.hasNext() && originals.end() <= copies.base())) {
                originals.skipMissingIn(copies, "it lacks offset ");
                onlyInSource = true;
            } else if (!originals.hasNext() || copies.end() <= originals.base()) {
                copies.skipMissingIn(originals, "the source has no record at offset ");
                onlyInTarget = true;
            } else {
                equal += compareBatch(range, originals.batches.element(), copies.batches.element());
                long end = Math.min(originals.end(), copies.end());
                originals.skipIfEndsAt(end);
                copies.skipIfEndsAt(end);
            }
        }
        return equal;
    }

    /** A standby keeps producer ids. No import may continue its batches, but a complete comparison can find them equal. */
    private void checkProducer(PartitionRange range, ByteBuffer batch, boolean isComplete) {
        long producerId = RecordBatchFormat.producerId(batch, 0);
        if (producerId >= 0 && !RecordImport.isImported(producerId) && !source.keepsProducerIds()) {
            if (!isComplete) {
                throw differs(
                        range.partition(),
                        "a producer or a standby has written to it at offset " + RawBatches.baseOffset(batch));
            }
            RawBatches.mapProducerId(batch);
        }
    }

    private int compareBatch(PartitionRange range, ByteBuffer original, ByteBuffer copy) {
        int equal;
        if (RawBatches.baseOffset(original) == RawBatches.baseOffset(copy)
                && contents(original).equals(contents(copy))) {
            equal = RecordBatchFormat.recordCount(original, 0);
        } else if (range.compacted()) {
            equal = compareRecords(range.partition(), original, copy);
        } else {
            throw differs(range.partition(), "it has other records at offset " + RawBatches.baseOffset(copy));
        }
        return RecordBatchFormat.isControl(original, 0) ? 0 : equal;
    }

    /** The batch without the leader epoch, which is each cluster's own. */
    private static ByteBuffer contents(ByteBuffer batch) {
        return batch.duplicate().position(RecordBatchFormat.MAGIC);
    }

    private int compareRecords(TopicPartition partition, ByteBuffer original, ByteBuffer copy) {
        int equal = 0;
        try (var originals = new BatchRecordReader(original);
                var copies = new BatchRecordReader(copy)) {
            BatchRecordReader.Digest expected = originals.nextDigest();
            BatchRecordReader.Digest found = copies.nextDigest();
            while (expected != null && found != null) {
                int order = Long.compare(expected.offset(), found.offset());
                if (order == 0 && !expected.equals(found)) {
                    throw differs(partition, "it has another record at offset " + found.offset());
                }
                equal += order == 0 ? 1 : 0;
                expected = order <= 0 ? originals.nextDigest() : expected;
                found = order >= 0 ? copies.nextDigest() : found;
            }
        }
        onlyInSource |= equal < RecordBatchFormat.recordCount(original, 0);
        onlyInTarget |= equal < RecordBatchFormat.recordCount(copy, 0);
        return equal;
    }

    /** Iterates over the batches of one log that have records. */
    private static final class Side {
        private final BatchSource log;
        private final BatchProgress onRead;
        private final Queue<ByteBuffer> batches = new ArrayDeque<>();
        private PartitionRange unread;
        private long knownStart;

        Side(BatchSource log, PartitionRange range, BatchProgress onRead) {
            this.log = log;
            this.unread = range;
            this.onRead = onRead;
        }

        boolean hasNext() {
            while (batches.isEmpty() && unread.offsets() > 0) {
                List<ByteBuffer> read = log.read(unread);
                long start = unread.start();
                unread = unread.from(read.isEmpty() ? unread.end() : RawBatches.endOffset(read.getLast()));
                onRead.advanced(unread.start() - start, read);
                read.stream()
                        .filter(batch -> RecordBatchFormat.recordCount(batch, 0) > 0)
                        .forEach(batches::add);
            }
            return !batches.isEmpty();
        }

        long base() {
            return RawBatches.baseOffset(batches.element());
        }

        long end() {
            return RawBatches.endOffset(batches.element());
        }

        void skipIfEndsAt(long offset) {
            if (end() == offset) {
                batches.remove();
            }
        }

        void skipMissingIn(Side other, String reason) {
            if (!unread.compacted() && !other.hasDeletedAllBefore(end())) {
                throw differs(unread.partition(), reason + base());
            }
            batches.remove();
        }

        private boolean hasDeletedAllBefore(long offset) {
            if (knownStart < offset) {
                knownStart = log.startOffset(unread.partition());
            }
            return knownStart >= offset;
        }
    }
}
