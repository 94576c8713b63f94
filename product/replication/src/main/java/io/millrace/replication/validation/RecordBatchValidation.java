package io.millrace.replication.validation;

import io.millrace.protocol.DecompressionLimits;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.replication.partition.TopicSettings;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.jspecify.annotations.Nullable;

/**
 * Checks the records that a producer sends for one partition: exactly one complete batch of format v2 that is not too
 * large, and whose checksum and header match its contents. The checks run in Kafka's order, so that a batch with
 * several faults gets the same error.
 *
 * <p>Decompresses nothing; {@link QuickValidation} or {@link RecordConversion} checks the records of a compressed batch next.
 */
public final class RecordBatchValidation {
    private static final short ZSTD_PRODUCE_VERSION_MIN = 7;
    /** Smallest value of the length field in any format. */
    private static final int LENGTH_MIN = 14;

    private static final int LOG_APPEND_TIME = 0x08;
    /** Bytes from the start of a batch up to and including its magic. */
    private static final int MAGIC_END = RecordBatchFormat.MAGIC + 1;

    private RecordBatchValidation() {}

    /**
     * Checks the batch between position and limit. Sets the limit to the end of the batch, since Kafka ignores an
     * incomplete second one, and corrects the header's largest timestamp.
     *
     * @param produceVersion version of the Produce request
     * @param schemas inspects the records in the same pass, unless they are compressed
     * @return null if the batch is valid
     */
    public static @Nullable RejectedBatch check(
            ByteBuffer records,
            TopicSettings settings,
            short produceVersion,
            long nowMs,
            @Nullable SchemaCheck schemas) {
        int at = records.position();
        RejectedBatch rejected = checkComplete(records, at);
        if (rejected == null) {
            rejected = checkSingle(records, at, produceVersion);
        }
        if (rejected == null) {
            rejected = checkSizeAndChecksum(records, at, settings);
        }
        if (rejected == null) {
            rejected = checkHeader(records, at);
        }
        if (rejected == null && RecordBatchFormat.compressionId(records, at) == CompressionType.NONE.id) {
            rejected = checkRecords(records, at, settings, nowMs, schemas);
        }
        if (rejected == null
                && RecordBatchFormat.compressionId(records, at) == CompressionType.SNAPPY.id
                && !DecompressionLimits.hasValidSnappySizes(records, at + RecordBatchFormat.RECORDS)) {
            rejected = RejectedBatch.undecompressable(
                    "The records cannot be decompressed: a Snappy block is invalid or too large");
        }
        return rejected;
    }

    private static @Nullable RejectedBatch checkComplete(ByteBuffer records, int at) {
        RejectedBatch corrupt = checkStart(records, at);
        if (corrupt != null) {
            return corrupt;
        }
        if (!isComplete(records, at)) {
            return RejectedBatch.of(
                    Errors.INVALID_RECORD, "A produce request needs one complete record batch for each partition.");
        }
        byte magic = RecordBatchFormat.magic(records, at);
        if (magic != RecordBatchFormat.MAGIC_V2) {
            return RejectedBatch.of(
                    Errors.INVALID_RECORD,
                    "The record batch has magic " + magic + "; a produce request needs magic 2.");
        }
        return null;
    }

    private static @Nullable RejectedBatch checkSingle(ByteBuffer records, int at, short produceVersion) {
        int compression = RecordBatchFormat.compressionId(records, at);
        if (compression == CompressionType.ZSTD.id && produceVersion < ZSTD_PRODUCE_VERSION_MIN) {
            return RejectedBatch.of(
                    Errors.UNSUPPORTED_COMPRESSION_TYPE,
                    "Compression with zstd needs version 7 of the produce request or later, not " + produceVersion
                            + ".");
        }
        int end = at + RecordBatchFormat.sizeInBytes(records, at);
        RejectedBatch corrupt = checkStart(records, end);
        if (corrupt != null) {
            return corrupt;
        }
        if (isComplete(records, end)) {
            return RejectedBatch.of(
                    Errors.INVALID_RECORD, "A produce request may have only one record batch for each partition.");
        }
        records.limit(end);
        return null;
    }

    /** Checks length and magic, as far as the buffer has them. */
    private static @Nullable RejectedBatch checkStart(ByteBuffer records, int at) {
        int remaining = records.limit() - at;
        if (remaining < RecordBatchFormat.LOG_OVERHEAD) {
            return null;
        }
        int length = records.getInt(at + RecordBatchFormat.LENGTH);
        if (length < LENGTH_MIN) {
            return RejectedBatch.of(
                    Errors.CORRUPT_MESSAGE,
                    "Record size " + length + " is less than the minimum record overhead (" + LENGTH_MIN + ").");
        }
        if (remaining >= MAGIC_END) {
            byte magic = RecordBatchFormat.magic(records, at);
            if (magic < 0 || magic > RecordBatchFormat.MAGIC_V2) {
                return RejectedBatch.of(Errors.CORRUPT_MESSAGE, "Invalid magic found in record: " + magic);
            }
        }
        return null;
    }

    private static boolean isComplete(ByteBuffer records, int at) {
        int remaining = records.limit() - at;
        return remaining >= MAGIC_END
                && records.getInt(at + RecordBatchFormat.LENGTH) <= remaining - RecordBatchFormat.LOG_OVERHEAD;
    }

    private static @Nullable RejectedBatch checkSizeAndChecksum(ByteBuffer records, int at, TopicSettings settings) {
        int size = RecordBatchFormat.sizeInBytes(records, at);
        if (size < RecordBatchFormat.HEADER_SIZE) {
            return RejectedBatch.of(Errors.CORRUPT_MESSAGE, "The record batch has only " + size + " bytes.");
        }
        if (RecordBatchFormat.baseOffset(records, at) != 0) {
            return RejectedBatch.of(
                    Errors.INVALID_RECORD,
                    "The record batch has base offset " + RecordBatchFormat.baseOffset(records, at)
                            + "; a producer must set it to 0.");
        }
        if (size > settings.log().maxMessageBytes()) {
            return RejectedBatch.of(Errors.MESSAGE_TOO_LARGE, tooLarge(size, settings));
        }
        if (size > settings.log().segmentBytes()) {
            return RejectedBatch.of(
                    Errors.RECORD_LIST_TOO_LARGE,
                    "The record batch has " + size + " bytes; segment.bytes allows "
                            + settings.log().segmentBytes() + ".");
        }
        if (crc(records, at, size) != RecordBatchFormat.crc(records, at)) {
            return RejectedBatch.of(Errors.CORRUPT_MESSAGE, "The record batch has a wrong checksum.");
        }
        return null;
    }

    static String tooLarge(int size, TopicSettings settings) {
        return "The record batch has " + size + " bytes; max.message.bytes allows "
                + settings.log().maxMessageBytes() + ".";
    }

    private static int crc(ByteBuffer records, int at, int size) {
        CRC32C crc = new CRC32C();
        crc.update(records.duplicate().limit(at + size).position(at + RecordBatchFormat.ATTRIBUTES));
        return (int) crc.getValue();
    }

    private static @Nullable RejectedBatch checkHeader(ByteBuffer records, int at) {
        int compression = RecordBatchFormat.compressionId(records, at);
        if (compression > CompressionType.ZSTD.id) {
            return RejectedBatch.of(
                    Errors.CORRUPT_MESSAGE, "The record batch has the unknown compression type " + compression + ".");
        }
        int count = RecordBatchFormat.recordCount(records, at);
        int lastOffsetDelta = RecordBatchFormat.lastOffsetDelta(records, at);
        if (count <= 0 || lastOffsetDelta != count - 1) {
            return RejectedBatch.of(
                    Errors.INVALID_RECORD,
                    "The record batch has " + count + " records, but the last offset delta " + lastOffsetDelta + ".");
        }
        if (RecordBatchFormat.isControl(records, at)) {
            return RejectedBatch.of(Errors.INVALID_RECORD, "A producer cannot write control records.");
        }
        boolean idempotent = RecordBatchFormat.producerId(records, at) >= 0;
        if (idempotent && RecordBatchFormat.baseSequence(records, at) < 0) {
            return RejectedBatch.of(
                    Errors.INVALID_RECORD,
                    "The record batch has a producer id, but the invalid base sequence "
                            + RecordBatchFormat.baseSequence(records, at) + ".");
        }
        return null;
    }

    private static @Nullable RejectedBatch checkRecords(
            ByteBuffer records, int at, TopicSettings settings, long nowMs, @Nullable SchemaCheck schemas) {
        int end = at + RecordBatchFormat.sizeInBytes(records, at);
        RecordCursor cursor = new RecordCursor(records, at + RecordBatchFormat.RECORDS, end, schemas);
        RecordValidation validation;
        try {
            validation = readRecords(records, cursor, settings, nowMs);
        } catch (InvalidRecordException malformed) {
            return RejectedBatch.of(Errors.INVALID_RECORD, String.valueOf(malformed.getMessage()));
        }
        RejectedBatch rejected = validation.result();
        if (rejected == null) {
            correctTimestamps(records, at, validation.maxTimestamp());
        }
        return rejected;
    }

    /**
     * Passes all records of the batch at the buffer's position to a new validation.
     *
     * @throws InvalidRecordException if a record is malformed, or if bytes follow the last one
     */
    static RecordValidation readRecords(ByteBuffer batch, RecordCursor cursor, TopicSettings settings, long nowMs) {
        int at = batch.position();
        int count = RecordBatchFormat.recordCount(batch, at);
        long baseTimestamp = RecordBatchFormat.baseTimestamp(batch, at);
        boolean logAppendTime = RecordBatchFormat.isLogAppendTime(batch, at);
        long appendTime = RecordBatchFormat.maxTimestamp(batch, at);
        RecordValidation validation = new RecordValidation(settings, nowMs, logAppendTime);
        cursor.read(
                count,
                (index, timestampDelta, hasKey) ->
                        validation.check(index, logAppendTime ? appendTime : baseTimestamp + timestampDelta, hasKey));
        if (!cursor.atEnd()) {
            throw new InvalidRecordException("The record batch has more bytes than its " + count + " records.");
        }
        return validation;
    }

    /** Sets the header's largest timestamp, on which searches by time rely, and the timestamp type CreateTime. */
    static void correctTimestamps(ByteBuffer records, int at, long maxTimestamp) {
        boolean logAppendTime = RecordBatchFormat.isLogAppendTime(records, at);
        if (logAppendTime || RecordBatchFormat.maxTimestamp(records, at) != maxTimestamp) {
            int attributes = RecordBatchFormat.attributes(records, at) & ~LOG_APPEND_TIME;
            records.putShort(at + RecordBatchFormat.ATTRIBUTES, (short) attributes);
            records.putLong(at + RecordBatchFormat.MAX_TIMESTAMP, maxTimestamp);
            int size = RecordBatchFormat.sizeInBytes(records, at);
            records.putInt(at + RecordBatchFormat.CRC, crc(records, at, size));
        }
    }
}
