package io.millrace.protocol.records;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.SnappyBlocks;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.apache.kafka.common.record.internal.CompressionType;

/**
 * Finds batches that have bytes behind their first compressed frame. Java's consumer reads them. librdkafka stops at such a batch in LZ4 or
 * Snappy, and skips the records of a second gzip member.
 */
public final class BatchFraming {
    private BatchFraming() {}

    /**
     * Decompresses nothing. Returns false for zstd, because librdkafka reads all of its frames.
     *
     * @param batch between position and limit. A {@link RecordStream} has read all of its records
     * @param decompressedBytes the size of these records
     */
    public static boolean hasBytesBehindFrame(ByteBuffer batch, long decompressedBytes) {
        ByteBuffer data = batch.slice(
                batch.position() + RecordBatchFormat.RECORDS, batch.remaining() - RecordBatchFormat.RECORDS);
        return switch (CompressionType.forId(RecordBatchFormat.compressionId(batch, batch.position()))) {
            case NONE, ZSTD -> false;
            // A member ends with the size of its own contents.
            case GZIP -> data.order(ByteOrder.LITTLE_ENDIAN).getInt(data.limit() - Integer.BYTES) != decompressedBytes;
            case LZ4 -> !Lz4Frame.fills(data.order(ByteOrder.LITTLE_ENDIAN));
            case SNAPPY -> !isOneSnappyFrame(data);
        };
    }

    private static boolean isOneSnappyFrame(ByteBuffer data) {
        SnappyBlocks blocks = new SnappyBlocks(data, 0);
        while (blocks.next()) {
            if (blocks.decompressedSize() < 0) {
                return false;
            }
        }
        return blocks.wasOneFrame();
    }
}
