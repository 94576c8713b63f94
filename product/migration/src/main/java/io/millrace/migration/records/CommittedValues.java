package io.millrace.migration.records;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.RecordImport;
import io.millrace.protocol.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Keeps the latest committed value of each key of a small compacted topic in memory. Used by one thread. */
public final class CommittedValues {
    /** Marks a record that was copied to another offset than it has in the source. */
    private static final String COPIED_HEADER = "millrace.copied";

    private final BatchSource log;
    private final Map<TopicPartition, Long> positions = new HashMap<>();
    private final Map<Producer, Map<Bytes, Value>> uncommitted = new HashMap<>();
    private final Map<Bytes, Value> latest = new HashMap<>();

    /**
     * @param bytes null for a tombstone
     * @param isCopied false if a client of this cluster may have written it
     */
    public record Value(@Nullable Bytes bytes, long offset, boolean isCopied) {}

    private record Producer(TopicPartition partition, long id) {}

    public CommittedValues(BatchSource log) {
        this.log = log;
    }

    /** Builds a batch whose record counts as copied. */
    public static ByteBuffer copiedBatch(long offset, long timestampMs, Bytes key, @Nullable Bytes value) {
        Header[] headers = {new RecordHeader(COPIED_HEADER, new byte[0])};
        var record = new SimpleRecord(timestampMs, key.get(), value == null ? null : value.get(), headers);
        return MemoryRecords.withRecords(offset, Compression.NONE, record).buffer();
    }

    /** Reads the part of a range that earlier calls have not. */
    public void read(PartitionRange range) {
        PartitionRange rest = range.from(positions.getOrDefault(range.partition(), 0L));
        while (rest.offsets() > 0) {
            List<ByteBuffer> batches = log.read(rest);
            batches.forEach(batch -> add(range.partition(), batch));
            rest = rest.from(batches.isEmpty() ? rest.end() : RawBatches.endOffset(batches.getLast()));
            positions.put(range.partition(), rest.start());
        }
    }

    private void add(TopicPartition partition, ByteBuffer batch) {
        if (RecordBatchFormat.recordCount(batch, 0) == 0) {
            return;
        }
        var producer = new Producer(partition, RecordBatchFormat.producerId(batch, 0));
        if (RecordBatchFormat.isControl(batch, 0)) {
            Map<Bytes, Value> ended = uncommitted.remove(producer);
            TransactionMarker marker = TransactionMarker.read(batch, 0);
            if (ended != null && marker != null && marker.commit()) {
                ended.forEach((key, value) -> latest.merge(key, value, (a, b) -> a.offset() > b.offset() ? a : b));
            }
            return;
        }
        Map<Bytes, Value> values = RecordBatchFormat.isTransactional(batch, 0)
                ? uncommitted.computeIfAbsent(producer, _ -> new HashMap<>())
                : latest;
        for (Record record : MemoryRecords.readableRecords(batch).records()) {
            boolean isCopied = RecordImport.isImported(producer.id())
                    || Stream.of(record.headers())
                            .anyMatch(header -> header.key().equals(COPIED_HEADER));
            if (record.hasKey()) {
                Bytes value = record.hasValue() ? Bytes.wrap(Utils.toArray(record.value())) : null;
                values.put(Bytes.wrap(Utils.toArray(record.key())), new Value(value, record.offset(), isCopied));
            }
        }
    }

    public Map<Bytes, Value> latest() {
        return Collections.unmodifiableMap(latest);
    }
}
