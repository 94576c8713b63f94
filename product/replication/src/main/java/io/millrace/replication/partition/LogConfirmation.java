package io.millrace.replication.partition;

import io.millrace.replication.comparison.LogSummary;
import io.millrace.storage.LogView;

/**
 * Tracks whether this replica's log is known to be complete, across all roles. A log that was found on disk is not: it may be cut,
 * or an older copy. Pure. It is confirmed in one of four ways:
 *
 * <ul>
 *   <li>A leader adds it to the in-sync replicas.
 *   <li>It is among them from the start, as after an undelete, and has got the leader's committed records.
 *   <li>This broker is elected, and has compared the log with those of its followers.
 *   <li>There is no other replica.
 * </ul>
 */
final class LogConfirmation {
    private static final long NO_PROMISE = -1;

    private boolean confirmed = true;

    /** End of the committed records that a follower has had and this log has not. */
    private long promisedEnd = NO_PROMISE;

    /** The log's lost end at the last {@link #markContinuous}. */
    private long continuousLostEnd = Long.MIN_VALUE;

    boolean isConfirmed() {
        return confirmed;
    }

    /** Whether this broker has to compare its log before it leads. */
    boolean needsComparison(LogView log) {
        return !confirmed || log.lostEndOffset() >= 0;
    }

    void doubt() {
        confirmed = false;
    }

    void confirm() {
        confirmed = true;
    }

    /** A follower has committed records up to this offset. */
    void promise(long endOffset) {
        promisedEnd = Math.max(promisedEnd, endOffset);
    }

    /** The log has the promised records now, or they were given up. */
    void forgetPromise() {
        promisedEnd = NO_PROMISE;
    }

    LogSummary summary(LogView log) {
        return LogSummary.of(log, promisedEnd);
    }

    /** Records that the log is in sync, or is copied from its start. From now on the other replicas keep the tombstones that it lacks. */
    void markContinuous(LogView log) {
        continuousLostEnd = log.lostEndOffset();
    }

    /** Whether {@link #markContinuous} was called in this run of the broker, and the log has not lost its end since. */
    boolean isContinuous(LogView log) {
        return log.lostEndOffset() <= continuousLostEnd;
    }
}
