package io.millrace.migration.records;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/** Numbers the transactions of one log while it is read, and keeps two bits for the result of each. Pure. */
final class TransactionOutcomes {
    /** The number for records outside of transactions, which count as committed. */
    private static final int NONE = -1;

    private final long endOffset;
    private final Map<Long, Integer> openByProducer = new HashMap<>();
    private final BitSet committed = new BitSet();
    private final BitSet aborted = new BitSet();
    private int count;

    /** @param endOffset markers from this offset on leave their transactions undecided */
    TransactionOutcomes(long endOffset) {
        this.endOffset = endOffset;
    }

    /** Returns the number of the transaction of a batch with records. */
    int numberOf(ByteBuffer batch) {
        return RecordBatchFormat.isTransactional(batch, 0)
                ? openByProducer.computeIfAbsent(RecordBatchFormat.producerId(batch, 0), _ -> count++)
                : NONE;
    }

    void addMarker(ByteBuffer batch) {
        Integer number = openByProducer.remove(RecordBatchFormat.producerId(batch, 0));
        TransactionMarker marker = TransactionMarker.read(batch, 0);
        if (number != null && marker != null && RawBatches.baseOffset(batch) < endOffset) {
            (marker.commit() ? committed : aborted).set(number);
        }
    }

    boolean isCommitted(int number) {
        return number == NONE || committed.get(number);
    }

    boolean isAborted(int number) {
        return number != NONE && aborted.get(number);
    }
}
