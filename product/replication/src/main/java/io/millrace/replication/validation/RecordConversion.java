package io.millrace.replication.validation;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.records.BatchEncoder;
import io.millrace.protocol.records.BatchFraming;
import io.millrace.protocol.records.BatchMemory;
import io.millrace.protocol.records.RecordMemory;
import io.millrace.protocol.records.RecordMemory.Lease;
import io.millrace.protocol.records.RecordStream;
import io.millrace.replication.partition.TopicSettings;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.compress.GzipCompression;
import org.apache.kafka.common.compress.Lz4Compression;
import org.apache.kafka.common.compress.ZstdCompression;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.jspecify.annotations.Nullable;

/**
 * Decompresses a batch, checks its records and corrects its largest timestamp. Writes the batch again if the topic has another
 * compression type, if the records' offsets are not consecutive, or if bytes follow its frame. Loads no record. For one batch only.
 */
public final class RecordConversion {
    /** Empty headers compress to almost nothing, but take about 100 bytes of a consumer's heap each. */
    static final int HEADERS_MAX = 100_000;

    /** How much the length and the two deltas of a record can grow when it is written again. */
    private static final int RECORD_GROWTH_BYTES_MAX = 14;

    private static final int CODEC_OVERHEAD_BYTES = 1024;

    private final TopicSettings settings;
    private final long nowMs;
    private final int decompressedBytesMax;
    private boolean consecutive = true;
    private long firstTimestamp;
    private long decompressedBytes;

    public RecordConversion(TopicSettings settings, long nowMs) {
        this(settings, nowMs, RecordStream.DECOMPRESSED_BYTES_MAX);
    }

    RecordConversion(TopicSettings settings, long nowMs, int decompressedBytesMax) {
        this.settings = settings;
        this.nowMs = nowMs;
        this.decompressedBytesMax = decompressedBytesMax;
    }

    /** Result of a conversion. */
    public sealed interface Converted {
        /**
         * @param batch the batch to append: the original buffer or a new one
         * @param memory that of a new buffer. The caller closes it when the batch is written
         */
        record Batch(ByteBuffer batch, @Nullable Lease memory) implements Converted {}

        record Rejected(RejectedBatch reason) implements Converted {}
    }

    /**
     * Waits for memory, and takes time in proportion to the decompressed size, so it must not run on an event loop.
     *
     * @param records a batch that has passed {@link RecordBatchValidation#check}. Its largest timestamp may be
     *     corrected
     */
    public Converted convert(ByteBuffer records) {
        try {
            RecordValidation validation;
            try (Lease _ = RecordMemory.SHARED.reserve(BatchMemory.toStream(records))) {
                validation = check(records);
            }
            RejectedBatch invalid = validation.result();
            if (invalid != null) {
                return new Converted.Rejected(invalid);
            }
            if (!consecutive
                    || target(records, settings) != source(records)
                    || BatchFraming.hasBytesBehindFrame(records, decompressedBytes)) {
                return compress(records, validation.maxTimestamp());
            }
            RecordBatchValidation.correctTimestamps(records, records.position(), validation.maxTimestamp());
            return new Converted.Batch(records, null);
        } catch (TooLarge | RecordTooLargeException tooLarge) {
            return rejected(Errors.MESSAGE_TOO_LARGE, String.valueOf(tooLarge.getMessage()));
        } catch (InvalidRecordException malformed) {
            return rejected(Errors.INVALID_RECORD, String.valueOf(malformed.getMessage()));
        } catch (IOException | RuntimeException broken) {
            return new Converted.Rejected(RejectedBatch.undecompressable(broken.getMessage()));
        }
    }

    private static CompressionType source(ByteBuffer records) {
        return CompressionType.forId(RecordBatchFormat.compressionId(records, records.position()));
    }

    private static CompressionType target(ByteBuffer records, TopicSettings settings) {
        return Objects.requireNonNullElse(settings.compression(), source(records));
    }

    private static Converted rejected(Errors error, String message) {
        return new Converted.Rejected(RejectedBatch.of(error, message));
    }

    private RecordValidation check(ByteBuffer batch) throws IOException {
        boolean logAppendTime = RecordBatchFormat.isLogAppendTime(batch, batch.position());
        RecordValidation validation = new RecordValidation(settings, nowMs, logAppendTime);
        int recordBytesMax = Math.min(settings.maxDecompressedBytes(), RecordStream.DECOMPRESSED_BYTES_MAX);
        try (RecordStream records = RecordStream.of(batch)) {
            for (int index = 0; records.next(); index++) {
                RecordStream.requireRange("size", records.sizeInBytes(), recordBytesMax);
                decompressedBytes = records.endPosition();
                if (decompressedBytes > decompressedBytesMax) {
                    throw new TooLarge(
                            "The record batch has more than " + decompressedBytesMax + " bytes when decompressed.");
                }
                RecordStream.requireRange("header count", records.headerCount(), HEADERS_MAX);
                consecutive &= records.offset() == index;
                firstTimestamp = index == 0 ? records.timestamp() : firstTimestamp;
                validation.check(index, records.timestamp(), records.hasKey());
            }
        }
        return validation;
    }

    private Converted compress(ByteBuffer batch, long maxTimestamp) throws IOException {
        CompressionType target = target(batch, settings);
        ByteBuffer header = RecordBatchFormat.copyHeader(batch, batch.position())
                .putLong(RecordBatchFormat.BASE_TIMESTAMP, firstTimestamp)
                .putLong(RecordBatchFormat.MAX_TIMESTAMP, maxTimestamp);
        RecordBatchFormat.resetAttributes(header, 0, target.id);
        long plainBytes = decompressedBytes + (long) RECORD_GROWTH_BYTES_MAX * RecordBatchFormat.recordCount(header, 0);
        // Snappy can make data a sixth larger, the others less.
        int capacity =
                (int) Math.min(settings.log().maxMessageBytes(), plainBytes + plainBytes / 5 + CODEC_OVERHEAD_BYTES);
        Lease memory = RecordMemory.SHARED.reserve(BatchMemory.toStream(batch).plusHeap(capacity));
        try (RecordStream records = RecordStream.of(batch)) {
            ByteBuffer converted = ByteBuffer.allocate(capacity).position(RecordBatchFormat.HEADER_SIZE);
            BatchEncoder.encode(header, compression(target), out -> copy(records, out), new LimitedOutput(converted));
            return new Converted.Batch(converted.flip().put(0, header, 0, header.limit()), memory);
        } catch (IOException | RuntimeException failure) {
            memory.close();
            throw failure;
        }
    }

    private void copy(RecordStream records, DataOutputStream out) throws IOException {
        for (int index = 0; records.next(); index++) {
            records.copyTo(out, records.timestamp() - firstTimestamp, index);
        }
    }

    /** Fails as soon as the new batch exceeds max.message.bytes, rather than after writing all of it. */
    private final class LimitedOutput extends OutputStream {
        private final ByteBuffer buffer;

        LimitedOutput(ByteBuffer buffer) {
            this.buffer = buffer;
        }

        @Override
        public void write(int value) {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int at, int length) {
            if (length > buffer.remaining()) {
                throw new TooLarge(RecordBatchValidation.tooLarge(buffer.position() + length, settings));
            }
            buffer.put(bytes, at, length);
        }
    }

    private Compression compression(CompressionType type) {
        if (settings.compression() == null) {
            return Compression.of(type).build(); // the topic has no level for the producer's codec
        }
        return switch (type) {
            case NONE -> Compression.NONE;
            case SNAPPY -> Compression.snappy().build();
            case GZIP ->
                new GzipCompression.Builder().level(settings.compressionLevel()).build();
            case LZ4 ->
                new Lz4Compression.Builder().level(settings.compressionLevel()).build();
            case ZSTD ->
                new ZstdCompression.Builder().level(settings.compressionLevel()).build();
        };
    }

    private static final class TooLarge extends RuntimeException {
        private static final long serialVersionUID = 1;

        TooLarge(String message) {
            super(message, null, false, false);
        }
    }
}
