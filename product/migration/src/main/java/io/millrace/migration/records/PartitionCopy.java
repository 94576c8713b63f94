package io.millrace.migration.records;

import io.millrace.client.RequestRetries;
import io.millrace.migration.MigrationException;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.RecordImport;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.OffsetNotAvailableException;

/**
 * Copies one partition. The end of the target's log is the only state, so a copy can continue after any kind of stop. Used by one thread at a time.
 */
public final class PartitionCopy {
    private final BatchSource source;
    private final ClusterLogs target;
    private final TopicPartition partition;

    /** The end of the target's log. */
    private long position;

    /** When the last copy began that missed no tombstone. It is not known for those of earlier runs. */
    private long completeMs;

    /**
     * @param range all that the source has
     * @param targetEnd the end offset of the target's log
     * @throws MigrationException if the target's log does not end with records of the source
     */
    public PartitionCopy(BatchSource source, ClusterLogs target, PartitionRange range, long targetEnd) {
        this.source = source;
        this.target = target;
        this.partition = range.partition();
        this.position = targetEnd;
        requireNotAhead(range);
        if (position > range.start()) {
            new LogComparison(source, target).compare(range.until(position).from(position - 1), (_, _) -> {});
        } else if (position > 0 && !source.keepsProducerIds()) {
            requireImportedEnd(range);
        }
    }

    public long position() {
        return position;
    }

    private void requireNotAhead(PartitionRange range) {
        if (position > range.end()) {
            throw LogComparison.differs(partition, "it ends at offset " + position + ", the source at " + range.end());
        }
    }

    /** The source has nothing left to compare the target's records with, and the copy is going to delete them. */
    private void requireImportedEnd(PartitionRange range) {
        for (ByteBuffer last : target.read(new PartitionRange(partition, position - 1, position, range.compacted()))) {
            if (RecordBatchFormat.recordCount(last, 0) > 0
                    && !RecordImport.isImported(RecordBatchFormat.producerId(last, 0))) {
                throw LogComparison.differs(
                        partition, "it has records before offset " + range.start() + ", where the source starts");
            }
        }
    }

    /**
     * Copies the part of the range that the target does not have yet.
     *
     * @param range all that the source has
     * @param tombstoneRetentionMs of the source
     * @throws MigrationException if the source has removed tombstones or markers that the target needs. The copy then stays before that
     *     place, so that every later run finds them too
     */
    public void copy(PartitionRange range, long tombstoneRetentionMs, BatchProgress progress) {
        requireNotAhead(range);
        long startMs = System.currentTimeMillis();
        boolean mayMissTombstones =
                range.compacted() && position > range.start() && startMs - completeMs >= tombstoneRetentionMs / 2;
        while (position < range.end()) {
            PartitionRange rest = range.from(position);
            List<ByteBuffer> batches = source.read(rest);
            if (!source.keepsProducerIds()) {
                batches.forEach(RawBatches::mapProducerId);
            }
            long first = batches.isEmpty() ? range.end() : RawBatches.baseOffset(batches.getFirst());
            if (first < position) {
                throw LogComparison.differs(partition, "it ends within a batch of the source, at offset " + position);
            }
            if (mayMissTombstones && RawBatches.haveGap(batches, position)) {
                new MissedDeletions(source, target).requireNone(range.until(position), tombstoneRetentionMs);
                mayMissTombstones = false;
            }
            var requests = new ImportRequests(position);
            if (first > position && position > 0) {
                abortDeletedTransactions(requests, first);
            }
            batches.forEach(range.compacted() ? requests::addCompacted : requests::add);
            requests.skipTo(first);
            requests.batchesByRequest().forEach(request -> append(request, range));
            progress.advanced(position - rest.start(), batches);
        }
        completeMs = startMs;
    }

    /** If the source has deleted records before they were copied, the markers of open transactions may be among them. */
    private void abortDeletedTransactions(ImportRequests requests, long gapEnd) {
        long end = Math.min(gapEnd, source.startOffset(partition));
        if (end <= position) {
            return;
        }
        long offset = position;
        for (ProducerState open : target.openImportedTransactions(List.of(partition))) {
            if (offset < end) {
                requests.add(RawBatches.abortMarker(offset++, open.producerId(), (short) open.producerEpoch()));
            }
        }
    }

    private void append(List<ByteBuffer> batches, PartitionRange range) {
        long end = RawBatches.endOffset(batches.getLast());
        while (position < end) {
            ByteBuffer missing = RawBatches.join(batches.stream()
                    .filter(batch -> RawBatches.endOffset(batch) > position)
                    .toList());
            position = RequestRetries.call(() -> target.append(partition, missing) ? end : findPosition(range, end));
        }
    }

    /** An earlier attempt may have written some or all batches although it failed. Any other records are an error. */
    private long findPosition(PartitionRange range, long limit) {
        long end = target.endOffset(partition);
        if (end <= position) {
            throw new OffsetNotAvailableException("The target's log of " + partition + " does not continue at offset "
                    + position + ". Run the command again");
        }
        long reached = Math.min(end, limit);
        new LogComparison(source, target).compare(range.until(reached).from(position), (_, _) -> {});
        return reached;
    }
}
