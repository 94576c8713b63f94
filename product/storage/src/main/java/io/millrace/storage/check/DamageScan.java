package io.millrace.storage.check;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.LogDamage;
import io.millrace.storage.disk.BlockReader;
import io.millrace.storage.segment.BatchCursor;
import io.millrace.storage.segment.MissingRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the intact batches of a segment, and collects the damaged ranges between them. Base offset and leader epoch lie outside the
 * checksum, so they are compared with the neighbouring batches, the indexes and the log's epochs. A gap between the offsets of two batches is no
 * damage: compaction, replication of a compacted log and imports leave gaps. Used by one thread.
 */
public final class DamageScan {
    /** Further damage extends the last range. */
    private static final int RANGES_MAX = 1024;

    private static final int NONE = -1;

    private final BlockReader file;
    private final SegmentBounds bounds;
    private final Predicate<BatchCursor> contradictsIndexes;
    private final int limit;
    private final BatchSearch search;
    private final List<LogDamage> found = new ArrayList<>();
    private BatchCursor batch;
    private int position;
    private long nextOffset;
    private int previousEpoch = -1;

    /** Whether the batches since the start of a leader epoch all had another one. */
    private boolean hasMissedEpochStart;

    /** The position of a batch whose offset conflicts with the previous one, if either of them can be wrong. */
    private int doubtful = NONE;

    /**
     * Starts at a batch, or at the end.
     *
     * @param nextOffset the offset behind the batches before that position
     * @param contradictsIndexes whether the indexes, or an earlier check, prove that a batch had another offset
     */
    public DamageScan(
            BlockReader file,
            SegmentBounds bounds,
            int position,
            long nextOffset,
            Predicate<BatchCursor> contradictsIndexes) {
        this.file = file;
        this.bounds = bounds;
        this.contradictsIndexes = contradictsIndexes;
        this.limit = (int) Math.min(bounds.size(), file.size());
        this.search = new BatchSearch(file, limit, bounds.endOffset());
        this.position = position;
        this.nextOffset = nextOffset;
        this.batch = new BatchCursor(file, position, limit, BatchCursor.SCAN_BYTES);
    }

    /** Moves to the next intact batch. Returns false at the end of the segment, and must not be called again then. */
    public boolean next() throws IOException {
        int from = position;
        int damaged = NONE;
        LogDamage.Cause first = null;
        while (position < limit) {
            LogDamage.Cause cause = examine(damaged);
            if (cause == null) {
                add(from, position, batch.baseOffset(), first);
                position = batch.endPosition();
                nextOffset = batch.lastOffset() + 1;
                previousEpoch = batch.leaderEpoch();
                return true;
            }
            first = first == null ? cause : first;
            damaged = position;
            position = search.behind(position, nextOffset);
            batch = new BatchCursor(file, position, limit, BatchCursor.SCAN_BYTES);
        }
        boolean isMissing = limit < bounds.size()
                || (first == null ? !bounds.mayEndWithGap() : MissingRecords.areAt(file, from, limit));
        position = bounds.size();
        add(from, position, bounds.endOffset(), isMissing ? LogDamage.Cause.MISSING : first);
        nextOffset = bounds.endOffset();
        return false;
    }

    /** The present batch. */
    public BatchCursor batch() {
        return batch;
    }

    /** The position up to which the segment is checked. */
    public int position() {
        return position;
    }

    /** The offset up to which the segment is checked. */
    public long nextOffset() {
        return nextOffset;
    }

    /** The damage before {@link #position}. */
    public List<LogDamage> found() {
        return List.copyOf(found);
    }

    public boolean hasFound() {
        return !found.isEmpty();
    }

    /** Adds a damaged range, unless it has no offsets: no reader needs bytes behind the last offset of a segment. */
    private void add(int from, int to, long followingOffset, LogDamage.@Nullable Cause cause) {
        if (cause == null || followingOffset <= nextOffset) {
            return;
        }
        LogDamage last = found.size() == RANGES_MAX ? found.removeLast() : null;
        found.add(new LogDamage(
                bounds.baseOffset(),
                last == null ? from : last.position(),
                to,
                last == null ? nextOffset : last.firstOffset(),
                followingOffset - 1,
                file.isUnreadable(from, to) ? LogDamage.Cause.UNREADABLE : cause));
    }

    /** @param damaged the position of the damaged batch before this one, or {@link #NONE} behind an intact one */
    private LogDamage.@Nullable Cause examine(int damaged) throws IOException {
        if (!batch.next()) {
            return LogDamage.Cause.HEADER;
        }
        if (!batch.hasValidChecksum() || file.isUnreadable(position, batch.endPosition())) {
            return LogDamage.Cause.CHECKSUM;
        }
        boolean isPlaced = position != doubtful
                && (damaged == NONE ? !hasGapBeforeDamage() && hasRightOffset() : hasRightOffsetBehind(damaged));
        return isPlaced && hasRightEpoch() ? null : LogDamage.Cause.HEADER;
    }

    /** Whether a batch follows a gap that the log should not have, and the header that could confirm its offset is damaged. */
    private boolean hasGapBeforeDamage() throws IOException {
        return !bounds.mayHaveGaps()
                && batch.baseOffset() > nextOffset
                && followingBaseOffset() != batch.lastOffset() + 1
                && search.hasDamagedHeaderAt(batch.endPosition(), nextOffset);
    }

    /** The header of the damaged batch before it confirms the offset. With the following header, it can also prove another one. */
    private boolean hasRightOffsetBehind(int damaged) throws IOException {
        if (hasZeroedOffset()) {
            return false;
        }
        ByteBuffer before = search.validHeaderAt(damaged);
        if (before == null || damaged + RecordBatchFormat.sizeInBytes(before, 0) != position) {
            return hasRightOffset();
        }
        long shift = RecordBatchFormat.lastOffset(before, 0) + 1 - batch.baseOffset();
        return shift == 0
                ? isWithinBounds()
                : followingBaseOffset() != batch.lastOffset() + 1 + shift && hasRightOffset();
    }

    private boolean isWithinBounds() {
        long count = batch.lastOffset() - batch.baseOffset() + 1;
        return batch.baseOffset() >= nextOffset && batch.baseOffset() <= bounds.endOffset() - count;
    }

    /**
     * Whether the damage before a batch seems to have zeroed its base offset, or the first bytes of it. Then the batch claims the offset that the
     * damaged bytes had, or it has only the last bytes of the offset at which it would meet the following batch.
     */
    private boolean hasZeroedOffset() throws IOException {
        long base = batch.baseOffset();
        ByteBuffer following = search.headerAt(batch.endPosition());
        long gap = following == null ? 0 : RecordBatchFormat.baseOffset(following, 0) - batch.lastOffset() - 1;
        int usedBytes = Math.ceilDiv(Long.SIZE - Long.numberOfLeadingZeros(base), Byte.SIZE);
        return base == nextOffset
                || (gap > 0
                        && gap < bounds.endOffset() - base
                        && Long.numberOfTrailingZeros(gap) >= usedBytes * Byte.SIZE);
    }

    private long followingBaseOffset() throws IOException {
        ByteBuffer following = search.headerAt(batch.endPosition());
        return following == null ? bounds.endOffset() : RecordBatchFormat.baseOffset(following, 0);
    }

    private boolean hasRightOffset() throws IOException {
        long base = batch.baseOffset();
        long count = batch.lastOffset() - base + 1;
        if (!isWithinBounds()) {
            return false;
        }
        if (base == nextOffset) {
            return true;
        }
        long followingBase = followingBaseOffset();
        // If this batch cannot fit before the following one, that one is wrong.
        if (followingBase < base + count
                && followingBase >= nextOffset + count
                && search.validHeaderAt(batch.endPosition()) != null) {
            doubtful = followingBase == nextOffset + count ? NONE : batch.endPosition();
            return false;
        }
        return !contradictsIndexes.test(batch);
    }

    /**
     * The log's epochs have only those that rise. So several batches in a row with a lower epoch were written that way, unless they
     * begin where an epoch starts: those were truncated, and have returned with an older copy of the file.
     */
    private boolean hasRightEpoch() throws IOException {
        int written = batch.leaderEpoch();
        int known = bounds.epochs().epochAt(batch.baseOffset()).orElse(written);
        if (written == known || written == RecordBatch.NO_PARTITION_LEADER_EPOCH) {
            hasMissedEpochStart = false;
            return true;
        }
        hasMissedEpochStart |= bounds.epochs().risesAt(batch.baseOffset());
        ByteBuffer following = search.headerAt(batch.endPosition());
        boolean continuesRun = written == previousEpoch
                && bounds.epochs().epochAt(nextOffset - 1).orElse(written) != written;
        return written < known
                && !hasMissedEpochStart
                && (continuesRun || (following != null && RecordBatchFormat.leaderEpoch(following, 0) == written));
    }
}
