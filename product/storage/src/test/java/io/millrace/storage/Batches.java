package io.millrace.storage;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.TransactionMarker;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/** Makes record batches, and reads them. */
public final class Batches {
    private Batches() {}

    /** Makes a batch with a record for each value. */
    public static ByteBuffer batch(long timestampMs, String... values) {
        return batch(Compression.NONE, timestampMs, values);
    }

    public static ByteBuffer batch(Compression compression, long timestampMs, String... values) {
        return MemoryRecords.withRecords(compression, records(timestampMs, values))
                .buffer();
    }

    /** Makes a batch with a record for each timestamp. */
    public static ByteBuffer timed(long... timestampsMs) {
        SimpleRecord[] records = new SimpleRecord[timestampsMs.length];
        for (int i = 0; i < records.length; i++) {
            records[i] = new SimpleRecord(timestampsMs[i], bytes("at " + timestampsMs[i]));
        }
        return MemoryRecords.withRecords(Compression.gzip().build(), records).buffer();
    }

    /** Makes a batch of about the given size. */
    public static ByteBuffer sized(long timestampMs, int bytes) {
        return batch(timestampMs, "x".repeat(Math.max(0, bytes - RecordBatchFormat.HEADER_SIZE - 10)));
    }

    public static ByteBuffer idempotent(long producerId, int epoch, int sequence, long timestampMs, String... values) {
        return MemoryRecords.withIdempotentRecords(
                        RecordBatch.MAGIC_VALUE_V2,
                        0,
                        Compression.NONE,
                        producerId,
                        (short) epoch,
                        sequence,
                        RecordBatch.NO_PARTITION_LEADER_EPOCH,
                        records(timestampMs, values))
                .buffer();
    }

    /** Makes a batch of records with keys. A null value makes a tombstone, a negative producer id stands for none. */
    public static ByteBuffer keyed(Compression compression, long producerId, int sequence, List<Keyed> lines) {
        return MemoryRecords.withIdempotentRecords(
                        RecordBatch.MAGIC_VALUE_V2,
                        0,
                        compression,
                        producerId,
                        (short) (producerId < 0 ? -1 : 0),
                        sequence,
                        RecordBatch.NO_PARTITION_LEADER_EPOCH,
                        simple(lines))
                .buffer();
    }

    /** As {@link #keyed(Compression, long, int, List)}, as part of a transaction. */
    public static ByteBuffer keyedTransactional(
            Compression compression, long producerId, int sequence, List<Keyed> lines) {
        return MemoryRecords.withTransactionalRecords(
                        RecordBatch.MAGIC_VALUE_V2,
                        0,
                        compression,
                        producerId,
                        (short) 0,
                        sequence,
                        RecordBatch.NO_PARTITION_LEADER_EPOCH,
                        simple(lines))
                .buffer();
    }

    private static SimpleRecord[] simple(List<Keyed> lines) {
        return lines.stream()
                .map(line -> new SimpleRecord(
                        line.timestampMs, bytes(line.key), line.value == null ? null : bytes(line.value)))
                .toArray(SimpleRecord[]::new);
    }

    /** Makes a batch without producer from alternating keys and values. */
    public static ByteBuffer keyed(long timestampMs, @Nullable String... keysAndValues) {
        List<Keyed> lines = new ArrayList<>();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            lines.add(new Keyed(0, timestampMs, String.valueOf(keysAndValues[i]), keysAndValues[i + 1]));
        }
        return keyed(Compression.NONE, -1, -1, lines);
    }

    public static ByteBuffer transactional(long producerId, int sequence, String... values) {
        return transactional(producerId, 0, sequence, values);
    }

    public static ByteBuffer transactional(long producerId, int epoch, int sequence, String... values) {
        return MemoryRecords.withTransactionalRecords(
                        RecordBatch.MAGIC_VALUE_V2,
                        0,
                        Compression.NONE,
                        producerId,
                        (short) epoch,
                        sequence,
                        RecordBatch.NO_PARTITION_LEADER_EPOCH,
                        records(1, values))
                .buffer();
    }

    public static ByteBuffer transactionalAt(long timestampMs, long producerId, int sequence, String value) {
        return MemoryRecords.withTransactionalRecords(
                        RecordBatch.MAGIC_VALUE_V2,
                        0,
                        Compression.NONE,
                        producerId,
                        (short) 0,
                        sequence,
                        RecordBatch.NO_PARTITION_LEADER_EPOCH,
                        records(timestampMs, value))
                .buffer();
    }

    public static ByteBuffer marker(long producerId, int epoch, boolean commit) {
        return marker(producerId, epoch, commit, 1);
    }

    public static ByteBuffer marker(long producerId, int epoch, boolean commit, long timestampMs) {
        return new TransactionMarker(commit, 0).batch(timestampMs, producerId, (short) epoch);
    }

    public static ByteBuffer joined(ByteBuffer... batches) {
        int size = 0;
        for (ByteBuffer batch : batches) {
            size += batch.remaining();
        }
        ByteBuffer all = ByteBuffer.allocate(size);
        for (ByteBuffer batch : batches) {
            all.put(batch.duplicate());
        }
        return all.flip();
    }

    private static SimpleRecord[] records(long timestampMs, String... values) {
        SimpleRecord[] records = new SimpleRecord[values.length];
        for (int i = 0; i < values.length; i++) {
            records[i] = new SimpleRecord(timestampMs, bytes(values[i]));
        }
        return records;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** A record without its key. */
    public record Seen(long offset, long timestampMs, String value) {}

    public static List<Seen> records(ByteBuffer bytes) {
        List<Seen> seen = new ArrayList<>();
        for (var batch : MemoryRecords.readableRecords(bytes).batches()) {
            batch.ensureValid();
            for (Record record : batch) {
                seen.add(new Seen(
                        record.offset(),
                        record.timestamp(),
                        StandardCharsets.UTF_8.decode(record.value()).toString()));
            }
        }
        return seen;
    }

    /** A record with its key. */
    public record Keyed(
            long offset,
            long timestampMs,
            String key,
            @Nullable String value) {}

    public static List<Keyed> keyed(ByteBuffer bytes) {
        List<Keyed> seen = new ArrayList<>();
        for (var batch : MemoryRecords.readableRecords(bytes).batches()) {
            batch.ensureValid();
            for (Record record : batch) {
                seen.add(new Keyed(
                        record.offset(),
                        record.timestamp(),
                        record.hasKey()
                                ? StandardCharsets.UTF_8.decode(record.key()).toString()
                                : "",
                        record.hasValue()
                                ? StandardCharsets.UTF_8.decode(record.value()).toString()
                                : null));
            }
        }
        return seen;
    }

    /** Returns keys and values of the committed records, as a consumer with {@code read_committed} sees them. */
    public static List<String> committed(ByteBuffer bytes, List<AbortedRecords> aborted) {
        List<String> seen = new ArrayList<>();
        for (var batch : MemoryRecords.readableRecords(bytes).batches()) {
            boolean hidden = batch.isControlBatch()
                    || (batch.isTransactional()
                            && aborted.stream()
                                    .anyMatch(each -> each.producerId() == batch.producerId()
                                            && each.firstOffset() <= batch.baseOffset()
                                            && batch.lastOffset() <= each.lastOffset()));
            if (!hidden) {
                batch.forEach(data -> seen.add(StandardCharsets.UTF_8.decode(data.key()) + "="
                        + (data.hasValue() ? StandardCharsets.UTF_8.decode(data.value()) : null)));
            }
        }
        return seen;
    }

    /** Returns the offset behind the last batch, even if compaction has emptied it. */
    public static long nextOffset(ByteBuffer bytes) {
        long next = -1;
        for (var batch : MemoryRecords.readableRecords(bytes).batches()) {
            next = batch.nextOffset();
        }
        return next;
    }

    /** Returns the last offset of each producer, from its last data batch, even if compaction has emptied it. */
    public static Map<Long, Long> lastOffsetOfProducers(ByteBuffer bytes) {
        Map<Long, Long> last = new HashMap<>();
        for (var batch : MemoryRecords.readableRecords(bytes).batches()) {
            if (batch.hasProducerId() && !batch.isControlBatch()) {
                last.put(batch.producerId(), batch.lastOffset());
            }
        }
        return last;
    }

    /** Returns the base offsets of all batches, except empty control batches. */
    public static List<Long> baseOffsets(ByteBuffer bytes) {
        List<Long> offsets = new ArrayList<>();
        for (var batch : MemoryRecords.readableRecords(bytes).batches()) {
            if (!batch.isControlBatch() || batch.iterator().hasNext()) {
                offsets.add(batch.baseOffset());
            }
        }
        return offsets;
    }

    public static List<String> values(ByteBuffer bytes) {
        return records(bytes).stream().map(Seen::value).toList();
    }

    public static TimestampType timestampType(ByteBuffer bytes) {
        return MemoryRecords.readableRecords(bytes).batches().iterator().next().timestampType();
    }
}
