package io.millrace.standby.records;

import io.millrace.protocol.RecordBatchFormat;
import java.nio.ByteBuffer;

/** Tells whether the primary still has the history that a log has copied, from the last batch of that log. Pure. */
final class LastBatch {
    private LastBatch() {}

    /**
     * @param own the header of the log's last batch
     * @param fetched the first batch that the primary returns for its last offset
     * @param isCompacted whether either side may have removed records or batches
     */
    static boolean matches(ByteBuffer own, ByteBuffer fetched, boolean isCompacted) {
        long last = RecordBatchFormat.lastOffset(own, 0);
        if (RecordBatchFormat.baseOffset(fetched, 0) > last) {
            return isCompacted;
        }
        if (RecordBatchFormat.lastOffset(fetched, 0) != last) {
            return false;
        }
        if (!isCompacted) {
            return RecordBatchFormat.crc(own, 0) == RecordBatchFormat.crc(fetched, 0)
                    || RecordBatchFormat.isGap(own, 0);
        }
        return RecordBatchFormat.baseOffset(own, 0) == RecordBatchFormat.baseOffset(fetched, 0)
                && RecordBatchFormat.producerId(own, 0) == RecordBatchFormat.producerId(fetched, 0)
                && RecordBatchFormat.baseSequence(own, 0) == RecordBatchFormat.baseSequence(fetched, 0)
                && (RecordBatchFormat.recordCount(own, 0) != RecordBatchFormat.recordCount(fetched, 0)
                        || RecordBatchFormat.maxTimestamp(own, 0) == RecordBatchFormat.maxTimestamp(fetched, 0));
    }
}
