package io.millrace.coordinator.share;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;

/**
 * The persistent delivery state of one share-partition.
 *
 * @param snapshotEpoch counts the snapshots
 * @param stateEpoch increases when an administrator sets the start offset. Writes with an older epoch are rejected
 * @param leaderEpoch of the partition's leader that has last read the state. Older leaders are rejected
 * @param startOffset first record that is not finished; {@link #NO_OFFSET} before the partition was first read
 * @param finishedCount number of records behind the start offset whose delivery is complete; -1 if unknown
 * @param batches records behind the start offset, sorted. The group has not received those that are missing
 */
public record ShareState(
        int snapshotEpoch,
        int stateEpoch,
        int leaderEpoch,
        long startOffset,
        int finishedCount,
        long createdMs,
        long writtenMs,
        List<StateBatch> batches,
        Redrives redrives) {
    public static final long NO_OFFSET = -1;

    /** The state of a partition that the group has never read. */
    public static final ShareState NONE = new ShareState(0, 0, 0, NO_OFFSET, -1, 0, 0, List.of(), Redrives.NONE);

    private static final StateBatch BEHIND_ALL =
            new StateBatch(Long.MAX_VALUE, Long.MAX_VALUE, StateBatch.AVAILABLE, (short) 0);

    public ShareState {
        batches = List.copyOf(batches);
    }

    /** The state with which a new leader of the partition starts. */
    public ShareState forNewLeader(int newLeaderEpoch, long nowMs) {
        List<StateBatch> next = new ArrayList<>();
        batches.forEach(batch -> StateBatch.append(next, batch.forNewLeader()));
        return new ShareState(
                snapshotEpoch + 1,
                stateEpoch,
                newLeaderEpoch,
                startOffset,
                finishedCount,
                createdMs,
                nowMs,
                next,
                redrives);
    }

    /** Forgets the state of all records, because a redrive has moved some of them back. */
    public ShareState clearedFor(Redrives next) {
        return new ShareState(
                snapshotEpoch, stateEpoch, leaderEpoch, NO_OFFSET, 0, createdMs, writtenMs, List.of(), next);
    }

    /**
     * Merges newer batches into the state. The newer ones apply where they overlap, but no record returns to an earlier state and
     * the start offset does not move back: the broker may have sent a write again, and the first one arrives last.
     */
    public ShareState merge(
            int newLeaderEpoch, long newStartOffset, int newFinishedCount, List<StateBatch> newer, long nowMs) {
        long start = Math.max(startOffset, newStartOffset);
        List<StateBatch> sorted = new ArrayList<>(newer);
        sorted.sort(Comparator.comparingLong(StateBatch::firstOffset));
        List<StateBatch> result = merge(Math.max(0, start), new ArrayDeque<>(batches), new ArrayDeque<>(sorted));
        return new ShareState(
                snapshotEpoch + 1,
                stateEpoch,
                newLeaderEpoch,
                start,
                newFinishedCount,
                createdMs,
                nowMs,
                result,
                redrives);
    }

    /** Takes one pass over both, because every acknowledgement merges all waiting records. */
    private static List<StateBatch> merge(long start, Deque<StateBatch> older, Deque<StateBatch> newer) {
        List<StateBatch> result = new ArrayList<>();
        for (long offset = start; offset < Long.MAX_VALUE; ) {
            StateBatch one = skipTo(offset, older);
            StateBatch other = skipTo(offset, newer);
            long last = Math.min(lastUnchanged(offset, one), lastUnchanged(offset, other));
            boolean hasOne = one.firstOffset() <= offset;
            if (other.firstOffset() <= offset && (!hasOne || other.progress() > one.progress())) {
                StateBatch.append(result, other.at(offset, last));
            } else if (hasOne) {
                StateBatch.append(result, one.at(offset, last));
            }
            offset = last + 1;
        }
        return result;
    }

    private static StateBatch skipTo(long offset, Deque<StateBatch> batches) {
        while (!batches.isEmpty() && batches.getFirst().lastOffset() < offset) {
            batches.removeFirst();
        }
        return batches.isEmpty() ? BEHIND_ALL : batches.getFirst();
    }

    /** The last offset from this one on before the batch starts or ends. */
    private static long lastUnchanged(long offset, StateBatch batch) {
        return offset < batch.firstOffset()
                ? batch.firstOffset() - 1
                : Math.min(batch.lastOffset(), Long.MAX_VALUE - 1);
    }
}
