package io.millrace.replication.validation;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.replication.partition.TopicSettings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.compress.GzipCompression;
import org.apache.kafka.common.compress.Lz4Compression;
import org.apache.kafka.common.compress.ZstdCompression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.apache.kafka.common.utils.internals.CloseableIterator;

/**
 * Decompresses a batch and checks its records. Writes the batch again if the topic has another compression type, or if
 * the records' offsets are not consecutive. Takes time and memory in proportion to the decompressed size, which is
 * limited, so it must not run on an event loop. For one batch only.
 */
public final class RecordConversion {
    /** Size limit of one decompressed batch. */
    static final int DECOMPRESSED_BYTES_MAX = 64 << 20;

    private final TopicSettings settings;
    private final long nowMs;
    private final int decompressedBytesMax;
    private boolean consecutive = true;

    public RecordConversion(TopicSettings settings, long nowMs) {
        this(settings, nowMs, DECOMPRESSED_BYTES_MAX);
    }

    RecordConversion(TopicSettings settings, long nowMs, int decompressedBytesMax) {
        this.settings = settings;
        this.nowMs = nowMs;
        this.decompressedBytesMax = decompressedBytesMax;
    }

    /** Result of a conversion. */
    public sealed interface Converted {
        /** @param batch the batch to append: the original buffer or a new one */
        record Batch(ByteBuffer batch) implements Converted {}

        record Rejected(RejectedBatch reason) implements Converted {}
    }

    /**
     * @param records a batch that has passed {@link RecordBatchValidation#check}. Its largest timestamp may be
     *     corrected
     */
    public Converted convert(ByteBuffer records) {
        try {
            MutableRecordBatch batch = MemoryRecords.readableRecords(records.duplicate())
                    .batches()
                    .iterator()
                    .next();
            RecordValidation validation = check(batch, records);
            RejectedBatch invalid = validation.result();
            if (invalid != null) {
                return rejected(invalid);
            }
            CompressionType target = Objects.requireNonNullElse(settings.compression(), batch.compressionType());
            if (!consecutive || target != batch.compressionType()) {
                return result(compress(batch, target));
            }
            RecordBatchValidation.correctTimestamps(records, records.position(), validation.maxTimestamp());
            return result(records);
        } catch (TooLarge tooLarge) {
            return rejected(RejectedBatch.of(Errors.MESSAGE_TOO_LARGE, String.valueOf(tooLarge.getMessage())));
        } catch (InvalidRecordException malformed) {
            return rejected(RejectedBatch.of(Errors.INVALID_RECORD, String.valueOf(malformed.getMessage())));
        } catch (IOException | RuntimeException broken) {
            // Decompressors throw many types of exceptions for corrupt data.
            return rejected(RejectedBatch.of(Errors.CORRUPT_MESSAGE, "The records cannot be decompressed."));
        }
    }

    private Converted result(ByteBuffer converted) {
        int size = converted.remaining();
        return size > settings.log().maxMessageBytes()
                ? rejected(RejectedBatch.of(Errors.MESSAGE_TOO_LARGE, RecordBatchValidation.tooLarge(size, settings)))
                : new Converted.Batch(converted);
    }

    private static Converted rejected(RejectedBatch reason) {
        return new Converted.Rejected(reason);
    }

    private RecordValidation check(MutableRecordBatch batch, ByteBuffer records) throws IOException {
        int at = records.position();
        boolean logAppendTime = RecordBatchFormat.isLogAppendTime(records, at);
        long baseTimestamp = RecordBatchFormat.baseTimestamp(records, at);
        int count = RecordBatchFormat.recordCount(records, at);
        RecordValidation validation = new RecordValidation(settings, nowMs, logAppendTime);
        ByteBuffer compressed = records.duplicate().position(at + RecordBatchFormat.RECORDS);
        try (InputStream in = Compression.of(batch.compressionType())
                .build()
                .wrapForInput(compressed, batch.magic(), BufferSupplier.NO_CACHING)) {
            RecordStream stream = new RecordStream(in, recordBytesMax());
            for (int index = 0; index < count; index++) {
                RecordStream.Fields fields = stream.next();
                if (stream.position() > decompressedBytesMax) {
                    throw new TooLarge(
                            "The record batch has more than " + decompressedBytesMax + " bytes when decompressed.");
                }
                consecutive &= fields.offsetDelta() == index;
                long timestamp = logAppendTime ? batch.maxTimestamp() : baseTimestamp + fields.timestampDelta();
                validation.check(index, timestamp, fields.hasKey());
            }
            stream.requireEnd();
        }
        return validation;
    }

    private ByteBuffer compress(MutableRecordBatch batch, CompressionType target) {
        int estimate = Math.min(settings.log().maxMessageBytes(), 2 * batch.sizeInBytes());
        ByteBufferOutputStream out = new ByteBufferOutputStream(Math.max(estimate, RecordBatchFormat.HEADER_SIZE));
        try (MemoryRecordsBuilder builder = new MemoryRecordsBuilder(
                        out,
                        RecordBatchFormat.MAGIC_V2,
                        compression(target),
                        TimestampType.CREATE_TIME,
                        0,
                        RecordValidation.NO_TIMESTAMP,
                        batch.producerId(),
                        batch.producerEpoch(),
                        batch.baseSequence(),
                        batch.isTransactional(),
                        false,
                        batch.partitionLeaderEpoch(),
                        0);
                CloseableIterator<Record> iterator =
                        batch.streamingIterator(BufferSupplier.NO_CACHING, recordBytesMax())) {
            iterator.forEachRemaining(entry -> append(entry, builder, out));
            return builder.build().buffer();
        }
    }

    /** Fails as soon as the new batch exceeds max.message.bytes, rather than after writing all of it. */
    private void append(Record entry, MemoryRecordsBuilder builder, ByteBufferOutputStream out) {
        builder.append(entry);
        if (out.position() > settings.log().maxMessageBytes()) {
            throw new TooLarge(RecordBatchValidation.tooLarge(out.position(), settings));
        }
    }

    /** Limit for the size that a record claims: a larger one is rejected before its memory is allocated. */
    private int recordBytesMax() {
        return Math.min(settings.maxDecompressedBytes(), decompressedBytesMax);
    }

    private Compression compression(CompressionType type) {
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
