package io.millrace.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the time limits for one follower. Times are nanoseconds, and the limit is 100 of them. */
class FollowerProgressTest {
    private static final long MAX_NANOS = 100;
    private static final long LATER_LOG_END = 1000;

    private final Followers.Progress follower = new Followers.Progress(2);

    @Test
    void lagCountsFromFirstCheckWithoutFetch() {
        assertThat(follower.isLagging(10, 1000, MAX_NANOS)).isFalse();

        assertLagCountsFrom(1000);
    }

    @Test
    void lagCountsFromFirstFetchThatIsBehind() {
        fetch(5, 10, 1000);

        assertLagCountsFrom(1000);
    }

    @Test
    void lagCountsFromLastFetchAtLogEnd() {
        fetch(5, 10, 1000);
        fetch(10, 10, 1020);

        assertLagCountsFrom(1020);
    }

    @Test
    void lagCountsFromTimeOfLastLogEndThatFollowerHasReached() {
        fetch(0, 10, 1000);
        fetch(10, 20, 1010);
        fetch(15, 30, 1020);
        assertLagCountsFrom(1000);

        fetch(20, 40, 1030);
        assertLagCountsFrom(1010);
    }

    @Test
    void lagOfIdleFollowerCountsFromLastMissedCheck() {
        fetch(10, 10, 1000);
        follower.wasCaughtUpAt(2000, 10);
        follower.wasCaughtUpAt(3000, 11);
        assertLagCountsFrom(3000);

        follower.wasCaughtUpAt(3050, 11);
        assertLagCountsFrom(3000);
    }

    @Test
    void checkBeforeLastFetchDoesNotIncreaseLag() {
        fetch(10, 10, 1000);
        follower.wasCaughtUpAt(990, 11);

        assertLagCountsFrom(1000);
    }

    @Test
    void inSyncFollowerIsAtRestOnlyIfItWasSeenWithAllRecords() {
        follower.inSync(true);
        fetch(10, 11, 1000);
        assertThat(follower.isAtRest(10)).as("the log was truncated since").isFalse();

        follower.wasCaughtUpAt(1000, 10);
        assertThat(follower.isAtRest(10)).isTrue();
        assertThat(follower.isAtRest(11)).isFalse();
    }

    @Test
    void isCaughtUpOnlyWithRecentFetch() {
        fetch(10, 10, 1000);

        assertThat(follower.isCaughtUpTo(10, 1100, MAX_NANOS)).isTrue();
        assertThat(follower.isCaughtUpTo(10, 1101, MAX_NANOS)).isFalse();
    }

    @Test
    void expectedJoinEndsWithoutRecentFetch() {
        fetchUpToPreviousHighWatermark(true);
        follower.expireExpectedJoin(1100, MAX_NANOS);
        assertThat(follower.limitsHighWatermark()).isTrue();
        assertThat(follower.isAtRest(20)).isFalse();

        follower.expireExpectedJoin(1101, MAX_NANOS);
        assertThat(follower.limitsHighWatermark()).isFalse();
        assertThat(follower.isAtRest(20)).isTrue();
    }

    @Test
    void expectedJoinLastsUntilFollowerHasJoined() {
        fetchUpToPreviousHighWatermark(true);
        follower.inSync(false);
        assertThat(follower.limitsHighWatermark()).isTrue();

        follower.inSync(true);
        follower.inSync(false);
        assertThat(follower.limitsHighWatermark()).isFalse();
    }

    @Test
    void expectsNoJoinThatControllerWouldReject() {
        fetchUpToPreviousHighWatermark(false);

        assertThat(follower.limitsHighWatermark()).isFalse();
    }

    @Test
    void expectsNoJoinBecauseOfFetchesBeforeRemoval() {
        follower.inSync(true);
        fetchUpToPreviousHighWatermark(true);
        follower.inSync(false);

        assertThat(follower.limitsHighWatermark()).isFalse();
    }

    @Test
    void doesNotHoldHighWatermarkForFollowerThatHasReachedIt() {
        fetchUpToPreviousHighWatermark(true);
        follower.fetched(fetchAt(20, true), 30, 20, 1000);

        assertThat(follower.limitsHighWatermark()).isFalse();
    }

    private void assertLagCountsFrom(long nanos) {
        assertThat(follower.isLagging(LATER_LOG_END, nanos + MAX_NANOS + 1, MAX_NANOS))
                .isTrue();
        assertThat(follower.isLagging(LATER_LOG_END, nanos + MAX_NANOS, MAX_NANOS))
                .isFalse();
    }

    private void fetchUpToPreviousHighWatermark(boolean mayJoin) {
        follower.fetched(fetchAt(5, mayJoin), 10, 10, 990);
        follower.fetched(fetchAt(10, mayJoin), 20, 20, 1000);
    }

    private void fetch(long offset, long logEndOffset, long nowNanos) {
        follower.fetched(fetchAt(offset, true), logEndOffset, 0, nowNanos);
    }

    private static FollowerFetch fetchAt(long offset, boolean mayJoin) {
        return new FollowerFetch(2, 20, new FollowerPosition(0, 0, offset, offset), mayJoin);
    }
}
