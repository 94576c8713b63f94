package io.millrace.replication.validation;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.records.RecordMemory.Lease;
import io.millrace.replication.partition.TopicSettings;
import io.millrace.replication.validation.RecordConversion.Converted;
import io.millrace.storage.LogConfig;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.zip.GZIPOutputStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RecordConversionTest {
    private static final long NOW = 1_700_000_000_000L;

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void keepsRecordsWhenCompressionChanges(CompressionType target) {
        Header[] headers = {new RecordHeader("h", new byte[] {1, 2})};
        SimpleRecord[] records = {
            TestBatches.record(NOW, "k", "v"),
            TestBatches.recordWithoutKey(NOW - 7, "w"),
            new SimpleRecord(NOW, (byte[]) null, null, headers)
        };
        for (CompressionType source : CompressionType.values()) {
            ByteBuffer batch = TestBatches.batch(Compression.of(source).build(), records);

            ByteBuffer converted = converted(new RecordConversion(settings(target), NOW), batch);

            assertThat(RecordBatchFormat.compressionId(converted, 0)).isEqualTo(target.id);
            assertThat(RecordBatchValidation.check(converted, settings(target), (short) 13, NOW, null))
                    .isNull();
            assertThat(records(converted)).isEqualTo(records(batch));
        }
    }

    @ParameterizedTest
    @EnumSource(value = CompressionType.class, names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void correctsMissingOrWrongLargestTimestamp(CompressionType type) {
        ByteBuffer right = TestBatches.batch(
                Compression.of(type).build(),
                TestBatches.record(NOW - 9, "k", "v"),
                TestBatches.record(NOW, "k", "v"),
                TestBatches.record(NOW - 5, "k", "v"));

        for (long wrong : new long[] {-1, 0, NOW - 9, NOW - 5, NOW + 1}) {
            ByteBuffer quick =
                    TestBatches.withChecksum(TestBatches.copy(right).putLong(RecordBatchFormat.MAX_TIMESTAMP, wrong));
            ByteBuffer slow = TestBatches.copy(quick);

            assertThat(new QuickValidation().accepts(quick, settings(type), NOW, null))
                    .isTrue();
            assertThat(quick).isEqualTo(right);
            assertThat(converted(new RecordConversion(settings(type), NOW), slow))
                    .isEqualTo(right);
        }
    }

    @Test
    void keepsProducerIdEpochAndSequence() {
        ByteBuffer batch = TestBatches.copy(MemoryRecords.withIdempotentRecords(
                        Compression.gzip().build(), 77, (short) 3, 12, TestBatches.record(NOW, "k", "v"))
                .buffer());

        ByteBuffer converted = converted(new RecordConversion(settings(CompressionType.LZ4), NOW), batch);

        assertThat(RecordBatchFormat.producerId(converted, 0)).isEqualTo(77);
        assertThat(RecordBatchFormat.producerEpoch(converted, 0)).isEqualTo((short) 3);
        assertThat(RecordBatchFormat.baseSequence(converted, 0)).isEqualTo(12);
    }

    @Test
    void rejectsBatchThatDecompressesToTooManyBytes() {
        SimpleRecord[] records = new SimpleRecord[100];
        Arrays.fill(records, TestBatches.record(NOW, "k", "0".repeat(1_000)));
        ByteBuffer bomb = TestBatches.batch(Compression.gzip().build(), records);
        RecordConversion conversion = new RecordConversion(settings(CompressionType.LZ4), NOW, 50_000);

        assertThat(error(conversion.convert(bomb))).isEqualTo(Errors.MESSAGE_TOO_LARGE);
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void rejectsBatchThatIsTooLargeAfterConversion(CompressionType target) {
        byte[] value = new byte[2 << 20];
        new Random(1).nextBytes(value);
        Compression source =
                Compression.of(target == CompressionType.LZ4 ? "zstd" : "lz4").build();
        ByteBuffer batch = TestBatches.batch(source, new SimpleRecord(NOW, value));
        RecordConversion conversion = new RecordConversion(settings(target), NOW);

        assertThat(error(conversion.convert(batch))).isEqualTo(Errors.MESSAGE_TOO_LARGE);
    }

    @ParameterizedTest
    @EnumSource(value = CompressionType.class, names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void rejectsRecordAboveMaxDecompressedMessageBytesAsKafkaDoes(CompressionType source) {
        ByteBuffer batch =
                TestBatches.batch(Compression.of(source).build(), TestBatches.record(NOW, "k", "0".repeat(100_000)));

        for (CompressionType target : CompressionType.values()) {
            assertThat(error(new RecordConversion(settings(target, 99_999), NOW).convert(batch)))
                    .isEqualTo(Errors.INVALID_RECORD);
            assertThat(records(converted(new RecordConversion(settings(target, 101_000), NOW), batch)))
                    .hasSize(1);
        }
    }

    @ParameterizedTest
    @EnumSource(value = CompressionType.class, names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void rejectsRecordWithFalseSizeBeforeAllocatingMemory(CompressionType source) throws IOException {
        ByteBuffer batch = TestBatches.withFalseRecordSize(source, Integer.MAX_VALUE - 100);

        for (CompressionType target : CompressionType.values()) {
            assertThat(error(new RecordConversion(settings(target), NOW).convert(batch)))
                    .isEqualTo(Errors.INVALID_RECORD);
        }
    }

    @Test
    void rejectsRecordWhoseSizeDiffersFromItsFields() throws IOException {
        byte[] plain = Utils.toArray(TestBatches.batch(1, NOW));
        plain[RecordBatchFormat.RECORDS] = (byte) (plain[RecordBatchFormat.RECORDS] + 2);
        var out = new ByteArrayOutputStream();
        out.write(plain, 0, RecordBatchFormat.RECORDS);
        try (var gzip = new GZIPOutputStream(out)) {
            gzip.write(plain, RecordBatchFormat.RECORDS, plain.length - RecordBatchFormat.RECORDS);
        }
        ByteBuffer batch = ByteBuffer.wrap(out.toByteArray())
                .putInt(RecordBatchFormat.LENGTH, out.size() - RecordBatchFormat.LOG_OVERHEAD)
                .putShort(RecordBatchFormat.ATTRIBUTES, CompressionType.GZIP.id);

        assertThat(error(new RecordConversion(settings(CompressionType.GZIP), NOW).convert(batch)))
                .isEqualTo(Errors.INVALID_RECORD);
    }

    @Test
    void rejectsRecordWithTooManyHeaders() {
        Header[] headers = new Header[RecordConversion.HEADERS_MAX + 1];
        Arrays.fill(headers, new RecordHeader("", null));
        ByteBuffer batch =
                TestBatches.batch(Compression.lz4().build(), new SimpleRecord(NOW, (byte[]) null, null, headers));

        assertThat(error(new RecordConversion(settings(CompressionType.LZ4), NOW).convert(batch)))
                .isEqualTo(Errors.INVALID_RECORD);
    }

    @Test
    void rejectsCorruptCompressedData() {
        for (CompressionType type :
                List.of(CompressionType.GZIP, CompressionType.LZ4, CompressionType.SNAPPY, CompressionType.ZSTD)) {
            ByteBuffer batch =
                    TestBatches.batch(Compression.of(type).build(), TestBatches.record(NOW, "key", "value".repeat(20)));
            for (int at = RecordBatchFormat.RECORDS; at < batch.limit(); at++) {
                batch.put(at, (byte) (at * 31));
            }
            TestBatches.withChecksum(batch);

            assertThat(error(new RecordConversion(settings(CompressionType.NONE), NOW).convert(batch)))
                    .as(type.name)
                    .isEqualTo(Errors.UNKNOWN_SERVER_ERROR);
        }
    }

    private static ByteBuffer converted(RecordConversion conversion, ByteBuffer batch) {
        Converted.Batch converted = (Converted.Batch) conversion.convert(batch);
        Optional.ofNullable(converted.memory()).ifPresent(Lease::close);
        return converted.batch();
    }

    private static Errors error(Converted converted) {
        return ((Converted.Rejected) converted).reason().error();
    }

    private static TopicSettings settings(CompressionType target) {
        return settings(target, TopicSettings.ANY_DECOMPRESSED_BYTES);
    }

    private static TopicSettings settings(CompressionType target, int maxDecompressedBytes) {
        return new TopicSettings(
                LogConfig.DEFAULTS, 1, Long.MAX_VALUE, 3_600_000, target, level(target), maxDecompressedBytes);
    }

    private static int level(CompressionType target) {
        return switch (target) {
            case GZIP, LZ4, ZSTD -> target.defaultLevel();
            case NONE, SNAPPY -> 0;
        };
    }

    private record Contents(
            long offset,
            long timestamp,
            @Nullable ByteBuffer key,
            @Nullable ByteBuffer value,
            List<Header> headers) {}

    private static List<Contents> records(ByteBuffer batch) {
        List<Contents> contents = new ArrayList<>();
        for (Record entry : MemoryRecords.readableRecords(batch.duplicate()).records()) {
            contents.add(new Contents(
                    entry.offset(), entry.timestamp(), entry.key(), entry.value(), List.of(entry.headers())));
        }
        return contents;
    }
}
