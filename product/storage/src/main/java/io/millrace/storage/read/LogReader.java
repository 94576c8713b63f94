package io.millrace.storage.read;

import io.millrace.storage.LogPosition;
import io.millrace.storage.LogSlice;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.disk.SharedFile;
import io.millrace.storage.log.LogState;
import io.millrace.storage.log.SegmentList;
import io.millrace.storage.log.Volume;
import io.millrace.storage.segment.AbortedTransaction;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.TransactionIndex;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;

/** Finds the part of a segment that a fetch reads. Safe for any thread. */
public final class LogReader {
    private final Volume volume;
    private final LogState state;
    private final ReadHints hints = new ReadHints();

    public LogReader(Volume volume, LogState state) {
        this.volume = volume;
        this.state = state;
    }

    public LogSlice read(long offset, int maxBytes, LogPosition limit, boolean atLeastOneBatch) {
        if (!volume.isOnline()) {
            throw volume.offline();
        }
        while (true) {
            SegmentList seen = state.segments();
            checkInRange(offset);
            try {
                return offset >= limit.offset() || (!atLeastOneBatch && tooManyFilesInUse())
                        ? LogSlice.empty()
                        : find(seen, offset, maxBytes, locate(seen, limit), atLeastOneBatch);
            } catch (CorruptRecordException e) {
                throw volume.foundCorrupt(state.partition().topicPartition(), e);
            } catch (NoSuchFileException e) {
                if (seen.equals(state.segments())) {
                    throw failed(e);
                }
            } catch (IOException e) {
                throw failed(e);
            }
        }
    }

    /** A fetch keeps a file open for each partition until its response is sent. That must leave descriptors for appends and connections. */
    private boolean tooManyFilesInUse() {
        return volume.openFiles().count() >= volume.config().openFiles().inUseMax();
    }

    private void checkInRange(long offset) {
        if (offset < state.startOffset() || offset > state.end().offset()) {
            throw new OffsetOutOfRangeException("offset " + offset + " is outside of the log of "
                    + state.partition().topicPartition() + ", which has " + state.startOffset() + " to "
                    + state.end().offset());
        }
    }

    private KafkaStorageException failed(IOException e) {
        return volume.cannotRead(state.partition().topicPartition(), e);
    }

    private LogSlice find(SegmentList segments, long offset, int maxBytes, LogPosition limit, boolean atLeastOneBatch)
            throws IOException {
        ReadHints.Hint hint = hints.find(offset);
        for (int i = Math.max(0, segments.floor(offset)); i < segments.size(); i++) {
            Segment segment = segments.get(i);
            int end = endIn(segment, limit);
            int from = hint != null && hint.segment() == segment ? hint.position() : segment.positionOf(offset, end);
            if (from >= 0 && from < end) {
                long upperOffset = i + 1 < segments.size()
                        ? Math.min(limit.offset(), segments.get(i + 1).baseOffset())
                        : limit.offset();
                return slice(segment, from, end, maxBytes, limit, upperOffset, atLeastOneBatch);
            }
        }
        return LogSlice.empty();
    }

    /** Returns the position up to which a segment may be read. */
    private static int endIn(Segment segment, LogPosition limit) throws IOException {
        if (segment.baseOffset() < limit.segmentBaseOffset()) {
            return segment.sizeInBytes();
        }
        if (segment.baseOffset() > limit.segmentBaseOffset()) {
            return 0;
        }
        return limit.position();
    }

    /** @param upperOffset all records that may be read from the segment are before this offset */
    private LogSlice slice(
            Segment segment,
            int from,
            int end,
            int maxBytes,
            LogPosition limit,
            long upperOffset,
            boolean atLeastOneBatch)
            throws IOException {
        int max = Math.max(0, maxBytes);
        int to = end;
        long nextOffset = segment.baseOffset() == limit.segmentBaseOffset() ? limit.offset() : -1;
        if (end - from > max) {
            Segment.SliceEnd sliceEnd = segment.sliceEnd(from, max, end, atLeastOneBatch);
            to = Math.min(end, sliceEnd.position());
            nextOffset = to == end ? nextOffset : sliceEnd.nextOffset();
        }
        int intact = to > from ? segment.contiguousEnd(from, to, end) : to;
        if (intact < to) {
            to = intact; // the next read starts at the damaged batch, and reports it
            nextOffset = -1;
        }
        if (to <= from) {
            return LogSlice.empty();
        }
        if (nextOffset >= 0) {
            hints.add(new ReadHints.Hint(nextOffset, segment, to));
        }
        SharedFile file = segment.log();
        FileChannel channel = file.acquire();
        return new LogSlice(
                channel,
                from,
                to - from,
                nextOffset >= 0 ? nextOffset : upperOffset,
                file::release,
                volume::failedToRead);
    }

    /** See {@link PartitionLog#abortedTransactions}. */
    public List<AbortedTransaction> abortedTransactions(long from, long to) {
        while (true) {
            SegmentList seen = state.segments();
            try {
                return abortedTransactions(seen, from, to);
            } catch (NoSuchFileException e) {
                if (seen.equals(state.segments())) {
                    throw failed(e);
                }
            } catch (IOException e) {
                throw failed(e);
            }
        }
    }

    /** Returns the aborted transactions that have records in a range of offsets, from the indexes of the segments. */
    public static List<AbortedTransaction> abortedTransactions(SegmentList segments, long from, long to)
            throws IOException {
        List<AbortedTransaction> found = List.of();
        for (int i = Math.max(0, segments.floor(from)); i < segments.size(); i++) {
            TransactionIndex index = segments.get(i).transactions();
            if (!index.isEmpty()) {
                found = found.isEmpty() ? new ArrayList<>() : found;
                if (index.collect(from, to, found)) {
                    break;
                }
            }
        }
        return found;
    }

    /** Looks a limit up again if compaction has replaced its segment since the limit was determined. */
    private LogPosition locate(SegmentList segments, LogPosition limit) throws IOException {
        int i = segments.floor(limit.segmentBaseOffset());
        boolean valid = i >= 0
                && segments.get(i).baseOffset() == limit.segmentBaseOffset()
                && !segments.get(i).isCleaned();
        return valid ? limit : locate(segments, limit.offset());
    }

    /** Returns a limit with its position, if only the offset is known. */
    public LogPosition locate(LogPosition limit) {
        if (limit.position() >= 0) {
            return limit;
        }
        LogPosition end = state.end();
        if (limit.offset() >= end.offset()) {
            return end;
        }
        try {
            return locate(state.segments(), limit.offset());
        } catch (IOException e) {
            throw failed(e);
        }
    }

    private LogPosition locate(SegmentList segments, long offset) throws IOException {
        int i = segments.floor(offset);
        if (i < 0) {
            return new LogPosition(offset, offset, 0);
        }
        Segment segment = segments.get(i);
        ReadHints.Hint hint = hints.find(offset);
        int position = hint != null && hint.segment() == segment
                ? hint.position()
                : segment.positionOf(offset, segment.sizeInBytes());
        return new LogPosition(offset, segment.baseOffset(), position >= 0 ? position : segment.sizeInBytes());
    }
}
