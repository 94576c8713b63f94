package io.millrace.replication.validation;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.records.BatchDecompressor;
import io.millrace.replication.partition.TopicSettings;
import java.nio.ByteBuffer;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.record.internal.CompressionType;
import org.jspecify.annotations.Nullable;

/**
 * Accepts the ordinary batches of one produce request on its event loop: those that are valid, stay as they are except for their largest
 * timestamp, and are small if they are compressed. It rejects nothing. {@link RecordConversion} decides on the others, and names their faults.
 *
 * <p>Never waits. Its time is limited for each request, and in proportion to the bytes that the client has sent. Not thread-safe.
 */
public final class QuickValidation {
    static final int REQUEST_COMPRESSED_BYTES_MAX = 1 << 20;
    static final int REQUEST_DECOMPRESSED_BYTES_MAX = 4 << 20;

    private static final int RATIO_MAX = 64;
    /** Decompressing so little costs no more than passing the batch to another thread. */
    private static final int BYTES_AT_ANY_RATIO = 64 << 10;

    private int compressedBytesLeft = REQUEST_COMPRESSED_BYTES_MAX;
    private int decompressedBytesLeft = REQUEST_DECOMPRESSED_BYTES_MAX;

    /**
     * Returns false if the batch has to pass {@link RecordConversion}.
     *
     * @param batch has passed {@link RecordBatchValidation#check}
     * @param schemas inspects the records of a compressed batch if it is accepted, and otherwise none
     */
    public boolean accepts(ByteBuffer batch, TopicSettings settings, long nowMs, @Nullable SchemaCheck schemas) {
        int codec = RecordBatchFormat.compressionId(batch, batch.position());
        CompressionType target = settings.compression();
        if (target != null && target.id != codec) {
            return false;
        }
        return codec == CompressionType.NONE.id || acceptsCompressed(batch, settings, nowMs, schemas);
    }

    private boolean acceptsCompressed(
            ByteBuffer batch, TopicSettings settings, long nowMs, @Nullable SchemaCheck schemas) {
        int size = batch.remaining();
        if (size > Math.min(BatchDecompressor.BATCH_BYTES_MAX, compressedBytesLeft) || decompressedBytesLeft == 0) {
            return false;
        }
        int bytesMax = Math.min(
                decompressedBytesLeft,
                Math.clamp((long) RATIO_MAX * size, BYTES_AT_ANY_RATIO, BatchDecompressor.DECOMPRESSED_BYTES_MAX));
        try (BatchDecompressor decompressor = BatchDecompressor.borrow()) {
            ByteBuffer records = decompressor == null ? null : decompressor.decompress(batch, bytesMax);
            compressedBytesLeft -= size;
            decompressedBytesLeft -= records == null ? bytesMax : records.limit();
            if (records == null || !acceptsRecords(batch, records, settings, nowMs)) {
                return false;
            }
            if (schemas != null) {
                new RecordCursor(records, 0, records.limit(), schemas)
                        .read(RecordBatchFormat.recordCount(batch, batch.position()), (_, _, _) -> {});
            }
            return true;
        }
    }

    private static boolean acceptsRecords(ByteBuffer batch, ByteBuffer records, TopicSettings settings, long nowMs) {
        RecordCursor cursor = new RecordCursor(records, 0, records.limit(), null);
        RecordValidation validation;
        try {
            validation = RecordBatchValidation.readRecords(batch, cursor, settings, nowMs);
        } catch (InvalidRecordException leftToConversion) {
            return false;
        }
        if (validation.result() != null
                || !cursor.hasConsecutiveOffsets()
                || cursor.largestRecordBytes() > settings.maxDecompressedBytes()
                || cursor.mostHeaders() > RecordConversion.HEADERS_MAX) {
            return false;
        }
        RecordBatchValidation.correctTimestamps(batch, batch.position(), validation.maxTimestamp());
        return true;
    }
}
