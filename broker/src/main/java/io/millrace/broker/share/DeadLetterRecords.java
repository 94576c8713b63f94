package io.millrace.broker.share;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.coordinator.share.delivery.DeadLetters;
import io.millrace.protocol.DecompressionLimits;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.LogSlice;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.AbstractRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;
import org.jspecify.annotations.Nullable;

/**
 * Builds the records of a dead-letter topic with Kafka's headers, which name the topic, partition and offset of the
 * original record, the group, and why it was given up (KIP-1191). Reads from disk.
 *
 * @param copies whether the records get key, value and headers of the original ones
 * @param bytesMax maximum size of a batch. A single record may exceed it
 */
record DeadLetterRecords(String groupId, String topic, Partition partition, boolean copies, int bytesMax) {
    private static final int READ_BYTES = 1 << 20;

    /**
     * One batch for the dead-letter topic.
     *
     * @param nextOffset of the first record that is not in it
     */
    record Batch(MemoryRecords records, long nextOffset) {}

    /** The original records from an offset on, as far as they fit into memory. Some may be missing after compaction. */
    private record Originals(Map<Long, Record> byOffset, long lastOffset) {}

    Batch next(DeadLetters letters, long firstOffset) {
        Originals originals =
                copies ? read(firstOffset, letters.lastOffset()) : new Originals(Map.of(), letters.lastOffset());
        List<SimpleRecord> records = new ArrayList<>();
        int size = 0;
        long offset = firstOffset;
        for (; offset <= Math.max(firstOffset, originals.lastOffset()); offset++) {
            SimpleRecord record = record(letters, offset, originals.byOffset().get(offset));
            size += AbstractRecords.estimateSizeInBytesUpperBound(
                    RecordBatch.CURRENT_MAGIC_VALUE,
                    Compression.NONE.type(),
                    record.key(),
                    record.value(),
                    record.headers());
            if (size > bytesMax && !records.isEmpty()) {
                break;
            }
            records.add(record);
        }
        return new Batch(MemoryRecords.withRecords(Compression.NONE, records.toArray(SimpleRecord[]::new)), offset);
    }

    private SimpleRecord record(DeadLetters letters, long offset, @Nullable Record original) {
        Map<String, Header> context = new LinkedHashMap<>();
        header(context, "topic", topic);
        header(context, "partition", Integer.toString(partition.id().partition()));
        header(context, "offset", Long.toString(offset));
        header(context, "group", groupId);
        header(context, "delivery.count", Integer.toString(letters.deliveryCount()));
        header(
                context,
                "message",
                letters.isRejected() ? "Offset rejected by client." : "Offset delivery count exceeded the threshold.");
        List<Header> headers = new ArrayList<>();
        if (original != null) {
            for (Header header : original.headers()) {
                if (!context.containsKey(header.key())) {
                    headers.add(header);
                }
            }
        }
        headers.addAll(context.values());
        return new SimpleRecord(
                System.currentTimeMillis(),
                original == null ? null : original.key(),
                original == null ? null : original.value(),
                headers.toArray(Header[]::new));
    }

    private static void header(Map<String, Header> headers, String name, String value) {
        String key = "__dlq.errors." + name;
        headers.put(key, new RecordHeader(key, value.getBytes(UTF_8)));
    }

    private Originals read(long firstOffset, long lastOffset) {
        Map<Long, Record> found = new HashMap<>();
        long reached = firstOffset;
        int size = 0;
        for (RecordBatch batch : readBatches(firstOffset).batches()) {
            try (CloseableIterator<Record> records =
                    batch.streamingIterator(BufferSupplier.NO_CACHING, DecompressionLimits.STORED_RECORD_BYTES_MAX)) {
                while (records.hasNext() && size <= bytesMax) {
                    Record record = records.next();
                    reached = record.offset();
                    if (reached > lastOffset) {
                        return new Originals(found, lastOffset);
                    }
                    if (reached >= firstOffset) {
                        found.put(reached, record);
                        size += record.sizeInBytes();
                    }
                }
            }
            if (size > bytesMax) {
                return new Originals(found, reached);
            }
            reached = batch.lastOffset();
        }
        return new Originals(found, Math.min(lastOffset, reached));
    }

    private MemoryRecords readBatches(long firstOffset) {
        LogSlice slice =
                partition.read(firstOffset, READ_BYTES, partition.limit(IsolationLevel.READ_UNCOMMITTED), true);
        try {
            ByteBuffer buffer = ByteBuffer.allocate(slice.sizeInBytes());
            slice.copyTo(buffer, 0);
            return MemoryRecords.readableRecords(buffer.flip());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            slice.release();
        }
    }
}
