package io.millrace.replication.follower;

import io.millrace.protocol.RecordBatchFormat;
import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Checks the batches that a leader has sent, so that damage on its disk or on the network does not spread to this
 * replica.
 */
final class FetchedBatchValidation {
    private FetchedBatchValidation() {}

    /**
     * Returns the complete batches from the fetch offset on. A response starts with the batch that contains this
     * offset, and its last batch may be incomplete.
     *
     * @param records not changed
     * @throws CorruptRecordException if a batch has another format or a wrong checksum
     */
    static ByteBuffer newBatches(ByteBuffer records, long fetchOffset) {
        int at = records.position();
        int first = -1;
        while (records.limit() - at >= RecordBatchFormat.HEADER_SIZE) {
            int size = RecordBatchFormat.sizeInBytes(records, at);
            byte magic = RecordBatchFormat.magic(records, at);
            if (size < RecordBatchFormat.HEADER_SIZE || magic != RecordBatchFormat.MAGIC_V2) {
                throw new CorruptRecordException("No valid batch header at byte " + (at - records.position())
                        + ": the size is " + size + " bytes, the magic " + magic);
            }
            if (size > records.limit() - at) {
                break;
            }
            if (!RecordBatchFormat.hasValidCrc(records, at)) {
                throw new CorruptRecordException(
                        "Wrong checksum of the batch at offset " + RecordBatchFormat.baseOffset(records, at));
            }
            if (first < 0 && RecordBatchFormat.lastOffset(records, at) >= fetchOffset) {
                first = at;
            }
            at += size;
        }
        return first < 0 ? records.slice(at, 0) : records.slice(first, at - first);
    }

    /** Whether checked batches have an offset or a leader epoch that does not continue the follower's log. */
    static boolean hasUnusualHeader(
            ByteBuffer batches, long fetchOffset, boolean mayHaveGaps, int lastEpoch, int leaderEpoch) {
        long nextOffset = fetchOffset;
        int minEpoch = lastEpoch;
        for (int at = batches.position(); at < batches.limit(); at += RecordBatchFormat.sizeInBytes(batches, at)) {
            long offset = RecordBatchFormat.baseOffset(batches, at);
            int epoch = RecordBatchFormat.leaderEpoch(batches, at);
            if (offset < nextOffset
                    || (offset > nextOffset && !mayHaveGaps)
                    || epoch < minEpoch
                    || epoch > leaderEpoch) {
                return true;
            }
            nextOffset = RecordBatchFormat.lastOffset(batches, at) + 1;
            minEpoch = epoch;
        }
        return false;
    }

    /** Whether fetched batches leave out committed offsets. Above the high watermark, in-sync replicas get the gaps of imported batches. */
    static boolean skipsCommitted(ByteBuffer batches, long fetchOffset, long highWatermark) {
        long next = fetchOffset;
        for (int at = batches.position();
                at < batches.limit() && next < highWatermark;
                at += RecordBatchFormat.sizeInBytes(batches, at)) {
            long end = RecordBatchFormat.lastOffset(batches, at) + 1;
            if (RecordBatchFormat.recordCount(batches, at) < end - next) {
                return true;
            }
            next = end;
        }
        return false;
    }

    /** Whether there is more than transaction markers. */
    static boolean hasRecordsOfProducers(ByteBuffer batches) {
        for (var batch : MemoryRecords.readableRecords(batches).batches()) {
            if (!batch.isControlBatch()) {
                return true;
            }
        }
        return false;
    }
}
