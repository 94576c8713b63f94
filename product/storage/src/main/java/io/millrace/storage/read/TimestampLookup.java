package io.millrace.storage.read;

import io.millrace.protocol.records.RecordStream;
import io.millrace.storage.LogDamage;
import io.millrace.storage.PartitionLog.TimestampedOffset;
import io.millrace.storage.log.LogState;
import io.millrace.storage.log.SegmentList;
import io.millrace.storage.log.Volume;
import io.millrace.storage.segment.BatchCursor;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.Segment.FoundBatch;
import io.millrace.storage.segment.SegmentDamage;
import io.millrace.system.IoFunction;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Optional;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.CorruptRecordException;

/** Finds records by timestamp. Time indexes lead to the batch, whose records are then read. Safe for any thread. */
public record TimestampLookup(Volume volume, LogState state) {

    public Optional<TimestampedOffset> firstAtOrAfter(long timestampMs, long limitOffset) {
        return run(segments -> firstAtOrAfter(segments, timestampMs, limitOffset));
    }

    public Optional<TimestampedOffset> maxTimestamp(long limitOffset) {
        return run(segments -> maxTimestamp(segments, limitOffset));
    }

    /** Repeats the search if a segment is deleted meanwhile. */
    private Optional<TimestampedOffset> run(IoFunction<SegmentList, Optional<TimestampedOffset>> search) {
        if (!volume.isOnline()) {
            throw volume.offline();
        }
        while (true) {
            SegmentList seen = state.segments();
            try {
                return search.apply(seen);
            } catch (NoSuchFileException e) {
                if (seen.equals(state.segments())) {
                    throw LogReader.cannotRead(state, e);
                }
            } catch (IOException e) {
                throw LogReader.cannotRead(state, e);
            }
        }
    }

    /** Searches a segment, and has it checked if that fails. */
    private Optional<TimestampedOffset> search(
            SegmentList segments, int index, IoFunction<Segment, Optional<TimestampedOffset>> search)
            throws IOException {
        Segment segment = segments.get(index);
        try {
            return search.apply(segment);
        } catch (IOException | CorruptRecordException e) {
            long endOffset = segments.endOf(index, state.end().offset());
            volume.failedToRead(state.partition(), segment.baseOffset(), endOffset - 1, e);
            throw e;
        }
    }

    private Optional<TimestampedOffset> firstAtOrAfter(SegmentList segments, long timestampMs, long limitOffset)
            throws IOException {
        long start = state.localStartOffset();
        for (int i = 0; i < segments.size() && segments.get(i).baseOffset() < limitOffset; i++) {
            Optional<TimestampedOffset> found = search(
                    segments,
                    i,
                    segment -> segment.maxTimestampMs() >= timestampMs
                            ? firstIn(segment, timestampMs, start)
                            : Optional.empty());
            if (found.isPresent()) {
                requireIntactBefore(segments, found.get().offset(), start);
                return found.filter(record -> record.offset() < limitOffset);
            }
        }
        requireIntactBefore(segments, limitOffset, start);
        return Optional.empty();
    }

    /** If damage ends directly before the result, the damaged records may have the timestamp, and a consumer would skip them. */
    private static void requireIntactBefore(SegmentList segments, long offset, long start) {
        int index = offset > start ? segments.floor(offset - 1) : -1;
        LogDamage before = index < 0 ? null : segments.get(index).damage().reaching(offset - 1);
        if (before != null && before.contains(offset - 1)) {
            throw SegmentDamage.error(before);
        }
    }

    private static Optional<TimestampedOffset> firstIn(Segment segment, long timestampMs, long start)
            throws IOException {
        long from = start;
        while (true) {
            Optional<FoundBatch> batch = segment.firstBatchAtOrAfter(timestampMs, from, segment.sizeInBytes());
            if (batch.isEmpty()) {
                return Optional.empty();
            }
            Optional<TimestampedOffset> found = find(segment, batch.get(), start, timestampMs);
            if (found.isPresent()) {
                return found;
            }
            from = batch.get().lastOffset() + 1;
        }
    }

    private Optional<TimestampedOffset> maxTimestamp(SegmentList segments, long limitOffset) throws IOException {
        long start = state.localStartOffset();
        Optional<TimestampedOffset> best = Optional.empty();
        for (int i = 0; i < segments.size() && segments.get(i).baseOffset() < limitOffset; i++) {
            Optional<TimestampedOffset> before = best;
            Optional<TimestampedOffset> found = search(
                    segments,
                    i,
                    segment -> before.isPresent()
                                    && segment.maxTimestampMs() <= before.get().timestampMs()
                            ? Optional.empty()
                            : latestIn(segment, start, limitOffset));
            if (found.isPresent()
                    && (best.isEmpty() || found.get().timestampMs() > best.get().timestampMs())) {
                best = found;
            }
        }
        return best;
    }

    /**
     * Returns the record with the largest timestamp in a range of offsets. The time index has its batch, unless that is outside
     * of the range.
     */
    private static Optional<TimestampedOffset> latestIn(Segment segment, long start, long limitOffset)
            throws IOException {
        int size = segment.sizeInBytes();
        int limit = segment.positionOf(limitOffset, size);
        int to = limit < 0 ? size : limit;
        if (segment.baseOffset() < start) {
            return latestFrom(segment, start, to);
        }
        long latest = segment.offsetOfMaxTimestamp();
        int from = segment.positionOf(latest < limitOffset ? latest : segment.baseOffset(), size);
        return from < 0 ? Optional.empty() : latestWithin(segment, from, to);
    }

    /**
     * As {@link #latestIn}, for a segment in which the log starts: the first batch can have its largest timestamp before the
     * start.
     */
    private static Optional<TimestampedOffset> latestFrom(Segment segment, long start, int to) throws IOException {
        Optional<FoundBatch> first = segment.firstBatchAtOrAfter(Long.MIN_VALUE, start, to);
        if (first.isEmpty()) {
            return Optional.empty();
        }
        Optional<TimestampedOffset> inFirst = latest(segment, first.get(), start);
        Optional<TimestampedOffset> inRest =
                latestWithin(segment, first.get().position() + first.get().sizeInBytes(), to);
        return inRest.isEmpty()
                        || (inFirst.isPresent()
                                && inFirst.get().timestampMs() >= inRest.get().timestampMs())
                ? inFirst
                : inRest;
    }

    private static Optional<TimestampedOffset> latestWithin(Segment segment, int from, int to) throws IOException {
        Optional<FoundBatch> batch = segment.batchWithMaxTimestamp(from, to);
        if (batch.isEmpty()) {
            return Optional.empty();
        }
        return find(segment, batch.get(), 0, batch.get().maxTimestampMs());
    }

    /** Returns the first record of a batch, from an offset on, that is not older than a timestamp. */
    private static Optional<TimestampedOffset> find(Segment segment, FoundBatch batch, long start, long timestampMs)
            throws IOException {
        return read(segment, batch, (records, leaderEpoch) -> {
            while (records.next()) {
                if (records.offset() >= start && records.timestamp() >= timestampMs) {
                    return Optional.of(new TimestampedOffset(records.timestamp(), records.offset(), leaderEpoch));
                }
            }
            return Optional.empty();
        });
    }

    /** Returns the first record with the largest timestamp of a batch, from an offset on. */
    private static Optional<TimestampedOffset> latest(Segment segment, FoundBatch batch, long start)
            throws IOException {
        return read(segment, batch, (records, leaderEpoch) -> {
            TimestampedOffset latest = null;
            while (records.next()) {
                if (records.offset() >= start && (latest == null || records.timestamp() > latest.timestampMs())) {
                    latest = new TimestampedOffset(records.timestamp(), records.offset(), leaderEpoch);
                }
            }
            return Optional.ofNullable(latest);
        });
    }

    /** A search in the records of one batch. */
    private interface RecordSearch {
        Optional<TimestampedOffset> in(RecordStream records, int leaderEpoch) throws IOException;
    }

    private static Optional<TimestampedOffset> read(Segment segment, FoundBatch found, RecordSearch search)
            throws IOException {
        String where =
                "the batch at " + found.position() + " of " + segment.log().path();
        return segment.log().using(channel -> {
            BatchCursor batch = new BatchCursor(
                    channel, found.position(), found.position() + found.sizeInBytes(), BatchCursor.SCAN_BYTES);
            if (!batch.next() || channel.size() < batch.endPosition()) {
                throw new CorruptRecordException(where + " is truncated");
            }
            if (!batch.hasValidChecksum()) {
                throw new CorruptRecordException(where + " has a wrong checksum");
            }
            try {
                return batch.readRecords(records -> search.in(records, batch.leaderEpoch()));
            } catch (InvalidRecordException | CorruptRecordException e) {
                throw new CorruptRecordException(where + " cannot be read", e);
            }
        });
    }
}
