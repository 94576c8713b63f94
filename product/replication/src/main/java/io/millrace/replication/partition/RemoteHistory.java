package io.millrace.replication.partition;

import io.millrace.storage.LogView;
import io.millrace.storage.Tiering.RemoteRange;

/** Compares a log with the committed remote range of its partition, which is a part of every leader's log. */
public final class RemoteHistory {
    private RemoteHistory() {}

    public static RemoteRange range(LogView log) {
        return log.config().tiering().remote();
    }

    /** Whether a log has no record or leader epoch of its own, and the remote range reaches its end. */
    public static boolean canReplace(LogView log) {
        RemoteRange remote = range(log);
        long end = log.end().offset();
        return !remote.isEmpty()
                && log.logStartOffset() < remote.endOffset()
                && end <= remote.endOffset()
                && log.latestEpoch().isEmpty()
                && log.localStartOffset() == end;
    }

    /**
     * Whether a leader's log has to restart at the end of the remote range.
     *
     * @param isUnclean whether the leader was elected uncleanly. Any other leader has all committed records, so its records
     *     behind the range are never given up because of a leader epoch, which no checksum covers
     */
    static boolean isMissingFrom(LogView log, boolean isUnclean) {
        RemoteRange remote = range(log);
        if (remote.endOffset() <= 0) {
            return false;
        }
        long end = log.end().offset();
        if (end < remote.endOffset() || canReplace(log)) {
            return true;
        }
        // Evicted records were compared before their eviction.
        return (isUnclean || end == remote.endOffset())
                && !remote.isEmpty()
                && log.localStartOffset() < remote.endOffset()
                && log.epochAt(remote.endOffset() - 1)
                        .filter(remote::differsFrom)
                        .isPresent();
    }
}
