package io.millrace.compat.oracle;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.function.IntToLongFunction;
import java.util.zip.CRC32C;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Creates valid and invalid record batches. Most timestamps are near the epoch, which keeps the transcripts readable.
 */
final class OracleBatches {
    static final int LENGTH_OFFSET = 8;
    static final int MAGIC_OFFSET = 16;
    static final int CRC_OFFSET = 17;
    static final int ATTRIBUTES_OFFSET = 21;
    static final int LAST_OFFSET_DELTA_OFFSET = 23;
    static final int COUNT_OFFSET = 57;

    /** The timestamp of idempotent batches. Brokers expire producer ids whose last record is old. */
    private static final long NOW = System.currentTimeMillis() - 60_000;

    private OracleBatches() {}

    /** Returns an uncompressed batch with the timestamps 1000, 2000 and so on. */
    static MemoryRecords plain(int count) {
        return compressed("none", count);
    }

    static MemoryRecords compressed(String codec, int count) {
        return MemoryRecords.withRecords(Compression.of(codec).build(), records(count));
    }

    /** Returns a batch of records with about two hundred bytes of text, a header and the given timestamps. */
    static MemoryRecords prose(String codec, int count, IntToLongFunction timestamps) {
        var records = new SimpleRecord[count];
        for (int i = 0; i < count; i++) {
            var value = ("record " + i + " of " + count + ", which goes on and on, ").repeat(5);
            records[i] = new SimpleRecord(
                    timestamps.applyAsLong(i), ("key-" + i).getBytes(UTF_8), value.getBytes(UTF_8), new Header[] {
                        new RecordHeader("h", ("header " + i).getBytes(UTF_8))
                    });
        }
        return MemoryRecords.withRecords(Compression.of(codec).build(), records);
    }

    static MemoryRecords at(long timestamp) {
        return MemoryRecords.withRecords(
                Compression.NONE, new SimpleRecord(timestamp, "key".getBytes(UTF_8), "value".getBytes(UTF_8)));
    }

    static MemoryRecords keyless() {
        return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(1000, null, "value".getBytes(UTF_8)));
    }

    static MemoryRecords ofValueSize(int bytes) {
        return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(1000, null, new byte[bytes]));
    }

    static MemoryRecords magic(int magic, int count) {
        return MemoryRecords.withRecords((byte) magic, Compression.NONE, records(count));
    }

    static MemoryRecords idempotent(long producerId, int epoch, int sequence, int count) {
        return MemoryRecords.withIdempotentRecords(
                Compression.NONE, producerId, (short) epoch, sequence, records(count, NOW));
    }

    /** Returns a producer's first batch with the same bytes in each run, so that a recording can have its checksum. */
    static MemoryRecords idempotentWithFixedTimes(long producerId, int count) {
        return MemoryRecords.withIdempotentRecords(Compression.NONE, producerId, (short) 0, 0, records(count));
    }

    static MemoryRecords transactional(long producerId, int epoch, int sequence) {
        return MemoryRecords.withTransactionalRecords(
                Compression.NONE, producerId, (short) epoch, sequence, records(1, NOW));
    }

    private static SimpleRecord[] records(int count) {
        return records(count, 0);
    }

    private static SimpleRecord[] records(int count, long since) {
        var records = new SimpleRecord[count];
        for (int i = 0; i < count; i++) {
            long time = since + 1000L * (i + 1);
            records[i] = new SimpleRecord(time, ("key-" + i).getBytes(UTF_8), ("value-" + i).getBytes(UTF_8));
        }
        return records;
    }

    /** Concatenates batches. */
    static MemoryRecords join(MemoryRecords... parts) {
        int size = 0;
        for (var part : parts) {
            size += part.sizeInBytes();
        }
        var all = ByteBuffer.allocate(size);
        for (var part : parts) {
            all.put(part.buffer());
        }
        return MemoryRecords.readableRecords(all.flip());
    }

    /** Returns a copy with one changed byte and the original checksum, like a batch that was damaged in transit. */
    static MemoryRecords withByte(MemoryRecords batch, int position, int value) {
        var bytes = copy(batch);
        bytes.put(position, (byte) value);
        return MemoryRecords.readableRecords(bytes);
    }

    /** Returns a copy with a changed int and a matching checksum. */
    static MemoryRecords withInt(MemoryRecords batch, int position, int value) {
        var bytes = copy(batch);
        bytes.putInt(position, value);
        return withChecksum(bytes);
    }

    static MemoryRecords withAttributes(MemoryRecords batch, int attributes) {
        var bytes = copy(batch);
        bytes.putShort(ATTRIBUTES_OFFSET, (short) attributes);
        return withChecksum(bytes);
    }

    /** Returns a copy without the last bytes. */
    static MemoryRecords truncated(MemoryRecords batch, int missingBytes) {
        var bytes = copy(batch);
        return MemoryRecords.readableRecords(bytes.limit(bytes.limit() - missingBytes));
    }

    private static ByteBuffer copy(MemoryRecords batch) {
        return ByteBuffer.allocate(batch.sizeInBytes()).put(batch.buffer()).flip();
    }

    private static MemoryRecords withChecksum(ByteBuffer bytes) {
        var crc = new CRC32C();
        crc.update(bytes.slice(ATTRIBUTES_OFFSET, bytes.limit() - ATTRIBUTES_OFFSET));
        bytes.putInt(CRC_OFFSET, (int) crc.getValue());
        return MemoryRecords.readableRecords(bytes);
    }
}
