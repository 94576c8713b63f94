package io.millrace.replication.comparison;

import io.millrace.storage.LogDamage;
import io.millrace.storage.LogSnapshot.EpochStart;
import io.millrace.storage.LogView;
import io.millrace.storage.PartitionLog.EpochEnd;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The offsets and last leader epochs of a replica's log. They tell where two logs diverge (KIP-101).
 *
 * @param deletedOffset offset up to which records were deleted
 * @param committed a lower bound of the high watermark
 * @param promisedEnd above the end if the replica is known to have lost records
 * @param damagedEnd offset after the last damaged record; 0 without damage
 * @param epochs at most the last {@link #EPOCHS_MAX}, the oldest first
 */
public record LogSummary(
        long deletedOffset, long committed, long end, long promisedEnd, long damagedEnd, List<EpochStart> epochs) {
    static final int EPOCHS_MAX = 16;

    /** @param promisedEnd an offset that other replicas have shown to be committed */
    public static LogSummary of(LogView log, long promisedEnd) {
        long end = log.end().offset();
        Deque<EpochStart> epochs = new ArrayDeque<>();
        int epoch = log.latestEpoch().orElse(-1);
        while (epoch >= 0 && epochs.size() < EPOCHS_MAX) {
            long start = log.endOf(epoch - 1, epoch).map(EpochEnd::endOffset).orElse(0L);
            epochs.addFirst(new EpochStart(epoch, start));
            epoch = start > log.logStartOffset()
                    ? Math.min(epoch - 1, log.epochAt(start - 1).orElse(-1))
                    : -1;
        }
        List<LogDamage> damage = log.damage();
        return new LogSummary(
                log.deletedOffset(),
                Math.min(end, Math.max(log.committed(), log.localStartOffset())),
                end,
                Math.max(promisedEnd, log.lostEndOffset()),
                damage.isEmpty() ? 0 : damage.getLast().lastOffset() + 1,
                List.copyOf(epochs));
    }

    public boolean isShort() {
        return promisedEnd > end;
    }

    int lastEpoch() {
        return epochs.isEmpty() ? -1 : epochs.getLast().leaderEpoch();
    }

    /** The offset from which the logs differ, or one of them ends. Records before the known epochs count as equal. */
    long commonEnd(LogSummary other) {
        for (int own = epochs.size() - 1; own >= 0; own--) {
            for (int theirs = other.epochs.size() - 1; theirs >= 0; theirs--) {
                if (epochs.get(own).leaderEpoch() == other.epochs.get(theirs).leaderEpoch()) {
                    return Math.min(startOf(own + 1), other.startOf(theirs + 1));
                }
            }
        }
        return Math.min(Math.min(end, other.end), Math.max(startOf(0), other.startOf(0)));
    }

    private long startOf(int index) {
        return index < epochs.size() ? epochs.get(index).startOffset() : end;
    }

    /** Whether this log has all records of another one, and committed records after them. */
    public boolean hasCommittedAfter(LogSummary other) {
        return committed > other.end && commonEnd(other) == other.end;
    }
}
