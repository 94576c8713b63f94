package io.millrace.storage.check;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.TransactionMarker;
import io.millrace.storage.segment.BatchCursor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the open transactions of a log while its batches are checked in order. The start of a transaction can be unknown, because
 * retention or compaction has removed its first batches, or because they are damaged.
 */
public final class OpenTransactions {
    private static final long NOT_STARTED = -1;

    private final Map<Long, Long> firstOffsets = new HashMap<>();
    private final long gapsUpTo;
    private final long indexedUpTo;

    /** Transactions that started before this offset may be unknown. */
    private long unknownUpTo = NOT_STARTED;

    private boolean afterGap;

    /**
     * Starts before the first batch.
     *
     * @param gapsUpTo offset up to which batches may be missing, as in a compacted log
     * @param indexedUpTo offset up to which the indexes must be complete, -1 if it is unknown
     */
    public OpenTransactions(long gapsUpTo, long indexedUpTo) {
        this.gapsUpTo = gapsUpTo;
        this.indexedUpTo = indexedUpTo;
    }

    /**
     * An aborted transaction, as its batches show it.
     *
     * @param firstOffset offset of its first batch, -1 if there was none
     * @param lastStableOffset last stable offset after the marker
     */
    record Aborted(long firstOffset, long lastStableOffset) {
        boolean hasRecords() {
            return firstOffset >= 0;
        }
    }

    /** Starts with the first segment. Later ones change nothing. */
    void startSegment(long baseOffset) {
        if (unknownUpTo == NOT_STARTED) {
            unknownUpTo = Math.max(baseOffset, gapsUpTo);
        }
    }

    /** Skips batches that are damaged or not checked. Any transaction may have started or ended there. */
    public void skipUnknown() {
        firstOffsets.clear();
        afterGap = true;
    }

    /** Processes the next valid batch. Returns the transaction that it aborts, null if it aborts none. */
    @Nullable
    Aborted add(BatchCursor batch) throws IOException {
        if (afterGap) {
            afterGap = false;
            unknownUpTo = Math.max(unknownUpTo, batch.baseOffset());
        }
        ByteBuffer header = batch.header();
        int index = batch.headerIndex();
        if (!RecordBatchFormat.isTransactional(header, index)) {
            return null;
        }
        long producerId = RecordBatchFormat.producerId(header, index);
        if (RecordBatchFormat.isControl(header, index)) {
            return endTransaction(batch, producerId);
        }
        firstOffsets.putIfAbsent(producerId, batch.baseOffset());
        return null;
    }

    private @Nullable Aborted endTransaction(BatchCursor batch, long producerId) throws IOException {
        TransactionMarker marker = TransactionMarker.read(batch.batch(), 0);
        if (marker == null) {
            return null;
        }
        Long first = firstOffsets.remove(producerId);
        if (marker.commit()) {
            return null;
        }
        Collection<Long> others = firstOffsets.values();
        long stable = others.isEmpty() ? batch.lastOffset() + 1 : Collections.min(others);
        return new Aborted(first == null ? -1 : first, stable);
    }

    /** Whether a transaction may have started at an offset whose batch is missing or damaged. */
    boolean mayHaveStartedUnknown(long offset) {
        return offset >= 0 && offset < unknownUpTo;
    }

    /**
     * Whether the transaction index must have an entry for the marker at an offset.
     *
     * @param finished whether nothing more is written to the segment of the marker
     */
    boolean mustBeIndexed(long markerOffset, boolean finished) {
        return markerOffset >= gapsUpTo && (indexedUpTo < 0 ? finished : markerOffset < indexedUpTo);
    }
}
