package io.millrace.protocol.records;

import io.millrace.protocol.RecordBatchFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;
import org.jspecify.annotations.Nullable;

/** Passes the records of one partition's fetch response to a visitor, without markers and aborted transactions. Used once, by a thread that may block. */
public final class FetchedBatches {
    private final int partition;
    private final long end;
    private final Visitor visitor;
    private final Set<Long> abortingProducers = new HashSet<>();
    private long next;
    private boolean stopped;

    /** Receives each record, and returns false to stop after it. A record for which it throws stays unread. */
    public interface Visitor extends BatchMemory.RecordUse {
        boolean visit(int partition, Record entry);

        /**
         * Returns false to pass a batch without loading its records.
         *
         * @param batch from index 0. If it is whole, its checksum is right
         */
        default boolean wants(ByteBuffer batch) {
            return true;
        }
    }

    /** Fetches the batch with an offset, after a response had room only for its start. */
    public interface WholeBatch {
        ByteBuffer fetch(long offset, int sizeInBytes) throws IOException;
    }

    /** A batch has an invalid size or checksum. */
    public static final class DamageException extends IOException {
        private static final long serialVersionUID = 1;

        DamageException(String message) {
            super(message);
        }
    }

    /** @param end the first offset that is not wanted */
    public FetchedBatches(int partition, long from, long end, Visitor visitor) {
        this.partition = partition;
        this.next = from;
        this.end = end;
        this.visitor = visitor;
    }

    /** The offset to continue at, also after a failure. */
    public long nextOffset() {
        return next;
    }

    public void read(ByteBuffer fetched, List<AbortedTransaction> aborted, WholeBatch whole) throws IOException {
        Queue<AbortedTransaction> ahead =
                new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));
        ahead.addAll(aborted);
        ByteBuffer page = fetched.slice();
        int at = 0;
        while (page.limit() - at >= RecordBatchFormat.HEADER_SIZE && next < end) {
            int size = RecordBatchFormat.sizeInBytes(page, at);
            if (size < RecordBatchFormat.HEADER_SIZE) {
                throw new DamageException(unreadable(next, "it has the invalid size " + size));
            }
            ByteBuffer start = page.slice(at, Math.min(size, page.limit() - at));
            if (start.limit() == size) {
                requireChecksum(start);
            } else if (at > 0) {
                return;
            }
            if (isVisible(start, ahead) && visitor.wants(start)) {
                visit(start, whole);
            }
            if (stopped) {
                return;
            }
            next = Math.clamp(RecordBatchFormat.lastOffset(start, 0) + 1, next, end);
            at += size;
        }
    }

    private boolean isVisible(ByteBuffer batch, Queue<AbortedTransaction> ahead) {
        while (!ahead.isEmpty() && ahead.element().firstOffset() <= RecordBatchFormat.lastOffset(batch, 0)) {
            abortingProducers.add(ahead.remove().producerId());
        }
        long producer = RecordBatchFormat.producerId(batch, 0);
        if (RecordBatchFormat.isControl(batch, 0)) {
            abortingProducers.remove(producer);
            return false;
        }
        return !RecordBatchFormat.isTransactional(batch, 0) || !abortingProducers.contains(producer);
    }

    /** @param start a batch, or at least its header */
    private void visit(ByteBuffer start, WholeBatch whole) throws IOException {
        int size = RecordBatchFormat.sizeInBytes(start, 0);
        LoadedBatch.Source source = () -> start.limit() == size ? start : complete(start, size, whole);
        try (LoadedBatch loaded = LoadedBatch.withRecords(size, visitor, source);
                CloseableIterator<Record> records = MemoryRecords.readableRecords(loaded.bytes())
                        .firstBatch()
                        .streamingIterator(BufferSupplier.NO_CACHING)) {
            while (!stopped && records.hasNext()) {
                Record entry = records.next();
                if (entry.offset() >= next && entry.offset() < end) {
                    stopped = !visitor.visit(partition, entry);
                    next = entry.offset() + 1;
                }
            }
        } catch (KafkaException e) {
            throw new IOException(unreadable(RecordBatchFormat.baseOffset(start, 0), e.getMessage()), e);
        }
    }

    private ByteBuffer complete(ByteBuffer start, int size, WholeBatch whole) throws IOException {
        ByteBuffer batch = whole.fetch(next, size).slice();
        if (batch.limit() != size || !batch.slice(0, start.limit()).equals(start)) {
            throw new IOException(unreadable(next, "it was compacted or deleted meanwhile. Continue in a moment"));
        }
        requireChecksum(batch);
        return batch;
    }

    private void requireChecksum(ByteBuffer batch) throws DamageException {
        if (!RecordBatchFormat.hasValidCrc(batch, 0)) {
            throw new DamageException(unreadable(next, "it does not match its checksum"));
        }
    }

    private String unreadable(long offset, @Nullable String reason) {
        return "The batch at offset " + offset + " of partition " + partition + " cannot be read: " + reason;
    }
}
