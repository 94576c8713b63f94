package io.millrace.storage.read;

import io.millrace.storage.AbortedRecords;
import io.millrace.storage.LocalSegment;
import io.millrace.storage.LogDamage;
import io.millrace.storage.LogSlice;
import io.millrace.storage.LogSnapshot;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SealedRange;
import io.millrace.storage.disk.BlockReader;
import io.millrace.storage.disk.FileRangeInput;
import io.millrace.storage.log.LogState;
import io.millrace.storage.log.SegmentList;
import io.millrace.storage.log.Volume;
import io.millrace.storage.recovery.ProducerLoader;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentDamage;
import io.millrace.system.IoFunction;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.errors.CorruptRecordException;

/** Describes the segments of a log for their upload to an object store. Reads from disk. Safe for any thread. */
public record SegmentExport(Volume volume, LogState state) {
    /** Smaller ranges are not worth a native buffer. */
    private static final int UNCACHED_BYTES_MIN = 4 << 20;

    /** Repeats the read if a segment is deleted meanwhile. */
    private <T> T run(long offset, IoFunction<SegmentList, T> read) {
        if (!volume.isOnline()) {
            throw volume.offline();
        }
        while (true) {
            SegmentList seen = state.segments();
            try {
                return read.apply(seen);
            } catch (NoSuchFileException e) {
                if (seen.equals(state.segments())) {
                    throw LogReader.cannotRead(state, e);
                }
            } catch (IOException e) {
                volume.failedToRead(state.partition(), offset, state.end().offset() - 1, e);
                throw LogReader.cannotRead(state, e);
            } catch (CorruptRecordException e) {
                if (seen.damageFrom(offset).isEmpty()) {
                    volume.failedToRead(state.partition(), offset, state.end().offset() - 1, e);
                }
                throw e;
            }
        }
    }

    /** See {@link PartitionLog#segmentsFrom}. */
    public List<LocalSegment> segmentsFrom(long offset) {
        return run(offset, segments -> {
            long from = Math.max(offset, state.localStartOffset());
            List<LocalSegment> found = new ArrayList<>();
            for (int i = Math.max(0, segments.floor(from)); i < segments.size(); i++) {
                Segment segment = segments.get(i);
                int size = segment.sizeInBytes();
                int bytes = size - positionOf(segment, from, size);
                if (bytes > 0) {
                    long end = segments.endOf(i, state.end().offset());
                    found.add(new LocalSegment(
                            Math.max(from, segment.baseOffset()),
                            end,
                            bytes,
                            latestMs(segment),
                            i + 1 < segments.size()));
                }
            }
            return found;
        });
    }

    private static int positionOf(Segment segment, long offset, int size) throws IOException {
        int position = offset <= segment.baseOffset() ? 0 : segment.positionOf(offset, size);
        return position < 0 ? size : position;
    }

    private long latestMs(Segment segment) throws IOException {
        long latest = segment.maxTimestampMs();
        return latest >= 0 ? latest : volume.disk().lastModifiedMs(segment.log().path());
    }

    /** See {@link PartitionLog#sealedRange}. */
    public Optional<SealedRange> sealedRange(long offset, long limitOffset) {
        return run(offset, segments -> {
            LogReader.checkInRange(state, offset);
            for (int i = Math.max(0, segments.floor(offset));
                    i + 1 < segments.size() && segments.get(i + 1).baseOffset() <= limitOffset;
                    i++) {
                Segment segment = segments.get(i);
                LogDamage damage = segment.damage().reaching(offset);
                if (damage != null) {
                    throw SegmentDamage.error(damage);
                }
                int position = positionOf(segment, offset, segment.sizeInBytes());
                if (position < segment.sizeInBytes()) {
                    return Optional.of(range(segments, i, offset, position));
                }
            }
            return Optional.empty();
        });
    }

    private SealedRange range(SegmentList segments, int index, long offset, int position) throws IOException {
        Segment segment = segments.get(index);
        long end = segments.get(index + 1).baseOffset();
        int size = segment.sizeInBytes();
        long maxTimestampMs = position == 0
                ? segment.maxTimestampMs()
                : segment.batchWithMaxTimestamp(position, size)
                        .map(Segment.FoundBatch::maxTimestampMs)
                        .orElse(-1L);
        List<AbortedRecords> aborted = LogReader.abortedTransactions(segments, offset, end);
        LogSnapshot snapshot = new LogSnapshot(
                end,
                state.visibleEpochs().truncatedTo(end).asList(),
                ProducerLoader.snapshotAt(volume, state, segments.all(), end));
        LogSlice batches = new LogSlice(
                segment.log().acquire(),
                position,
                size - position,
                end,
                segment.log()::release,
                failure -> volume.failedToRead(state.partition(), offset, end - 1, failure));
        return new SealedRange(offset, end, maxTimestampMs, batches, () -> open(segment, batches), aborted, snapshot);
    }

    /** The backlog of an existing topic must not displace the records that consumers are about to read. */
    private InputStream open(Segment segment, LogSlice batches) throws IOException {
        int size = batches.sizeInBytes();
        long end = batches.position() + size;
        if (size < UNCACHED_BYTES_MIN || batches.cachedBytes(size) == size) {
            return new FileRangeInput(batches.channel()::read, batches.position(), end);
        }
        ByteBuffer transfer = BlockReader.newTransferBuffer();
        BlockReader reader =
                new BlockReader(volume.disk().openUncached(segment.log().path()), transfer);
        return new FilterInputStream(new FileRangeInput(reader, batches.position(), end)) {
            @Override
            public void close() throws IOException {
                reader.close();
            }
        };
    }
}
