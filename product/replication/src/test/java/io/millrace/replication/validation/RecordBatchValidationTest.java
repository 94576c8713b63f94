package io.millrace.replication.validation;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.replication.partition.TopicSettings;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogConfig.Cleanup;
import io.millrace.storage.Tiering;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

public class RecordBatchValidationTest {
    private static final long NOW = 1_700_000_000_000L;
    private static final short LATEST = 13;

    private TopicSettings settings = TopicSettings.DEFAULTS;

    @Test
    void acceptsValidBatches() {
        assertAccepted(TestBatches.batch(1, NOW));
        assertAccepted(TestBatches.batch(100, NOW - 5));
        assertAccepted(TestBatches.batch(Compression.zstd().build(), TestBatches.recordWithoutKey(NOW, "v")));
        assertAccepted(TestBatches.batch(Compression.NONE, new SimpleRecord(NOW, (byte[]) null, null)));
        Header[] headers = {new RecordHeader("h", new byte[] {1}), new RecordHeader("", null)};
        assertAccepted(TestBatches.batch(Compression.NONE, new SimpleRecord(NOW, new byte[0], new byte[300], headers)));
    }

    @Test
    void rejectsSnappyBlockWithFalseSize() {
        ByteBuffer batch = TestBatches.batch(Compression.snappy().build(), TestBatches.recordWithoutKey(NOW, "v"));
        int firstBlockSize = RecordBatchFormat.RECORDS + 16;

        assertRejected(TestBatches.withChecksum(batch.putInt(firstBlockSize, 500 << 20)), Errors.UNKNOWN_SERVER_ERROR);
    }

    @Test
    void rejectsEmptyAndIncompleteBatch() {
        assertRejected(ByteBuffer.allocate(0), Errors.INVALID_RECORD);
        assertRejected(TestBatches.batch(3, NOW).limit(40), Errors.INVALID_RECORD);
        ByteBuffer tooLong = TestBatches.batch(3, NOW);
        assertRejected(tooLong.putInt(RecordBatchFormat.LENGTH, Integer.MAX_VALUE), Errors.INVALID_RECORD);
        assertRejected(TestBatches.batch(3, NOW).putInt(RecordBatchFormat.LENGTH, -1), Errors.CORRUPT_MESSAGE);
    }

    @Test
    void rejectsSecondBatchButIgnoresIncompleteOne() {
        ByteBuffer batch = TestBatches.batch(1, NOW);
        ByteBuffer two = ByteBuffer.allocate(2 * batch.limit());
        two.put(batch.duplicate()).put(batch.duplicate()).flip();
        assertRejected(two, Errors.INVALID_RECORD);

        two.limit(batch.limit() + 30);
        assertAccepted(two);
        assertThat(two.limit()).isEqualTo(batch.limit());
    }

    @Test
    void rejectsOldAndUnknownFormats() {
        for (byte magic : new byte[] {0, 1}) {
            ByteBuffer old = MemoryRecords.withRecords(magic, Compression.NONE, new SimpleRecord(NOW, new byte[10]))
                    .buffer();
            assertRejected(TestBatches.copy(old), Errors.INVALID_RECORD);
        }
        assertRejected(TestBatches.batch(1, NOW).put(RecordBatchFormat.MAGIC, (byte) 3), Errors.CORRUPT_MESSAGE);
    }

    @Test
    void rejectsWrongChecksum() {
        ByteBuffer batch = TestBatches.batch(2, NOW);
        int last = batch.limit() - 1;
        batch.put(last, (byte) ~batch.get(last));

        assertRejected(batch, Errors.CORRUPT_MESSAGE);
    }

    @Test
    void rejectsBatchAboveMaxMessageBytes() {
        LogConfig small = withMaxMessageBytes(200);
        settings = settings(small);

        assertAccepted(TestBatches.batch(1, NOW));
        assertRejected(TestBatches.batch(20, NOW), Errors.MESSAGE_TOO_LARGE);
    }

    @Test
    void rejectsInconsistentHeader() {
        assertRejected(withHeaderField(RecordBatchFormat.RECORD_COUNT, 4), Errors.INVALID_RECORD);
        assertRejected(withHeaderField(RecordBatchFormat.LAST_OFFSET_DELTA, 4), Errors.INVALID_RECORD);
        assertRejected(withHeaderField(RecordBatchFormat.RECORD_COUNT, -1), Errors.INVALID_RECORD);
        ByteBuffer offset = TestBatches.batch(3, NOW).putLong(RecordBatchFormat.BASE_OFFSET, 5);
        assertRejected(offset, Errors.INVALID_RECORD);
        ByteBuffer sequence = TestBatches.batch(3, NOW).putLong(RecordBatchFormat.PRODUCER_ID, 5);
        assertRejected(TestBatches.withChecksum(sequence), Errors.INVALID_RECORD);
    }

    @Test
    void rejectsControlBatch() {
        assertRejected(withAttributes(0x20), Errors.INVALID_RECORD);
    }

    @Test
    void rejectsWrongRecordCount() {
        ByteBuffer fewer = TestBatches.batch(3, NOW);
        fewer.putInt(RecordBatchFormat.RECORD_COUNT, 2).putInt(RecordBatchFormat.LAST_OFFSET_DELTA, 1);
        assertRejected(TestBatches.withChecksum(fewer), Errors.INVALID_RECORD);
        ByteBuffer more = TestBatches.batch(3, NOW);
        more.putInt(RecordBatchFormat.RECORD_COUNT, 4).putInt(RecordBatchFormat.LAST_OFFSET_DELTA, 3);
        assertRejected(TestBatches.withChecksum(more), Errors.INVALID_RECORD);
    }

    @Test
    void rejectsUnknownCompressionAndZstdOfOldClients() {
        assertRejected(withAttributes(5), Errors.CORRUPT_MESSAGE);
        ByteBuffer zstd = TestBatches.batch(Compression.zstd().build(), TestBatches.recordWithoutKey(NOW, "v"));
        assertThat(error(zstd, (short) 6)).isEqualTo(Errors.UNSUPPORTED_COMPRESSION_TYPE);
        assertThat(error(zstd, (short) 7)).isEqualTo(Errors.NONE);
    }

    @Test
    void rejectsTimestampOutOfRange() {
        assertRejected(TestBatches.batch(2, NOW + 3_600_001), Errors.INVALID_TIMESTAMP);
        assertAccepted(TestBatches.batch(2, NOW + 3_600_000));
        settings = new TopicSettings(LogConfig.DEFAULTS, 1, 1000, 1000, null, 0, TopicSettings.ANY_DECOMPRESSED_BYTES);
        assertRejected(TestBatches.batch(2, NOW - 1001), Errors.INVALID_TIMESTAMP);
        assertAccepted(TestBatches.batch(2, NOW - 1000));
    }

    @Test
    void reportsIndexesOfInvalidRecords() {
        ByteBuffer batch = TestBatches.batch(
                Compression.NONE,
                TestBatches.record(NOW, "k", "v"),
                TestBatches.record(NOW + 3_600_001, "k", "v"),
                TestBatches.record(NOW, "k", "v"),
                TestBatches.record(NOW + 3_600_001, "k", "v"));

        RejectedBatch rejected =
                Objects.requireNonNull(RecordBatchValidation.check(batch, settings, LATEST, NOW, null));

        assertThat(rejected.recordErrors())
                .extracting(RejectedBatch.RecordError::batchIndex)
                .containsExactly(1, 3);
    }

    @Test
    void rejectsRecordWithoutKeyOnCompactedTopic() {
        settings = settings(withCleanup(Cleanup.COMPACT));

        assertRejected(
                TestBatches.batch(Compression.NONE, TestBatches.recordWithoutKey(NOW, "v")), Errors.INVALID_RECORD);
        assertAccepted(TestBatches.batch(1, NOW));
    }

    @Test
    void resetsTimestampTypeLogAppendTime() {
        ByteBuffer batch = withAttributes(0x08);

        assertAccepted(batch);

        assertThat(RecordBatchFormat.isLogAppendTime(batch, 0)).isFalse();
        assertThat(MemoryRecords.readableRecords(batch).batches()).allMatch(RecordBatch::isValid);
    }

    @Test
    void correctsLargestTimestamp() {
        ByteBuffer batch = TestBatches.batch(2, NOW);
        TestBatches.withChecksum(batch.putLong(RecordBatchFormat.MAX_TIMESTAMP, NOW + 1000));

        assertAccepted(batch);

        assertThat(RecordBatchFormat.maxTimestamp(batch, 0)).isEqualTo(NOW);
        assertThat(MemoryRecords.readableRecords(batch).batches()).allMatch(RecordBatch::isValid);
    }

    private ByteBuffer withHeaderField(int field, int value) {
        return TestBatches.withChecksum(TestBatches.batch(3, NOW).putInt(field, value));
    }

    private static ByteBuffer withAttributes(int attributes) {
        return TestBatches.withChecksum(
                TestBatches.batch(3, NOW).putShort(RecordBatchFormat.ATTRIBUTES, (short) attributes));
    }

    private void assertAccepted(ByteBuffer batch) {
        assertThat(RecordBatchValidation.check(batch, settings, LATEST, NOW, null))
                .isNull();
    }

    private void assertRejected(ByteBuffer batch, Errors error) {
        assertThat(error(batch, LATEST)).isEqualTo(error);
    }

    private Errors error(ByteBuffer batch, short version) {
        RejectedBatch rejected = RecordBatchValidation.check(batch, settings, version, NOW, null);
        return rejected == null ? Errors.NONE : rejected.error();
    }

    public static TopicSettings settings(LogConfig log) {
        return new TopicSettings(log, 1, Long.MAX_VALUE, 3_600_000, null, 0, TopicSettings.ANY_DECOMPRESSED_BYTES);
    }

    private static LogConfig withMaxMessageBytes(int bytes) {
        return config(Cleanup.DELETE, bytes);
    }

    public static LogConfig withCleanup(Cleanup cleanup) {
        return config(cleanup, LogConfig.DEFAULTS.maxMessageBytes());
    }

    private static LogConfig config(Cleanup cleanup, int maxMessageBytes) {
        LogConfig from = LogConfig.DEFAULTS;
        return new LogConfig(
                from.durability(),
                cleanup,
                from.segmentBytes(),
                from.segmentMs(),
                from.segmentJitterMs(),
                from.segmentIndexBytes(),
                from.indexIntervalBytes(),
                from.retentionMs(),
                from.retentionBytes(),
                from.fileDeleteDelayMs(),
                maxMessageBytes,
                TimestampType.CREATE_TIME,
                Tiering.OFF);
    }
}
