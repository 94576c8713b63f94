package io.millrace.storage.recovery;

import io.millrace.storage.LogDamage;
import io.millrace.storage.check.DamageScan;
import io.millrace.storage.check.SegmentBounds;
import io.millrace.storage.disk.BlockReader;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.DiskFault;
import io.millrace.storage.log.LeaderEpochs;
import io.millrace.storage.segment.BatchCursor;
import io.millrace.storage.segment.Segment;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.function.LongPredicate;
import org.apache.kafka.common.errors.CorruptRecordException;

/** Reads the batches of a segment that are neither known nor found to be damaged. Used by one thread. */
public final class IntactBatches implements Closeable {
    private final Segment segment;
    private final BlockReader file;
    private final DamageScan scan;

    /** @param nextOffset the offset behind the batches before the position */
    IntactBatches(Disk disk, Segment segment, SegmentBounds bounds, int position, long nextOffset) throws IOException {
        this.segment = segment;
        this.file = BlockReader.cached(disk.openToRead(segment.log().path()));
        this.scan = new DamageScan(
                file, bounds, position, nextOffset, batch -> segment.damage().hasPosition(batch.position()));
    }

    /**
     * Starts at the batch with an offset, or at the start of the segment if the index does not lead exactly there.
     *
     * @param endOffset the offset behind the segment
     */
    public static IntactBatches from(Disk disk, Segment segment, long offset, long endOffset) throws IOException {
        int position = offset <= segment.baseOffset() ? 0 : Math.max(0, exactPosition(segment, offset));
        var bounds = new SegmentBounds(
                segment.baseOffset(), segment.sizeInBytes(), endOffset, true, true, LeaderEpochs.NONE);
        return new IntactBatches(disk, segment, bounds, position, position == 0 ? segment.baseOffset() : offset);
    }

    /** Returns the position of the batch that starts at an offset. Returns -1 if there is none, or if damage is in the way. */
    static int exactPosition(Segment segment, long offset) throws IOException {
        return positionIf(segment, offset, base -> base == offset);
    }

    /** Whether a segment has a later batch in the place of an offset. */
    static boolean hasGapAt(Segment segment, long offset) throws IOException {
        return segment.damage().behind(0) == null && positionIf(segment, offset, base -> base > offset) >= 0;
    }

    /** Returns the position of the first batch that reaches an offset if its base offset meets a condition, and otherwise -1. */
    private static int positionIf(Segment segment, long offset, LongPredicate isWanted) throws IOException {
        try {
            int position = segment.positionOf(offset, segment.sizeInBytes());
            return position < 0
                    ? -1
                    : segment.log().using(channel -> {
                        BatchCursor batch = new BatchCursor(channel, position, segment.sizeInBytes(), 0);
                        return batch.next() && isWanted.test(batch.baseOffset()) ? position : -1;
                    });
        } catch (CorruptRecordException damaged) {
            return -1;
        } catch (IOException e) {
            if (DiskFault.mayPass(e)) {
                throw e;
            }
            return -1;
        }
    }

    /** Moves to the next batch. Must not be called again after it has returned false. */
    public boolean next() throws IOException {
        while (scan.next()) {
            if (!segment.damage().hasPosition(batch().position())) {
                return true;
            }
        }
        return false;
    }

    public BatchCursor batch() {
        return scan.batch();
    }

    /** The damage that this scan has found so far, whether it was known or not. */
    public List<LogDamage> found() {
        return scan.hasFound() ? scan.found() : List.of();
    }

    BlockReader file() {
        return file;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
