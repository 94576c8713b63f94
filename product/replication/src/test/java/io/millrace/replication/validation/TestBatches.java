package io.millrace.replication.validation;

import io.millrace.protocol.RecordBatchFormat;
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
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.apache.kafka.common.utils.internals.ByteUtils;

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

    /** Corrects the checksum after a change. */
    static ByteBuffer withChecksum(ByteBuffer batch) {
        CRC32C crc = new CRC32C();
        crc.update(batch.duplicate().position(batch.position() + RecordBatchFormat.ATTRIBUTES));
        return batch.putInt(batch.position() + RecordBatchFormat.CRC, (int) crc.getValue());
    }
}
