package io.millrace.queues.share;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.records.LoadedBatch;
import io.millrace.protocol.records.RecordStream;
import io.millrace.queues.delivery.AcquiredRange;
import io.millrace.queues.delivery.LogRead;
import io.millrace.queues.delivery.ReadBatch;
import io.millrace.storage.AbortedRecords;
import io.millrace.storage.LogSlice;
import io.millrace.storage.SliceCheck;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The whole record batches of a log slice. Reads their headers, and the rest of a batch when a member is to get it. */
record SliceBatches(LogSlice slice, List<Batch> batches) {
    private static final Logger LOG = LoggerFactory.getLogger(SliceBatches.class);
    private static final int BUFFER_BYTES = 4096;
    private static final int CHECK_BYTES = 32 << 10;
    /** More than a group can lock in a partition. The rest of a batch is split by a later fetch. */
    private static final int RUNS_MAX = 20_000;

    /** @param position of the batch in the slice */
    record Batch(
            int position,
            int size,
            long firstOffset,
            long lastOffset,
            int recordCount,
            boolean isControl,
            long transactionalProducer) {}

    private static final long NO_TRANSACTION = -1;

    static SliceBatches of(LogSlice slice) {
        List<Batch> batches = new ArrayList<>();
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES).limit(0);
        int bufferStart = 0;
        int position = 0;
        while (slice.sizeInBytes() - position >= RecordBatchFormat.HEADER_SIZE) {
            if (position + RecordBatchFormat.HEADER_SIZE > bufferStart + buffer.limit()) {
                bufferStart = position;
                read(slice, buffer.clear(), position);
            }
            Batch batch = batch(buffer, position - bufferStart, position);
            if (batch.size() < RecordBatchFormat.HEADER_SIZE || batch.size() > slice.sizeInBytes() - position) {
                break;
            }
            batches.add(batch);
            position += batch.size();
        }
        return new SliceBatches(slice, batches);
    }

    private static void read(LogSlice slice, ByteBuffer buffer, int position) {
        try {
            int copied = slice.copyTo(buffer, position);
            if (copied < RecordBatchFormat.HEADER_SIZE) {
                throw new IOException("The segment file ends within a record batch");
            }
            buffer.position(0).limit(copied);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Batch batch(ByteBuffer buffer, int at, int position) {
        long firstOffset = RecordBatchFormat.baseOffset(buffer, at);
        boolean isTransactional = RecordBatchFormat.isTransactional(buffer, at);
        return new Batch(
                position,
                RecordBatchFormat.sizeInBytes(buffer, at),
                firstOffset,
                firstOffset + RecordBatchFormat.lastOffsetDelta(buffer, at),
                RecordBatchFormat.recordCount(buffer, at),
                RecordBatchFormat.isControl(buffer, at),
                isTransactional ? RecordBatchFormat.producerId(buffer, at) : NO_TRANSACTION);
    }

    boolean isEmpty() {
        return batches.isEmpty();
    }

    /**
     * Splits the batches where offsets have no record, so that no member locks such offsets. Compaction and imports leave gaps
     * of any size within a batch. Reads a batch with gaps only when the iteration reaches it.
     *
     * @param firstOffset the first offset of interest
     * @param aborted records that no member may get
     * @return the batches before the first damaged one. A consumer would reject that, and its records would never be delivered again
     * @throws CorruptRecordException if the first batch is damaged
     */
    Iterable<ReadBatch> deliverable(long firstOffset, List<AbortedRecords> aborted) {
        SliceCheck check = new SliceCheck(slice, CHECK_BYTES);
        if (!batches.isEmpty() && !isIntact(check, batches.getFirst())) {
            throw new CorruptRecordException("The batch at offset " + firstOffset + " does not match its checksum");
        }
        return () -> batches.stream()
                .takeWhile(batch -> isIntact(check, batch))
                .flatMap(batch -> parts(batch, firstOffset, aborted).stream())
                .iterator();
    }

    /** The {@link #deliverable} batches with their keys and timestamps. */
    LogRead from(long firstOffset, List<AbortedRecords> aborted) {
        return new LogRead(firstOffset, deliverable(firstOffset, aborted), new SliceFacts(this));
    }

    private static boolean isIntact(SliceCheck check, Batch batch) {
        try {
            return check.isIntactBefore(batch.position() + batch.size());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<ReadBatch> parts(Batch batch, long firstOffset, List<AbortedRecords> aborted) {
        boolean isDeliverable = batch.recordCount() > 0 && !batch.isControl() && !isAborted(batch, aborted);
        List<ReadBatch> whole = List.of(new ReadBatch(batch.firstOffset(), batch.lastOffset(), isDeliverable));
        if (!isDeliverable || batch.recordCount() > batch.lastOffset() - batch.firstOffset()) {
            return whole;
        }
        try (LoadedBatch loaded = load(batch);
                RecordStream records = RecordStream.of(loaded.bytes())) {
            return runs(records, firstOffset, batch.lastOffset());
        } catch (RecordTooLargeException | InvalidRecordException | CorruptRecordException e) {
            LOG.debug(
                    "Members get the batch at offset {} with its gaps, which they acknowledge", batch.firstOffset(), e);
            return whole;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    LoadedBatch load(Batch batch) throws IOException {
        return LoadedBatch.load(batch.size(), () -> copy(batch));
    }

    private ByteBuffer copy(Batch batch) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(batch.size());
        slice.copyTo(bytes, batch.position());
        return bytes.flip();
    }

    /** Lists the records with consecutive offsets, and the gap at the end of the batch if there is one. */
    private static List<ReadBatch> runs(RecordStream records, long firstOffset, long lastOffset) throws IOException {
        List<ReadBatch> runs = new ArrayList<>();
        long next = firstOffset;
        while (records.next()) {
            long offset = records.offset();
            if (offset >= next && offset <= lastOffset) {
                if (runs.size() == RUNS_MAX && offset > next) {
                    runs.add(new ReadBatch(offset, lastOffset, true));
                    return runs;
                }
                long start =
                        offset == next && !runs.isEmpty() ? runs.removeLast().firstOffset() : offset;
                runs.add(new ReadBatch(start, offset, true));
                next = offset + 1;
            }
        }
        if (next <= lastOffset) {
            runs.add(new ReadBatch(next, lastOffset, false));
        }
        return runs;
    }

    private static boolean isAborted(Batch batch, List<AbortedRecords> aborted) {
        return batch.transactionalProducer() != NO_TRANSACTION
                && aborted.stream()
                        .anyMatch(records -> records.producerId() == batch.transactionalProducer()
                                && records.firstOffset() <= batch.firstOffset()
                                && records.lastOffset() >= batch.lastOffset());
    }

    /** The part of the slice that contains these records. It takes over the slice. */
    LogSlice part(List<AcquiredRange> ranges) {
        long firstOffset = ranges.getFirst().firstOffset();
        long lastOffset = ranges.getLast().lastOffset();
        List<Batch> needed = batches.stream()
                .filter(batch -> batch.lastOffset() >= firstOffset && batch.firstOffset() <= lastOffset)
                .toList();
        int start = needed.getFirst().position();
        int end = needed.getLast().position() + needed.getLast().size();
        return new LogSlice(
                slice.channel(),
                slice.position() + start,
                end - start,
                needed.getLast().lastOffset() + 1,
                slice::release,
                slice::failedToRead);
    }
}
