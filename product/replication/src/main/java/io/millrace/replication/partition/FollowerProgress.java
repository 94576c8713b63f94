package io.millrace.replication.partition;

/**
 * Position of one follower, as its leader knows it from the fetches of one leader epoch. Guarded by the partition's
 * lock.
 *
 * <p>The lag in time is measured with marks: the log end offset at some moment. When all records before the mark are
 * durable at the follower, it had caught up with the log of that moment, and the next mark is set. So a follower under
 * constant load, which never has every record, counts as a few milliseconds behind.
 */
final class FollowerProgress {
    private static final long UNKNOWN = -1;
    private static final long NO_MARK = Long.MAX_VALUE;

    private final int brokerId;
    private boolean inSync;
    private boolean joining;
    private boolean expectedToJoin;
    private long brokerEpoch = UNKNOWN;
    private long durableOffset = UNKNOWN;
    private long logStartOffset = UNKNOWN;
    private long previousHighWatermark = Long.MAX_VALUE;
    private boolean timed;
    private long fetchedNanos;
    private long caughtUpNanos;
    private long markOffset = NO_MARK;
    private long markNanos;

    FollowerProgress(int brokerId) {
        this.brokerId = brokerId;
    }

    int brokerId() {
        return brokerId;
    }

    /** Broker epoch of the last fetch; -1 before the first. */
    long brokerEpoch() {
        return brokerEpoch;
    }

    long durableOffset() {
        return durableOffset;
    }

    /** -1 before the first fetch. */
    long logStartOffset() {
        return logStartOffset;
    }

    /** Whether the cluster image has it in the in-sync set. */
    boolean inSync() {
        return inSync;
    }

    void inSync(boolean next) {
        inSync = next;
        joining = false;
        expectedToJoin = expectedToJoin && !next;
    }

    /** Set while this replica is proposed for the in-sync set: the controller may have added it already. */
    void joining(boolean proposed) {
        joining = proposed;
    }

    /** Whether only records that this follower has durably can be committed. */
    boolean limitsHighWatermark() {
        return inSync || joining || expectedToJoin;
    }

    void fetched(FollowerFetch fetch, long logEndOffset, long highWatermark, long nowNanos) {
        startTiming(nowNanos);
        brokerEpoch = fetch.brokerEpoch();
        durableOffset = fetch.position().acknowledged();
        logStartOffset = fetch.position().logStartOffset();
        fetchedNanos = nowNanos;
        if (durableOffset >= logEndOffset) {
            caughtUpNanos = nowNanos;
        } else if (durableOffset >= markOffset) {
            // The mark of an idle partition is old, because fetches skip it.
            caughtUpNanos = markNanos - caughtUpNanos > 0 ? markNanos : caughtUpNanos;
        }
        if (durableOffset >= markOffset || markOffset == NO_MARK) {
            markOffset = logEndOffset;
            markNanos = nowNanos;
        }
        // Under constant load a follower reaches the high watermark only if that waits for it for a moment.
        expectedToJoin =
                !inSync && fetch.mayJoin() && durableOffset < highWatermark && durableOffset >= previousHighWatermark;
        previousHighWatermark = highWatermark;
    }

    /** The lag of a follower that has never fetched counts from the first time it is checked. */
    private void startTiming(long nowNanos) {
        if (!timed) {
            timed = true;
            caughtUpNanos = nowNanos;
            fetchedNanos = nowNanos;
        }
    }

    /** Whether it has lacked records of the log for longer than this. */
    boolean isLagging(long logEndOffset, long nowNanos, long maxNanos) {
        startTiming(nowNanos);
        if (durableOffset >= logEndOffset) {
            caughtUpNanos = nowNanos; // it has every record, however old its last fetch is
        }
        return nowNanos - caughtUpNanos > maxNanos;
    }

    /** Whether it has fetched within this time, and has all records before the offset. */
    boolean isCaughtUpTo(long offset, long nowNanos, long maxNanos) {
        return durableOffset >= offset && nowNanos - fetchedNanos <= maxNanos;
    }

    /** The high watermark stops waiting for a follower that has not fetched within this time. */
    void expireExpectedJoin(long nowNanos, long maxNanos) {
        expectedToJoin = expectedToJoin && nowNanos - fetchedNanos <= maxNanos;
    }
}
