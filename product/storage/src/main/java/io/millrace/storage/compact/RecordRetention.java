package io.millrace.storage.compact;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.records.RecordStream;
import io.millrace.storage.producer.LastRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Decides which records a compaction keeps. Used by one thread.
 *
 * <p>The last record of each key is kept. A tombstone, or a marker of a transaction without remaining batches, first gets a
 * delete horizon (KIP-534). It is then kept for {@code delete.retention.ms}, so that a consumer that reads the log from its start
 * within that time gets it. Records of aborted transactions and records without a key are removed.
 *
 * <p>Two batches are kept even if they are empty: the last one of each producer, which tells its sequence, and the last one of
 * the log, which tells consumers where it ends.
 */
final class RecordRetention {
    private final KeyOffsets keys;
    private final CleanedTransactions transactions;
    private final List<Map<Long, LastRecord>> lastOfProducers;
    private final Times times;
    private boolean obsolete;
    private boolean removesEmpty;
    /** Whether the present batch is a marker that becomes obsolete with this compaction. */
    private boolean newlyObsoleteMarker;

    /**
     * The time of the compaction, and the state of the log at its start.
     *
     * @param committedEnd end of the committed and flushed records
     */
    record Times(long nowMs, long expiryMs, long deleteRetentionMs, long committedEnd) {}

    /** @param lastOfProducers the last record of each producer. Several maps if the end of the log may still change */
    RecordRetention(
            KeyOffsets keys,
            CleanedTransactions transactions,
            List<Map<Long, LastRecord>> lastOfProducers,
            Times times) {
        this.keys = keys;
        this.transactions = transactions;
        this.lastOfProducers = lastOfProducers;
        this.times = times;
    }

    /**
     * Starts the next batch of the log.
     *
     * @param batch see {@link CleanerScan#header}
     */
    void enter(ByteBuffer batch) {
        obsolete = transactions.isObsolete(batch);
        boolean control = RecordBatchFormat.isControl(batch, 0);
        removesEmpty = !isLastOfProducer(batch) && RecordBatchFormat.lastOffset(batch, 0) + 1 != times.committedEnd;
        if (control && obsolete) {
            OptionalLong horizon = deleteHorizonMs(batch);
            newlyObsoleteMarker = horizon.isEmpty();
            obsolete = horizon.isPresent() && horizon.getAsLong() <= times.expiryMs;
        } else {
            newlyObsoleteMarker = false;
        }
    }

    private boolean isLastOfProducer(ByteBuffer batch) {
        long producerId = RecordBatchFormat.producerId(batch, 0);
        return producerId >= 0
                && lastOfProducers.stream()
                        .map(last -> last.get(producerId))
                        .anyMatch(last -> last != null && isLast(batch, last));
    }

    private static boolean isLast(ByteBuffer batch, LastRecord last) {
        return last.lastDataOffset() == LastRecord.NO_DATA
                ? RecordBatchFormat.isControl(batch, 0)
                        && RecordBatchFormat.producerEpoch(batch, 0) == last.producerEpoch()
                : RecordBatchFormat.lastOffset(batch, 0) == last.lastDataOffset();
    }

    /** Whether the present batch is removed if it is empty. */
    boolean removesEmpty() {
        return removesEmpty;
    }

    /** Whether all records of the present batch are removed. */
    boolean removesAll() {
        return obsolete;
    }

    /** Whether a record of the present batch is kept. May read on to its value. */
    boolean keeps(ByteBuffer batch, RecordStream data) throws IOException {
        if (obsolete) {
            return false;
        }
        if (RecordBatchFormat.isControl(batch, 0) || data.offset() > keys.latestOffset()) {
            return true;
        }
        if (!data.hasKey() || data.offset() < keys.get(data)) {
            return false;
        }
        OptionalLong horizon = deleteHorizonMs(batch);
        return data.hasValue() || horizon.isEmpty() || times.expiryMs < horizon.getAsLong();
    }

    /** Returns the delete horizon that the present batch needs, -1 for none. */
    long horizonFor(ByteBuffer batch, boolean hasTombstone) {
        OptionalLong present = deleteHorizonMs(batch);
        if (present.isPresent()) {
            return present.getAsLong();
        }
        boolean needed = newlyObsoleteMarker || (hasTombstone && !RecordBatchFormat.isControl(batch, 0));
        boolean expires = times.deleteRetentionMs < Long.MAX_VALUE - times.nowMs;
        return needed && expires ? times.nowMs + times.deleteRetentionMs : -1;
    }

    private static OptionalLong deleteHorizonMs(ByteBuffer batch) {
        return RecordBatchFormat.hasDeleteHorizon(batch, 0)
                ? OptionalLong.of(RecordBatchFormat.baseTimestamp(batch, 0))
                : OptionalLong.empty();
    }
}
