package io.millrace.insight.lag;

import io.millrace.protocol.RecordBatchFormat;
import java.nio.ByteBuffer;
import java.util.stream.Stream;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;

/** The result of reading the header of the first batch from an offset on. */
sealed interface BatchProbe {
    /**
     * The header of a batch.
     *
     * @param baseOffset the offset of its first record if there were no gaps between its records and its end. Compaction leaves such gaps
     * @param isSkipped whether it has nothing for an application: it is a transaction marker, aborted, or emptied by compaction
     * @param spanMs time from its first record to its newest
     */
    record Batch(
            long baseOffset, long lastOffset, long writtenMs, long spanMs, boolean isSkipped, boolean isTransactional)
            implements BatchProbe {}

    enum Missing implements BatchProbe {
        /** The isolation level has no batch there. */
        NO_BATCH,
        /** The batch is in tiered storage, and not downloaded yet. */
        REMOTE,
        FAILED
    }

    /** @param aborted the aborted transactions that end after the offset */
    static BatchProbe of(ByteBuffer header, Stream<AbortedTransaction> aborted) {
        if (header.remaining() < RecordBatchFormat.HEADER_SIZE) {
            return Missing.NO_BATCH;
        }
        int at = header.position();
        long lastOffset = RecordBatchFormat.lastOffset(header, at);
        boolean isTransactional = RecordBatchFormat.isTransactional(header, at);
        boolean isAborted = isTransactional
                && aborted.anyMatch(transaction -> transaction.producerId() == RecordBatchFormat.producerId(header, at)
                        && transaction.firstOffset() <= lastOffset);
        boolean hasCreateTime =
                !RecordBatchFormat.isLogAppendTime(header, at) && !RecordBatchFormat.hasDeleteHorizon(header, at);
        long newestMs = RecordBatchFormat.maxTimestamp(header, at);
        long writtenMs = hasCreateTime ? RecordBatchFormat.baseTimestamp(header, at) : newestMs;
        return new Batch(
                lastOffset + 1 - RecordBatchFormat.recordCount(header, at),
                lastOffset,
                writtenMs,
                newestMs - writtenMs,
                isAborted || RecordBatchFormat.isControl(header, at) || RecordBatchFormat.recordCount(header, at) == 0,
                isTransactional);
    }
}
