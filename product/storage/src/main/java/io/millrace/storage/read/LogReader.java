package io.millrace.storage.read;

import io.millrace.storage.AbortedRecords;
import io.millrace.storage.LogDamage;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogSlice;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.disk.SharedFile;
import io.millrace.storage.log.DamageReports;
import io.millrace.storage.log.LogStart;
import io.millrace.storage.log.LogState;
import io.millrace.storage.log.SegmentList;
import io.millrace.storage.log.Volume;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentDamage;
import io.millrace.storage.segment.TransactionIndex;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.OffsetMovedToTieredStorageException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;

/** Finds the part of a segment that a fetch reads. Safe for any thread. */
public final class LogReader {
    private final Volume volume;
    private final LogState state;
    private final ReadHints hints = new ReadHints();
    private final RepeatedReads repeatedReads = new RepeatedReads();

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
            checkInRange(state, offset);
            try {
                LogSlice slice = offset >= limit.offset() || (!atLeastOneBatch && tooManyFilesInUse())
                        ? LogSlice.empty()
                        : find(seen, offset, maxBytes, locate(seen, limit), atLeastOneBatch);
                checkIfRepeated(offset, slice);
                return slice;
            } catch (NoSuchFileException e) {
                if (seen.equals(state.segments())) {
                    suspectMissingFile(offset, limit.offset());
                    throw cannotRead(state, e);
                }
            } catch (IOException e) {
                throw cannotRead(state, e);
            }
        }
    }

    private void suspectMissingFile(long fromOffset, long endOffset) {
        if (state.refusal() == null) {
            var _ = volume.suspect(state.partition(), fromOffset, endOffset - 1, DamageReports.Evidence.FAILED_READ);
        }
    }

    private void checkIfRepeated(long offset, LogSlice slice) {
        if (slice.isEmpty()) {
            repeatedReads.forgetReadsBefore(offset);
        } else if (repeatedReads.repeats(offset, slice.upperOffset(), volume.steadyMs())) {
            var _ = volume.suspect(
                    state.partition(), offset, slice.upperOffset() - 1, DamageReports.Evidence.REPEATED_READ);
        }
    }

    /** A fetch keeps a file open for each partition until its response is sent. That must leave descriptors for appends and connections. */
    private boolean tooManyFilesInUse() {
        return volume.openFiles().count() >= volume.config().openFiles().inUseMax();
    }

    /** To be called after the segments are read: eviction moves the start first. */
    static void checkInRange(LogState state, long offset) {
        LogStart start = state.start();
        long logStart = start.offsetWith(state.config().tiering().remote());
        if (offset >= logStart && offset < start.localOffset()) {
            throw evicted(state, offset);
        }
        if (offset < logStart || offset > state.end().offset()) {
            throw new OffsetOutOfRangeException("offset " + offset + " is outside of the log of "
                    + state.partition().topicPartition() + ", which has " + logStart + " to "
                    + state.end().offset());
        }
    }

    private static OffsetMovedToTieredStorageException evicted(LogState state, long offset) {
        return new OffsetMovedToTieredStorageException(
                "offset " + offset + " of " + state.partition().topicPartition()
                        + " is in the object store; the local log starts at " + state.localStartOffset());
    }

    static KafkaStorageException cannotRead(LogState state, IOException cause) {
        return new KafkaStorageException(
                "cannot read the log of " + state.partition().topicPartition(), cause);
    }

    private LogSlice find(SegmentList segments, long offset, int maxBytes, LogPosition limit, boolean atLeastOneBatch)
            throws IOException {
        ReadHints.Hint hint = hints.find(offset);
        for (int i = Math.max(0, segments.floor(offset)); i < segments.size(); i++) {
            Segment segment = segments.get(i);
            LogPosition intact = limitBeforeDamage(segment, offset, limit);
            int end = endIn(segment, intact);
            long upperOffset = Math.min(intact.offset(), segments.endOf(i, intact.offset()));
            try {
                int from =
                        hint != null && hint.segment() == segment ? hint.position() : segment.positionOf(offset, end);
                if (from >= 0 && from < end) {
                    return slice(segment, offset, from, maxBytes, intact, upperOffset, atLeastOneBatch);
                }
            } catch (IOException | CorruptRecordException e) {
                volume.failedToRead(state.partition(), offset, Math.max(offset, upperOffset - 1), e);
                throw e;
            }
        }
        return LogSlice.empty();
    }

    /**
     * Returns the start of the next damage in a segment if it is before the limit, else the limit.
     *
     * @throws CorruptRecordException if the segment has no intact record between the offset and that damage
     */
    private static LogPosition limitBeforeDamage(Segment segment, long offset, LogPosition limit) {
        LogDamage next = segment.damage().reaching(offset);
        if (next == null || next.firstOffset() > limit.offset()) {
            return limit;
        }
        // A lookup of a limit at the start of the damage has found the batch behind it.
        if (next.firstOffset() < limit.offset() && (next.firstOffset() <= offset || next.position() == 0)) {
            throw SegmentDamage.error(next);
        }
        return new LogPosition(next.firstOffset(), segment.baseOffset(), next.position());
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
            long offset,
            int from,
            int maxBytes,
            LogPosition limit,
            long upperOffset,
            boolean atLeastOneBatch)
            throws IOException {
        int max = Math.max(0, maxBytes);
        int end = endIn(segment, limit);
        int to = end;
        long nextOffset = segment.baseOffset() == limit.segmentBaseOffset() ? limit.offset() : -1;
        if (end - from > max) {
            Segment.SliceEnd sliceEnd = segment.sliceEnd(from, max, end, atLeastOneBatch);
            to = Math.min(end, sliceEnd.position());
            nextOffset = to == end ? nextOffset : sliceEnd.nextOffset();
        }
        int intact = to > from ? segment.contiguousEnd(from, to, end) : to;
        if (intact < to) {
            var _ = volume.suspect(state.partition(), offset, upperOffset - 1, DamageReports.Evidence.FAILED_READ);
            to = intact;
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
        long upper = nextOffset >= 0 ? nextOffset : upperOffset;
        return new LogSlice(
                channel,
                from,
                to - from,
                upper,
                file::release,
                failure -> volume.failedToRead(state.partition(), offset, upper - 1, failure));
    }

    /** See {@link PartitionLog#abortedTransactions}. */
    public List<AbortedRecords> abortedTransactions(long from, long to) {
        while (true) {
            SegmentList seen = state.segments();
            long localStart = state.localStartOffset();
            if (from < localStart && state.logStartOffset() < localStart) {
                throw evicted(state, from);
            }
            try {
                return abortedTransactions(seen, from, to);
            } catch (NoSuchFileException e) {
                if (seen.equals(state.segments())) {
                    suspectTransactionIndexes(seen, from, e);
                    throw cannotRead(state, e);
                }
            } catch (IOException e) {
                suspectTransactionIndexes(seen, from, e);
                throw cannotRead(state, e);
            }
        }
    }

    /** Has the first segment checked whose transaction index cannot be read. */
    private void suspectTransactionIndexes(SegmentList segments, long from, IOException cause) {
        for (int i = Math.max(0, segments.floor(from)); i < segments.size(); i++) {
            if (!segments.get(i).transactions().isReadable()) {
                long endOffset = segments.endOf(i, state.end().offset());
                if (cause instanceof NoSuchFileException) {
                    suspectMissingFile(segments.get(i).baseOffset(), endOffset);
                } else {
                    volume.failedToRead(state.partition(), segments.get(i).baseOffset(), endOffset - 1, cause);
                }
                return;
            }
        }
    }

    /** Returns the aborted transactions that have records in a range of offsets, from the indexes of the segments. */
    public static List<AbortedRecords> abortedTransactions(SegmentList segments, long from, long to)
            throws IOException {
        List<AbortedRecords> found = List.of();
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
            throw cannotRead(state, e);
        }
    }

    private LogPosition locate(SegmentList segments, long offset) throws IOException {
        int i = segments.floor(offset);
        if (i < 0) {
            return new LogPosition(offset, offset, 0);
        }
        Segment segment = segments.get(i);
        ReadHints.Hint hint = hints.find(offset);
        int position;
        try {
            position = hint != null && hint.segment() == segment
                    ? hint.position()
                    : segment.positionOf(offset, segment.sizeInBytes());
        } catch (IOException | CorruptRecordException e) {
            volume.failedToRead(state.partition(), offset, offset, e);
            throw e;
        }
        return new LogPosition(offset, segment.baseOffset(), position >= 0 ? position : segment.sizeInBytes());
    }
}
