package io.millrace.console.records;

import io.millrace.broker.activity.ActivityQuery.Subject;
import io.millrace.broker.activity.DamageRow;
import io.millrace.broker.lag.LeaderLogs.Range;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.ThrottledException;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.records.BatchMemory;
import io.millrace.protocol.records.LoadedBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;
import org.jspecify.annotations.Nullable;

/** Reads partitions forwards in turn, until its visitor has enough, or the time or the user's quota is used up. Used once, by one thread. */
final class RecordScan {
    /** Fetches start small and grow, so that a single record costs little of the user's quota. */
    private static final int FETCH_BYTES_MIN = 16 << 10;

    private static final int FETCH_BYTES_MAX = 512 << 10;

    private static final long NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(800);

    private static final String WRONG_CHECKSUM = "it does not match its checksum";

    /** Receives each record, and returns false to end the scan after it. */
    interface Visitor extends BatchMemory.RecordUse {
        boolean visit(int partition, Record entry);
    }

    private final ConsoleView view;
    private final Visitor visitor;
    private final long deadlineNanos = System.nanoTime() + NANOS_MAX;
    private int fetchBytes = FETCH_BYTES_MIN;
    private long scanned;
    private boolean ended;

    RecordScan(ConsoleView view, Visitor visitor) {
        this.view = view;
        this.visitor = visitor;
    }

    long scanned() {
        return scanned;
    }

    /**
     * @param unread the offsets to read in each partition. Their starts are moved past the records that were read
     * @throws ThrottledException if the quota allows no fetch at all
     */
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
        ByteBuffer page;
        try {
            page = view.fetch(partition, from, fetchBytes, false).slice();
        } catch (ThrottledException e) {
            if (fetchBytes == FETCH_BYTES_MIN) {
                throw e;
            }
            ended = true;
            return from;
        } catch (IOException e) {
            return endAtDamage(partition, from, e);
        }
        fetchBytes = Math.min(FETCH_BYTES_MAX, 2 * fetchBytes);
        int at = 0;
        while (page.limit() - at >= RecordBatchFormat.HEADER_SIZE) {
            int size = RecordBatchFormat.sizeInBytes(page, at);
            boolean isComplete = size <= page.limit() - at;
            if (size < RecordBatchFormat.HEADER_SIZE) {
                return endAtDamage(
                        partition, next, unreadable(partition, next, "it has the invalid size " + size, null));
            }
            if (isComplete && !RecordBatchFormat.hasValidCrc(page, at)) {
                return endAtDamage(partition, next, unreadable(partition, next, WRONG_CHECKSUM, null));
            }
            if (!isComplete && at > 0) {
                break;
            }
            if (!RecordBatchFormat.isControl(page, at)) {
                ByteBuffer start = page.slice(at, Math.min(size, page.limit() - at));
                next = read(partition, start, next, end);
            }
            if (ended) {
                return next;
            }
            next = RecordBatchFormat.lastOffset(page, at) + 1;
            if (next >= end) {
                return end;
            }
            at += size;
        }
        return next == from ? end : next; // nothing is left, for example because the rest was compacted
    }

    /** Ends a scan that has records to show, and returns the offset. The next scan starts there, and fails. */
    private long endAtDamage(TopicPartition partition, long offset, IOException failure) throws IOException {
        if (scanned == 0) {
            throw explained(partition, offset, failure);
        }
        ended = true;
        return offset;
    }

    /** Lets the brokers check an offset that cannot be read. Returns what they know of it, or else the failure. */
    private IOException explained(TopicPartition partition, long offset, IOException failure) throws IOException {
        return view.report(Subject.SUSPECT, DamageRow.place(partition, offset), DamageRow.class).rows().stream()
                .filter(row -> row.firstOffset() <= offset && offset <= row.lastOffset())
                .findFirst()
                .map(row -> new IOException(row.finding() + ' ' + row.action(), failure))
                .orElse(failure);
    }

    /** @param start a batch, or at least its header */
    private long read(TopicPartition partition, ByteBuffer start, long from, long end) throws IOException {
        long next = from;
        int size = RecordBatchFormat.sizeInBytes(start, 0);
        LoadedBatch.Source source = () -> start.limit() == size ? start : readWhole(partition, from, start);
        try (LoadedBatch loaded = LoadedBatch.withRecords(size, visitor, source);
                CloseableIterator<Record> records = MemoryRecords.readableRecords(loaded.bytes())
                        .firstBatch()
                        .streamingIterator(BufferSupplier.NO_CACHING)) {
            while (records.hasNext() && !ended) {
                Record entry = records.next();
                if (entry.offset() >= from && entry.offset() < end) {
                    scanned++;
                    next = entry.offset() + 1;
                    ended = !visitor.visit(partition.partition(), entry) || isLate();
                }
            }
            return next;
        } catch (KafkaException e) {
            throw unreadable(partition, RecordBatchFormat.baseOffset(start, 0), e.getMessage(), e);
        }
    }

    private ByteBuffer readWhole(TopicPartition partition, long offset, ByteBuffer start) throws IOException {
        int size = RecordBatchFormat.sizeInBytes(start, 0);
        ByteBuffer batch = view.fetch(partition, offset, size, true).slice();
        if (batch.limit() != size || !batch.slice(0, start.limit()).equals(start)) {
            throw unreadable(partition, offset, "it was compacted or deleted meanwhile. Continue in a moment", null);
        }
        if (!RecordBatchFormat.hasValidCrc(batch, 0)) {
            throw explained(partition, offset, unreadable(partition, offset, WRONG_CHECKSUM, null));
        }
        return batch;
    }

    private static IOException unreadable(
            TopicPartition partition, long offset, @Nullable String reason, @Nullable Exception cause) {
        return new IOException(
                "The batch at offset " + offset + " of partition " + partition.partition() + " cannot be read: "
                        + reason,
                cause);
    }
}
