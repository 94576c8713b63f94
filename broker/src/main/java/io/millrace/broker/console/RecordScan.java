package io.millrace.broker.console;

import io.millrace.broker.console.RecordsPage.Found;
import io.millrace.broker.lag.LeaderLogs;
import io.millrace.broker.lag.LeaderLogs.Range;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;

/** Reads partitions forwards in turn, until it has enough records or no time left. Used once, by one thread. */
final class RecordScan {
    private static final int READ_BYTES = 512 << 10;
    /** Larger records are not decompressed. */
    private static final int RECORD_BYTES_MAX = 32 << 20;

    private static final int RECORDS_MAX = 20_000;

    private final LeaderLogs logs;
    private final TextFilter filter;
    private final int bytesShown;
    private final long deadlineNanos;
    private final List<Found> found = new ArrayList<>();
    private long scanned;

    RecordScan(LeaderLogs logs, TextFilter filter, int bytesShown, long deadlineNanos) {
        this.logs = logs;
        this.filter = filter;
        this.bytesShown = bytesShown;
        this.deadlineNanos = deadlineNanos;
    }

    long scanned() {
        return scanned;
    }

    /** @param positions where to start in each partition. They are moved behind the records that were read */
    List<Found> run(Map<TopicPartition, Long> positions, Map<TopicPartition, Range> ranges, int limit)
            throws IOException {
        boolean progress = true;
        while (progress && hasRoom(limit)) {
            progress = false;
            for (Map.Entry<TopicPartition, Long> position : positions.entrySet()) {
                long end =
                        ranges.getOrDefault(position.getKey(), new Range(0, 0)).end();
                if (position.getValue() < end && hasRoom(limit)) {
                    position.setValue(read(position.getKey(), position.getValue(), end, limit));
                    progress = true;
                }
            }
        }
        return found;
    }

    private boolean hasRoom(int limit) {
        return found.size() < Math.min(limit, RECORDS_MAX) && System.nanoTime() - deadlineNanos < 0;
    }

    /** Returns the offset to continue at. */
    private long read(TopicPartition partition, long from, long end, int limit) throws IOException {
        long next = from;
        for (MutableRecordBatch batch : MemoryRecords.readableRecords(logs.read(partition, from, READ_BYTES))
                .batches()) {
            if (!batch.isControlBatch()) {
                next = read(partition.partition(), batch, next, limit);
            }
            if (!hasRoom(limit)) {
                return next;
            }
            next = batch.nextOffset();
        }
        return next == from ? end : next; // nothing is left, for example because the rest was compacted
    }

    private long read(int partition, MutableRecordBatch batch, long from, int limit) throws IOException {
        long next = from;
        try (CloseableIterator<Record> records = batch.streamingIterator(BufferSupplier.NO_CACHING, RECORD_BYTES_MAX)) {
            while (records.hasNext() && hasRoom(limit)) {
                Record entry = records.next();
                if (entry.offset() >= from) {
                    scanned++;
                    next = entry.offset() + 1;
                    if (filter.matches(entry)) {
                        found.add(new Found(entry.timestamp(), RecordView.json(partition, entry, bytesShown)));
                    }
                }
            }
            return next;
        } catch (KafkaException e) {
            throw new IOException(
                    "The batch at offset " + batch.baseOffset() + " of partition " + partition + " cannot be read: "
                            + e.getMessage(),
                    e);
        }
    }
}
