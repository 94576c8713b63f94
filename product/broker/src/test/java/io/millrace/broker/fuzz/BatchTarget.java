package io.millrace.broker.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.records.RecordMemory.Lease;
import io.millrace.replication.partition.TopicSettings;
import io.millrace.replication.validation.QuickValidation;
import io.millrace.replication.validation.RecordBatchValidation;
import io.millrace.replication.validation.RecordConversion;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.GZIPOutputStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Validates the input as the records of a produce request. Validation must not throw, and Kafka's consumer must be able to
 * read every accepted batch.
 *
 * <p>The first byte selects the compression type of the topic, and the second one how the rest becomes a batch. Length and
 * checksum are corrected for most inputs, since hardly any would get past them otherwise.
 */
public final class BatchTarget {
    private static final long NOW_MS = 1_700_000_000_000L;
    private static final int OPTIONS = 2;
    private static final byte UNCHANGED = 0;
    private static final byte CORRECTED = 1;
    private static final byte COMPRESSED = 2;
    /** Below the default, so that records that claim a large size do not slow the search down. */
    private static final int RECORD_BYTES_MAX = 1 << 20;

    private BatchTarget() {}

    static List<byte[]> firstInputs() {
        List<byte[]> inputs = new ArrayList<>();
        for (CompressionType topic : CompressionType.values()) {
            for (CompressionType batch : CompressionType.values()) {
                inputs.add(input(topic, CORRECTED, batch));
            }
            inputs.add(input(topic, COMPRESSED, CompressionType.NONE));
            inputs.add(input(topic, UNCHANGED, topic));
        }
        return inputs;
    }

    private static byte[] input(CompressionType topic, byte mode, CompressionType type) {
        Header[] headers = {new RecordHeader("h", new byte[1])};
        ByteBuffer batch = MemoryRecords.withRecords(
                        Compression.of(type).build(),
                        new SimpleRecord(NOW_MS, new byte[2], new byte[9], headers),
                        new SimpleRecord(NOW_MS + 1, new byte[3]))
                .buffer();
        return ByteBuffer.allocate(OPTIONS + batch.remaining())
                .put(topic.id)
                .put(mode)
                .put(batch)
                .array();
    }

    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        if (input.length < OPTIONS) {
            return;
        }
        TopicSettings settings =
                settings(CompressionType.forId(Math.floorMod(input[0], CompressionType.values().length)));
        ByteBuffer batch = batch(input[1], Arrays.copyOfRange(input, OPTIONS, input.length));
        // As in Kafka, only the header's time is checked if a producer has set the type LogAppendTime.
        boolean hasCreateTimes =
                batch.limit() >= RecordBatchFormat.HEADER_SIZE && !RecordBatchFormat.isLogAppendTime(batch, 0);
        if (RecordBatchValidation.check(batch, settings, ApiKeys.PRODUCE.latestVersion(), NOW_MS, null) != null) {
            return;
        }
        if (new QuickValidation().accepts(batch, settings, NOW_MS, null)) {
            assertReadable(batch, hasCreateTimes);
        } else if (new RecordConversion(settings, NOW_MS).convert(batch)
                instanceof RecordConversion.Converted.Batch converted) {
            try (Lease _ = converted.memory()) {
                assertReadable(converted.batch(), hasCreateTimes);
            }
        }
    }

    private static TopicSettings settings(CompressionType type) {
        int level = type == CompressionType.NONE || type == CompressionType.SNAPPY ? 0 : type.defaultLevel();
        return new TopicSettings(
                TopicSettings.DEFAULTS.log(), 1, Long.MAX_VALUE, 3_600_000, type, level, RECORD_BYTES_MAX);
    }

    private static ByteBuffer batch(byte mode, byte[] bytes) throws IOException {
        if (mode == UNCHANGED || bytes.length < RecordBatchFormat.HEADER_SIZE) {
            return ByteBuffer.wrap(bytes);
        }
        ByteBuffer batch = mode == COMPRESSED ? compressed(bytes) : ByteBuffer.wrap(bytes);
        var crc = new CRC32C();
        crc.update(batch.duplicate().position(RecordBatchFormat.ATTRIBUTES));
        return batch.putInt(RecordBatchFormat.LENGTH, batch.limit() - RecordBatchFormat.LOG_OVERHEAD)
                .putInt(RecordBatchFormat.CRC, (int) crc.getValue());
    }

    /** Puts damaged records into an intact compressed stream. */
    private static ByteBuffer compressed(byte[] batch) throws IOException {
        var out = new ByteArrayOutputStream();
        out.write(batch, 0, RecordBatchFormat.RECORDS);
        try (var gzip = new GZIPOutputStream(out)) {
            gzip.write(batch, RecordBatchFormat.RECORDS, batch.length - RecordBatchFormat.RECORDS);
        }
        return ByteBuffer.wrap(out.toByteArray()).putShort(RecordBatchFormat.ATTRIBUTES, CompressionType.GZIP.id);
    }

    private static void assertReadable(ByteBuffer accepted, boolean hasCreateTimes) {
        RecordBatch batch =
                MemoryRecords.readableRecords(accepted).batches().iterator().next();
        batch.ensureValid();
        int count = 0;
        for (var entry : batch) {
            if (hasCreateTimes) {
                assertThat(entry.timestamp()).isLessThanOrEqualTo(batch.maxTimestamp());
            }
            count++;
        }
        assertThat(batch.countOrNull()).isEqualTo(count);
    }
}
