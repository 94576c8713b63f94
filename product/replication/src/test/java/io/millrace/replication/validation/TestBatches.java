package io.millrace.replication.validation;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.replication.partition.TopicSettings;
import io.millrace.replication.validation.RecordConversion.Converted;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.jspecify.annotations.Nullable;
import org.xerial.snappy.SnappyError;

/** Creates record batches for tests. */
public final class TestBatches {
    private TestBatches() {}

    static ByteBuffer batch(Compression compression, SimpleRecord... records) {
        return copy(MemoryRecords.withRecords(compression, records).buffer());
    }

    public static ByteBuffer batch(int records, long timestampMs) {
        return batch(
                Compression.NONE,
                IntStream.range(0, records)
                        .mapToObj(i -> record(timestampMs, "key-" + i, "value-" + i))
                        .toArray(SimpleRecord[]::new));
    }

    static SimpleRecord record(long timestampMs, String key, String value) {
        return new SimpleRecord(timestampMs, bytes(key), bytes(value));
    }

    static SimpleRecord recordWithoutKey(long timestampMs, String value) {
        return new SimpleRecord(timestampMs, bytes(value));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Copies a buffer to the heap, without bytes before or behind its contents. */
    public static ByteBuffer copy(ByteBuffer buffer) {
        return ByteBuffer.allocate(buffer.remaining()).put(buffer.duplicate()).flip();
    }

    /** Creates a batch whose only record claims a size that it does not have. */
    static ByteBuffer withFalseRecordSize(CompressionType type, int recordBytes) throws IOException {
        ByteBuffer valid = batch(Compression.of(type).build(), record(1, "k", "v"));
        ByteBufferOutputStream body = new ByteBufferOutputStream(128);
        try (OutputStream out = Compression.of(type).build().wrapForOutput(body, RecordBatchFormat.MAGIC_V2)) {
            ByteBuffer start = ByteBuffer.allocate(16);
            ByteUtils.writeVarint(recordBytes, start);
            out.write(start.array());
        }
        ByteBuffer batch = ByteBuffer.allocate(RecordBatchFormat.HEADER_SIZE + body.position());
        batch.put(valid.limit(RecordBatchFormat.HEADER_SIZE))
                .put(body.buffer().flip())
                .flip();
        batch.putInt(RecordBatchFormat.LENGTH, batch.limit() - RecordBatchFormat.LOG_OVERHEAD);
        return withChecksum(batch);
    }

    /** Takes the steps of a produce request. Returns null if the batch is accepted. */
    static @Nullable RejectedBatch validate(ByteBuffer batch, TopicSettings settings, short version, long nowMs) {
        RejectedBatch rejected = RecordBatchValidation.check(batch, settings, version, nowMs, null);
        if (rejected != null || new QuickValidation().accepts(batch, settings, nowMs, null)) {
            return rejected;
        }
        return switch (new RecordConversion(settings, nowMs).convert(batch)) {
            case Converted.Batch converted -> {
                try (var _ = converted.memory()) {
                    yield null;
                }
            }
            case Converted.Rejected invalid -> invalid.reason();
        };
    }

    /** Whether Kafka's consumer can read all records. */
    static boolean isReadable(ByteBuffer batch) {
        var first = MemoryRecords.readableRecords(copy(batch)).firstBatch();
        if (first == null) {
            return false;
        }
        try (var records = first.streamingIterator(BufferSupplier.NO_CACHING, 1 << 20)) {
            records.forEachRemaining(_ -> {});
            return true;
        } catch (RuntimeException | SnappyError unreadable) {
            return false;
        }
    }

    /**
     * Whether a readable batch has wrong offsets, and no timestamp that is too late. We renumber its records. Kafka fails with
     * UNKNOWN_SERVER_ERROR when it tries that, because it has skipped their keys and values.
     */
    static boolean needsOnlyNewOffsets(ByteBuffer batch, long nowMs) {
        boolean hasWrongOffset = false;
        int index = 0;
        for (var entry : MemoryRecords.readableRecords(copy(batch)).records()) {
            if (entry.timestamp() - nowMs > TopicSettings.DEFAULTS.timestampAfterMaxMs()) {
                return false;
            }
            hasWrongOffset |= entry.offset() != index++;
        }
        return hasWrongOffset;
    }

    /** Corrects the checksum after a change. */
    static ByteBuffer withChecksum(ByteBuffer batch) {
        CRC32C crc = new CRC32C();
        crc.update(batch.duplicate().position(batch.position() + RecordBatchFormat.ATTRIBUTES));
        return batch.putInt(batch.position() + RecordBatchFormat.CRC, (int) crc.getValue());
    }
}
