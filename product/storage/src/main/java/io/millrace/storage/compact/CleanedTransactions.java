package io.millrace.storage.compact;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.AbortedRecords;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the open transactions while compaction reads a log from its start. It reads only up to the last stable offset, so all
 * aborted transactions are known before. Used once, by one thread.
 */
final class CleanedTransactions {
    private final PriorityQueue<AbortedRecords> upcoming =
            new PriorityQueue<>(Comparator.comparingLong(AbortedRecords::firstOffset));
    private final Map<Long, Aborted> aborted = new HashMap<>();
    private final Set<Long> committed = new HashSet<>();
    private final List<AbortedRecords> remaining = new ArrayList<>();

    /** An aborted transaction that is open at the present batch, and whether it has batches. */
    private static final class Aborted {
        private final AbortedRecords transaction;
        private boolean seen;

        Aborted(AbortedRecords transaction) {
            this.transaction = transaction;
        }
    }

    /**
     * Starts at an offset.
     *
     * @param aborted all aborted transactions with records behind the offset
     */
    CleanedTransactions(List<AbortedRecords> aborted, long from) {
        for (AbortedRecords transaction : aborted) {
            if (transaction.lastOffset() >= from) {
                upcoming.add(transaction);
            }
        }
    }

    /**
     * Processes the next batch.
     *
     * @param batch see {@link CleanerScan#header}
     * @return whether the batch is obsolete: data of an aborted transaction, or the marker of a transaction without remaining
     *     batches
     */
    boolean isObsolete(ByteBuffer batch) {
        begin(RecordBatchFormat.lastOffset(batch, 0));
        return RecordBatchFormat.isControl(batch, 0) ? isObsoleteMarker(batch) : isAborted(batch);
    }

    private void begin(long offset) {
        for (AbortedRecords next = upcoming.peek();
                next != null && next.firstOffset() <= offset;
                next = upcoming.peek()) {
            aborted.putIfAbsent(next.producerId(), new Aborted(next));
            upcoming.remove();
        }
    }

    private boolean isAborted(ByteBuffer batch) {
        if (!RecordBatchFormat.isTransactional(batch, 0)) {
            return false;
        }
        long producerId = RecordBatchFormat.producerId(batch, 0);
        Aborted transaction = aborted.get(producerId);
        if (transaction == null) {
            committed.add(producerId);
            return false;
        }
        transaction.seen = true;
        return true;
    }

    /** A marker is needed as long as its transaction has batches. Without it they would be undecided. */
    private boolean isObsoleteMarker(ByteBuffer batch) {
        ControlRecordType type = markerType(batch);
        if (type == null) {
            return true;
        }
        long producerId = RecordBatchFormat.producerId(batch, 0);
        return switch (type) {
            case ABORT -> isObsoleteAbort(producerId);
            case COMMIT -> !committed.remove(producerId);
            default -> false;
        };
    }

    private boolean isObsoleteAbort(long producerId) {
        Aborted transaction = aborted.remove(producerId);
        if (transaction == null || !transaction.seen) {
            return true;
        }
        remaining.add(transaction.transaction);
        return false;
    }

    /** Returns the type of a control batch, null for one without a record. */
    static @Nullable ControlRecordType markerType(ByteBuffer batch) {
        if (RecordBatchFormat.recordCount(batch, 0) == 0) {
            return null;
        }
        var records = MemoryRecords.readableRecords(batch.duplicate()).firstBatch();
        return ControlRecordType.parse(records.iterator().next().key());
    }

    /**
     * Returns the aborted transactions whose markers were kept since the last call. They belong into the new segment's
     * transaction index.
     */
    List<AbortedRecords> takeRemaining() {
        List<AbortedRecords> taken = List.copyOf(remaining);
        remaining.clear();
        return taken;
    }
}
