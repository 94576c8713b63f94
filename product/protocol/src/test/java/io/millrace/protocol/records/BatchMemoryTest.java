package io.millrace.protocol.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.RecordBatchFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.xerial.snappy.Snappy;

class BatchMemoryTest {
    private static final int MB = 1 << 20;

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void streamNeedsLittleButIteratorNeedsTheRecord(CompressionType type) throws IOException {
        ByteBuffer batch = batch(type, new SimpleRecord(new byte[8 * MB]));

        assertThat(BatchMemory.toStream(batch).totalBytes()).isLessThan(3 * MB);
        assertThat(BatchMemory.toIterate(batch, (bytes, _) -> bytes).heapBytes() / MB)
                .isEqualTo(type == CompressionType.NONE ? 8 : 16);
    }

    @Test
    void iteratorNeedsAnObjectForEachHeader() throws IOException {
        Header[] headers = new Header[100_000];
        Arrays.fill(headers, new RecordHeader("", null));
        ByteBuffer batch = batch(CompressionType.NONE, new SimpleRecord(0, (byte[]) null, null, headers));

        assertThat(BatchMemory.toIterate(batch, (_, _) -> 0).heapBytes()).isGreaterThan(10 * MB);
    }

    @ParameterizedTest
    @CsvSource({
        "28b52ffd 00 58 010000, 2097152", // a window, and an empty block
        "28b52ffd 20 05 2b0000 61, 5", // one segment, with five times the same byte
        "28b52ffd 64 0001 010000 00000000, 512", // a size of two bytes, and a checksum
        "28b52ffd 20 00 010000 28b52ffd 00 80 010000, 67108864", // the second frame has the larger window
        "28b52ffd 00 f8 010000, 134217728",
        "28b52ffd 00 58, 134217728",
        "00, 134217728"
    })
    void findsTheLargestWindowOfZstdFrames(String hex, long windowBytes) {
        ByteBuffer batch = withData(CompressionType.ZSTD, HexFormat.of().parseHex(hex.replace(" ", "")));

        assertThat(BatchMemory.toStream(batch).optionalBytes()).isEqualTo(windowBytes);
    }

    @Test
    void findsTheBlockSizeOfLz4() {
        ByteBuffer batch = withData(CompressionType.LZ4, HexFormat.of().parseHex("04224d186070"));

        assertThat(BatchMemory.toStream(batch).heapBytes() / MB).isEqualTo(4);
    }

    @Test
    void loadsSingleSnappyBlockAgainOnceItsSizeIsKnown() throws IOException {
        ByteBuffer plain = batch(CompressionType.NONE, new SimpleRecord(7, new byte[8 * MB]));
        byte[] records = Utils.toArray(plain.position(RecordBatchFormat.RECORDS));
        ByteBuffer batch = withData(CompressionType.SNAPPY, Snappy.compress(records));
        AtomicInteger reads = new AtomicInteger();
        LoadedBatch.Source source = () -> {
            reads.incrementAndGet();
            return batch;
        };

        try (LoadedBatch loaded = LoadedBatch.load(batch.remaining(), source);
                RecordStream stream = RecordStream.of(loaded.bytes())) {
            assertThat(reads).hasValue(2);
            assertThat(stream.next()).isTrue();
            assertThat(stream.sizeInBytes()).isGreaterThan(8 * MB);
            assertThat(stream.next()).isFalse();
        }
    }

    private static ByteBuffer batch(CompressionType type, SimpleRecord entry) {
        return MemoryRecords.withRecords(Compression.of(type).build(), entry).buffer();
    }

    private static ByteBuffer withData(CompressionType type, byte[] data) {
        return ByteBuffer.allocate(RecordBatchFormat.HEADER_SIZE + data.length)
                .putShort(RecordBatchFormat.ATTRIBUTES, type.id)
                .putInt(RecordBatchFormat.RECORD_COUNT, 1)
                .put(RecordBatchFormat.RECORDS, data);
    }
}
