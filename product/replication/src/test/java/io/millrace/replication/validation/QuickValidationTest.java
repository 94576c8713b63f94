package io.millrace.replication.validation;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.replication.partition.TopicSettings;
import io.millrace.replication.validation.CompressedForms.Usual;
import io.millrace.replication.validation.RecordConversion.Converted;
import io.millrace.storage.LogConfig;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class QuickValidationTest {
    private static final long NOW = 1_700_000_000_000L;

    private static boolean accepts(ByteBuffer batch) {
        return new QuickValidation().accepts(batch, TopicSettings.DEFAULTS, NOW, null);
    }

    /** One record with so many random bytes, followed by zeros. */
    private static ByteBuffer plain(int randomBytes, int valueBytes) {
        byte[] start = new byte[randomBytes];
        new Random(1).nextBytes(start);
        return TestBatches.batch(Compression.NONE, new SimpleRecord(NOW, Arrays.copyOf(start, valueBytes)));
    }

    @ParameterizedTest
    @EnumSource(Usual.class)
    void acceptsWhatClientsSendFromHeapAndDirectMemory(Usual form) {
        for (ByteBuffer plain : new ByteBuffer[] {
            TestBatches.batch(1, NOW), TestBatches.batch(6_000, NOW), plain(100_000, 100_000), plain(50_000, 1 << 20)
        }) {
            assertThat(accepts(form.batch(plain))).isTrue();
            assertThat(accepts(TestBatches.copy(form.batch(plain)))).isTrue();
        }
    }

    @ParameterizedTest
    @EnumSource(Usual.class)
    void acceptsTheNextBatchAfterOneThatItHasDeclined(Usual form) {
        ByteBuffer plain = TestBatches.batch(100, NOW);
        byte[] payload = form.compress(CompressedForms.records(plain));

        assertThat(accepts(
                        CompressedForms.withPayload(plain, form.codec(), Arrays.copyOf(payload, payload.length / 2))))
                .isFalse();
        assertThat(accepts(form.batch(plain))).isTrue();
    }

    @ParameterizedTest
    @EnumSource(Usual.class)
    void allocatesNothingForEachRecord(Usual form) {
        int records = 6_000;
        ByteBuffer batch = form.batch(TestBatches.batch(records, NOW));
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

        long leastBytes = IntStream.range(0, 5)
                .mapToLong(_ -> {
                    long before = threads.getCurrentThreadAllocatedBytes();
                    boolean isAccepted = accepts(batch);
                    return isAccepted ? threads.getCurrentThreadAllocatedBytes() - before : Long.MAX_VALUE;
                })
                .min()
                .orElseThrow();

        assertThat(leastBytes).isLessThan(records);
    }

    @ParameterizedTest
    @EnumSource(Usual.class)
    void leavesLargeBatchesToTheConversion(Usual form) {
        for (ByteBuffer plain : new ByteBuffer[] {plain(600_000, 600_000), plain(0, 2_200_000)}) {
            ByteBuffer batch = form.batch(plain);

            assertThat(accepts(batch)).isFalse();
            assertThat(new RecordConversion(TopicSettings.DEFAULTS, NOW).convert(batch))
                    .isEqualTo(new Converted.Batch(batch, null));
        }
    }

    @Test
    void limitsTheWorkForAFewBytes() {
        assertThat(accepts(Usual.ZSTD_STREAM.batch(plain(0, 60_000)))).isTrue();
        assertThat(accepts(Usual.ZSTD_STREAM.batch(plain(0, 70_000)))).isFalse();
    }

    @Test
    void acceptsTheBatchesOfAProducerThatIsTunedForLogs() {
        assertThat(accepts(Usual.ZSTD_STREAM.batch(plain(256_000, 1_200_000)))).isTrue();
    }

    @Test
    void limitsTheWorkForOneRequest() {
        assertThat(acceptedOfOneRequest(Usual.ZSTD_STREAM.batch(plain(20_000, 1_000_000))))
                .isEqualTo(QuickValidation.REQUEST_DECOMPRESSED_BYTES_MAX / 1_000_000);
        assertThat(acceptedOfOneRequest(Usual.LZ4.batch(plain(100_000, 100_000))))
                .isEqualTo(QuickValidation.REQUEST_COMPRESSED_BYTES_MAX / 100_000);
    }

    private static long acceptedOfOneRequest(ByteBuffer batch) {
        var request = new QuickValidation();
        return IntStream.range(0, 50)
                .filter(_ -> request.accepts(batch, TopicSettings.DEFAULTS, NOW, null))
                .count();
    }

    @Test
    void countsTheWorkForDeclinedBatches() {
        var request = new QuickValidation();
        ByteBuffer inflating = Usual.ZSTD_STREAM.batch(plain(40_000, 3_000_000));

        request.accepts(inflating, TopicSettings.DEFAULTS, NOW, null);
        request.accepts(inflating, TopicSettings.DEFAULTS, NOW, null);

        assertThat(request.accepts(Usual.LZ4.batch(plain(0, 1)), TopicSettings.DEFAULTS, NOW, null))
                .isFalse();
    }

    @Test
    void renumbersRecordsWithWrongOffsets() {
        for (int valueBytes : new int[] {1, 20_000}) {
            ByteBuffer plain;
            try (var builder = MemoryRecords.builder(
                    ByteBuffer.allocate(50_000), Compression.NONE, TimestampType.CREATE_TIME, 0)) {
                builder.appendWithOffset(0, new SimpleRecord(NOW, new byte[valueBytes]));
                builder.appendWithOffset(7, new SimpleRecord(NOW, new byte[valueBytes]));
                plain = TestBatches.copy(builder.build().buffer()).putInt(RecordBatchFormat.LAST_OFFSET_DELTA, 1);
            }
            ByteBuffer batch = Usual.GZIP.batch(plain);

            assertThat(accepts(batch)).isFalse();
            var converted = (Converted.Batch) new RecordConversion(TopicSettings.DEFAULTS, NOW).convert(batch);
            try (var _ = converted.memory()) {
                assertThat(MemoryRecords.readableRecords(converted.batch()).records())
                        .extracting(Record::offset)
                        .containsExactly(0L, 1L);
            }
        }
    }

    @Test
    void appliesTheLimitsForOneRecord() {
        for (int bytesMax : new int[] {100, 20_000}) {
            var settings = new TopicSettings(LogConfig.DEFAULTS, 1, Long.MAX_VALUE, 3_600_000, null, 0, bytesMax);

            assertThat(TestBatches.validate(Usual.LZ4.batch(plain(0, bytesMax)), settings, (short) 13, NOW))
                    .extracting(RejectedBatch::error)
                    .isEqualTo(Errors.INVALID_RECORD);
            assertThat(new QuickValidation().accepts(Usual.LZ4.batch(plain(0, bytesMax - 20)), settings, NOW, null))
                    .isTrue();
        }
        Header[] headers = new Header[RecordConversion.HEADERS_MAX + 1];
        Arrays.fill(headers, new RecordHeader("", null));

        assertThat(accepts(Usual.SNAPPY_STREAM.batch(
                        TestBatches.batch(Compression.NONE, new SimpleRecord(NOW, (byte[]) null, null, headers)))))
                .isFalse();
    }
}
