package io.millrace.storage.move;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.records.BatchMemory;
import io.millrace.protocol.records.RecordMemory;
import io.millrace.protocol.records.RecordMemory.Lease;
import io.millrace.storage.disk.CorruptFileException;
import io.millrace.storage.disk.Reads;
import io.millrace.storage.log.LogState;
import io.millrace.storage.log.SegmentList;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.Segment.SliceEnd;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the batches of a log that moves. Includes those before the log's start, so that transactions and producers which began
 * there are the same in the future log. Used by the thread of the moves.
 */
record MoveReader(LogState state) {
    private static final int MAX_READ_BYTES = 1 << 20;

    /** Returns the base offset of the first segment, or the log's end if there is none. */
    long firstOffset() {
        SegmentList segments = state.segments();
        return segments.isEmpty() ? state.end().offset() : segments.get(0).baseOffset();
    }

    /** A range of a segment that starts with a batch. All its offsets are before the end offset. */
    private record Range(Segment segment, int from, int limit, long endOffset) {}

    /** Returns the size of all batches from an offset on. */
    long bytesFrom(long offset) throws IOException {
        SegmentList segments = state.segments();
        Range range = find(segments, offset);
        if (range == null) {
            return 0;
        }
        long bytes = (long) range.limit - range.from;
        for (Segment segment : segments.all()) {
            bytes += segment.baseOffset() > range.segment.baseOffset() ? segment.sizeInBytes() : 0;
        }
        return bytes;
    }

    private static @Nullable Range find(SegmentList segments, long offset) throws IOException {
        for (int i = Math.max(0, segments.floor(offset)); i < segments.size(); i++) {
            Segment segment = segments.get(i);
            int limit = segment.sizeInBytes();
            int from = segment.positionOf(offset, limit);
            if (segment.damage().reaching(offset) != null) { // the lookup may have skipped it
                throw new CorruptFileException(segment.log().path(), "it has damaged records");
            }
            if (from >= 0 && from < limit) {
                return new Range(segment, from, limit, segments.endOf(i, Long.MAX_VALUE));
            }
        }
        return null;
    }

    /** Complete batches, and their memory, which the caller closes once they are written. */
    record Batches(ByteBuffer bytes, Lease memory) {
        static Batches none() {
            return new Batches(ByteBuffer.allocate(0), reserve(0));
        }
    }

    /** Reads of the usual size are bounded by the number of concurrent copies. */
    private static Lease reserve(int bytes) {
        return RecordMemory.SHARED.reserve(BatchMemory.ofHeap(bytes > MAX_READ_BYTES ? bytes : 0));
    }

    /**
     * Reads the next complete batches, none at the end of the log. Waits for the memory of a large batch.
     *
     * @param offset start of a batch, or of a gap before one
     * @throws CorruptFileException if a batch is damaged
     */
    Batches read(long offset) throws IOException {
        while (true) {
            SegmentList seen = state.segments();
            try {
                Range range = find(seen, offset);
                return range == null ? Batches.none() : read(range, offset);
            } catch (NoSuchFileException e) {
                if (seen.equals(state.segments())) {
                    throw e;
                }
            }
        }
    }

    private Batches read(Range range, long offset) throws IOException {
        int to = range.limit;
        long endOffset = range.endOffset;
        if (to - range.from > MAX_READ_BYTES) {
            SliceEnd end = range.segment.sliceEnd(range.from, MAX_READ_BYTES, range.limit, true);
            to = end.position();
            endOffset = end.nextOffset() >= 0 ? end.nextOffset() : endOffset;
        }
        Lease memory = reserve(to - range.from);
        try {
            return new Batches(
                    read(
                            new Range(range.segment, range.from, to, endOffset),
                            offset,
                            ByteBuffer.allocate(to - range.from)),
                    memory);
        } catch (IOException | RuntimeException failure) {
            memory.close();
            throw failure;
        }
    }

    private ByteBuffer read(Range range, long offset, ByteBuffer bytes) throws IOException {
        boolean complete = range.segment.log().using(channel -> Reads.fully(channel, bytes, range.from));
        if (!complete) {
            throw new CorruptFileException(range.segment.log().path(), "the file is shorter than the log");
        }
        check(range, bytes.flip(), offset);
        return bytes;
    }

    /** Verifies the batches, so that damage by the disk is not copied. */
    private void check(Range range, ByteBuffer bytes, long offset) throws IOException {
        long next = offset;
        int at = 0;
        while (at < bytes.limit()) {
            boolean header = bytes.limit() - at >= RecordBatchFormat.HEADER_SIZE;
            int size = header ? RecordBatchFormat.sizeInBytes(bytes, at) : 0;
            if (size < RecordBatchFormat.HEADER_SIZE
                    || size > bytes.limit() - at
                    || RecordBatchFormat.baseOffset(bytes, at) < next
                    || RecordBatchFormat.lastOffset(bytes, at) >= range.endOffset
                    || hasUnknownEpoch(bytes, at)
                    || !RecordBatchFormat.hasValidCrc(bytes, at)) {
                throw new CorruptFileException(
                        range.segment.log().path(), "the batch is damaged at byte " + (range.from + at));
            }
            next = RecordBatchFormat.lastOffset(bytes, at) + 1;
            at += size;
        }
    }

    /** The future log takes its epochs from the batches, so it could not find this damage any more. */
    private boolean hasUnknownEpoch(ByteBuffer bytes, int at) {
        long offset = RecordBatchFormat.baseOffset(bytes, at);
        int written = RecordBatchFormat.leaderEpoch(bytes, at);
        return offset < state.end().offset()
                && written > state.epochs().epochAt(offset).orElse(written);
    }
}
