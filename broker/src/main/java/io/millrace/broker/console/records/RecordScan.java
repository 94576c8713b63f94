package io.millrace.broker.console.records;

import io.millrace.broker.lag.LeaderLogs;
import io.millrace.broker.lag.LeaderLogs.Range;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;

/** Reads partitions forwards in turn, until its visitor has enough or the time is up. Used once, by one thread. */
final class RecordScan {
    private static final int READ_BYTES = 512 << 10;
    /** Larger records are not decompressed. */
    private static final int RECORD_BYTES_MAX = 32 << 20;

    private static final long NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(800);

    /** Receives each record, and returns false to end the scan after it. */
    interface Visitor {
        boolean visit(int partition, Record entry);
    }

    private final LeaderLogs logs;
    private final Visitor visitor;
    private final long deadlineNanos = System.nanoTime() + NANOS_MAX;
    private long scanned;
    private boolean ended;

    RecordScan(LeaderLogs logs, Visitor visitor) {
        this.logs = logs;
        this.visitor = visitor;
    }

    long scanned() {
        return scanned;
    }

    /** @param unread the offsets to read in each partition. Their starts are moved behind the records that were read */
    void run(Map<TopicPartition, Range> unread) throws IOException {
        boolean progress = true;
        while (progress) {
            progress = false;
            for (Map.Entry<TopicPartition, Range> partition : unread.entrySet()) {
                Range range = partition.getValue();
                if (range.start() < range.end() && !ended) {
                    partition.setValue(new Range(read(partition.getKey(), range.start(), range.end()), range.end()));
                    ended |= isLate();
                    progress = true;
                }
            }
        }
    }

    private boolean isLate() {
        return System.nanoTime() - deadlineNanos > 0;
    }

    /** Returns the offset to continue at. */
    private long read(TopicPartition partition, long from, long end) throws IOException {
        long next = from;
        for (MutableRecordBatch batch : MemoryRecords.readableRecords(logs.read(partition, from, READ_BYTES))
                .batches()) {
            if (!batch.isControlBatch()) {
                next = read(partition.partition(), batch, next, end);
            }
            if (ended) {
                return next;
            }
            next = batch.nextOffset();
            if (next >= end) {
                return end;
            }
        }
        return next == from ? end : next; // nothing is left, for example because the rest was compacted
    }

    private long read(int partition, MutableRecordBatch batch, long from, long end) throws IOException {
        long next = from;
        try (CloseableIterator<Record> records = batch.streamingIterator(BufferSupplier.NO_CACHING, RECORD_BYTES_MAX)) {
            while (records.hasNext() && !ended) {
                Record entry = records.next();
                if (entry.offset() >= from && entry.offset() < end) {
                    scanned++;
                    next = entry.offset() + 1;
                    ended = !visitor.visit(partition, entry) || isLate();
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
