package io.millrace.remote.restore;

import io.millrace.metadata.remote.RemoteLog;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogSlice;
import io.millrace.storage.PartitionLog;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.OffsetMovedToTieredStorageException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;

/** Adds the records of local logs that the previous point lacks to packs. Used by one thread. */
public record TailUpload(PackWriter packs, Set<String> sparsePacks, RemoteChunks remote, BooleanSupplier cancelled) {
    private static final int CHUNK_BYTES = 4 << 20;

    /** Finds records that were uploaded in a segment after the point began. */
    public interface RemoteChunks {
        /** Returns the blocks of the remote segment that has the offset; none if it is not uploaded, or was deleted. */
        List<TailChunk> at(TopicIdPartition partition, long offset) throws IOException;
    }

    /**
     * The end of a log in a point.
     *
     * @param lastLeaderEpoch of the record before it; -1 without one
     * @param stableOffset the last stable offset. A restore may abort records behind it, so they must not have replaced older ones
     */
    public record Cut(PartitionLog log, long endOffset, int lastLeaderEpoch, long stableOffset) {
        public static Cut of(PartitionLog log, long highWatermark) {
            LogPosition stable = log.stableBefore(new LogPosition(highWatermark, -1, -1));
            return new Cut(log, highWatermark, epochBefore(log, highWatermark), stable.offset());
        }
    }

    private static int epochBefore(PartitionLog log, long offset) {
        return offset <= log.logStartOffset() ? -1 : log.epochAt(offset - 1).orElse(-1);
    }

    /**
     * @param previous with a pointer from before the cut
     * @throws KafkaException if the log cannot provide its records as they were at the cut
     * @throws IOException if the store fails. The packs are unusable then
     */
    public SavedPartition save(SavedPartition previous, Cut cut) throws IOException {
        PartitionLog log = cut.log();
        long end = cut.endOffset();
        long from = trimmed(previous, cut, List.of()).tailOffset();
        boolean isSameHistory =
                previous.endOffset() <= end && epochBefore(log, previous.endOffset()) == previous.lastLeaderEpoch();
        List<TailChunk> kept = TailPlan.keep(
                isSameHistory ? previous.chunks() : List.of(),
                new TailPlan.Tail(from, end, log.compactedTo(), log.sizeInBytes()),
                sparsePacks);
        List<TailChunk> chunks = new ArrayList<>();
        long offset = from;
        for (TailChunk chunk : kept) {
            fill(log, offset, chunk.startOffset(), chunks);
            chunks.add(chunk);
            offset = chunk.endOffset();
        }
        fill(log, offset, end, chunks);
        if (chunks.size() > kept.size() && log.compactedTo() > cut.stableOffset()) {
            throw new KafkaException("compaction has replaced its records with later ones");
        }
        if (log.end().offset() < end
                || (epochBefore(log, end) != cut.lastLeaderEpoch() && log.logStartOffset() < end)) {
            throw new KafkaException("its log was truncated");
        }
        return trimmed(previous, cut, chunks);
    }

    /** Leaves out what has been deleted by now. */
    private static SavedPartition trimmed(SavedPartition previous, Cut cut, List<TailChunk> chunks) {
        long remoteStart = previous.remote().map(RemoteLog::startOffset).orElse(0L);
        long start = Math.min(Math.max(cut.log().logStartOffset(), remoteStart), cut.endOffset());
        return new SavedPartition(
                previous.id(),
                start,
                cut.endOffset(),
                cut.lastLeaderEpoch(),
                previous.remote().filter(log -> log.endOffset() > start),
                chunks.stream().filter(chunk -> chunk.endOffset() > start).toList(),
                Optional.empty());
    }

    private void fill(PartitionLog log, long from, long to, List<TailChunk> chunks) throws IOException {
        long offset = from;
        while (offset < to) {
            if (cancelled.getAsBoolean()) {
                throw new InterruptedIOException("The restore point was given up");
            }
            long start = Math.max(offset, log.logStartOffset());
            try {
                offset = start >= to ? to : addUploadedOrLocal(log, start, to, chunks);
            } catch (OffsetMovedToTieredStorageException evicted) {
                offset = addRemoteChunks(log, start, to, chunks);
                if (offset == start && log.logStartOffset() <= start) {
                    throw new KafkaException("offset " + start + " is neither local nor in the object store");
                }
            } catch (OffsetOutOfRangeException e) {
                if (log.logStartOffset() <= start) {
                    throw e;
                }
            }
        }
    }

    /** Prefers segments that were uploaded meanwhile, so that a long point does not spend the copy quota on their records again. */
    private long addUploadedOrLocal(PartitionLog log, long from, long to, List<TailChunk> chunks) throws IOException {
        long offset = addRemoteChunks(log, from, to, chunks);
        return offset > from ? offset : addChunk(log, from, to, chunks);
    }

    private long addRemoteChunks(PartitionLog log, long from, long to, List<TailChunk> chunks) throws IOException {
        long offset = from;
        for (TailChunk block : remote.at(log.partition(), from)) {
            if (block.endOffset() > offset && offset < to) {
                chunks.add(new TailChunk(offset, Math.min(block.endOffset(), to), block.bytes()));
                offset = chunks.getLast().endOffset();
            }
        }
        return offset;
    }

    /** Returns the offset behind the chunk. A chunk can span segments. */
    private long addChunk(PartitionLog log, long from, long to, List<TailChunk> chunks) throws IOException {
        List<ByteBuffer> parts = new ArrayList<>();
        int size = 0;
        long offset = from;
        while (offset < to && size < CHUNK_BYTES / 2) {
            Read read = read(log, offset, to, CHUNK_BYTES - size);
            offset = endOfIntact(log, read, offset, to);
            parts.add(read.batches);
            size += read.batches.remaining();
        }
        if (size > 0) {
            ByteBuffer joined = ByteBuffer.allocate(size);
            parts.forEach(joined::put);
            chunks.add(new TailChunk(from, offset, packs.add(joined.array())));
        }
        return offset;
    }

    /** @param upperOffset that of the following batch or segment, or the limit */
    private record Read(ByteBuffer batches, long upperOffset) {}

    private static Read read(PartitionLog log, long offset, long to, int bytesMax) {
        LogSlice slice = log.read(offset, bytesMax, new LogPosition(to, -1, -1), true);
        if (slice.sizeInBytes() > bytesMax) {
            // The upper offset of a too large batch is from its own header, and so checks nothing.
            slice.release();
            return read(log, offset, to, slice.sizeInBytes());
        }
        try {
            ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
            slice.copyTo(bytes, 0);
            return new Read(bytes.flip(), slice.upperOffset());
        } catch (IOException e) {
            throw new KafkaStorageException("its log cannot be read: " + e.getMessage(), e);
        } finally {
            slice.release();
        }
    }

    /** Limits the buffer to its whole batches, checks them, and returns the offset behind them. */
    private static long endOfIntact(PartitionLog log, Read read, long from, long to) {
        ByteBuffer batches = read.batches;
        if (!batches.hasRemaining() && to <= log.compactedTo()) {
            return to;
        }
        long end = from;
        int at = 0;
        while (RecordBatchFormat.isIntact(batches, at, batches.limit())) {
            // The offsets lie outside the CRC. If two batches overlap, either can be the damaged one.
            long last = RecordBatchFormat.lastOffset(batches, at);
            if ((at == 0 ? last : RecordBatchFormat.baseOffset(batches, at)) < end || last >= read.upperOffset) {
                throw damaged(log, from, end);
            }
            end = last + 1;
            at += RecordBatchFormat.sizeInBytes(batches, at);
        }
        if (at == 0) {
            throw damaged(log, from, from);
        }
        batches.limit(at);
        return Math.min(end, to);
    }

    private static CorruptRecordException damaged(PartitionLog log, long first, long last) {
        var _ = log.suspect(first, last);
        return new CorruptRecordException("it has no intact batch at offset " + last);
    }
}
