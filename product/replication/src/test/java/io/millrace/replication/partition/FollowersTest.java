package io.millrace.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.MetadataCommand.InSyncReplica;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.PartitionImage.Reassignment;
import io.millrace.metadata.PartitionImage.Recovery;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Broker 1 leads, 2 and 3 follow. */
class FollowersTest {
    private static final int EPOCH = 5;
    private static final long LAG_MAX_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final Map<Integer, BrokerRegistration> BROKERS =
            Map.of(1, broker(1, false), 2, broker(2, false), 3, broker(3, false));

    private int partitionEpoch;
    private long nowNanos;
    private long highWatermark;
    private Followers state = leader(1, 2, 3);

    @Test
    void highWatermarkIsLowestDurableOffsetOfInSyncReplicas() {
        assertThat(highWatermark(10, 1)).as("before the first fetch").isZero();
        fetch(2, 10, 10);
        fetch(3, 10, 4);
        assertThat(highWatermark(10, 1)).isEqualTo(4);
        fetch(3, 10, 10);
        assertThat(highWatermark(8, 1))
                .as("limited by the leader's own durable offset")
                .isEqualTo(8);
    }

    @Test
    void ignoresDurableOffsetBeyondFollowersLogEnd() {
        fetch(2, 3, 7);
        fetch(3, 9, 9);

        assertThat(highWatermark(10, 1)).isEqualTo(3);
    }

    @Test
    void highWatermarkDoesNotWaitForReplicasOutOfSync() {
        state = leader(1, 2);
        fetch(2, 10, 10);

        assertThat(highWatermark(10, 1)).isEqualTo(10);
    }

    @Test
    void highWatermarkDoesNotAdvanceBelowMinInSyncReplicas() {
        state = leader(1);

        assertThat(highWatermark(10, 2)).isZero();
        assertThat(highWatermark(10, 1)).isEqualTo(10);
    }

    @Test
    void rejectsFetchWithOtherLeaderEpochOrOldBrokerEpoch() {
        assertThat(fetch(2, 20, EPOCH - 1, 10)).isFalse();
        assertThat(fetch(2, 20, EPOCH, 10)).isTrue();
        assertThat(fetch(2, 19, EPOCH, 10)).isFalse();
        assertThat(fetch(4, 40, EPOCH, 10)).isFalse();
    }

    @Test
    void proposesCaughtUpFollowerAndThenWaitsForIt() {
        state = leader(1, 2);
        fetch(2, 10, 10);
        highWatermark(10, 1);
        fetch(3, 9, 9);
        assertThat(propose(10)).as("3 lacks a committed record").isNull();
        fetch(3, 10, 10);

        assertThat(propose(10)).containsExactly(1, 2, 3);
        assertThat(propose(10)).as("proposed only once").isNull();
        fetch(2, 20, 20);
        assertThat(highWatermark(20, 1))
                .as("the controller may have added 3 already")
                .isEqualTo(10);
        state.rejected(partitionEpoch);
        assertThat(highWatermark(20, 1)).isEqualTo(20);
    }

    @Test
    void doesNotProposeFollowerThatLacksRecordsOfEarlierLeader() {
        state = new Followers(new LeaderAndEpoch(1, image(1, 2)));
        state.startsAt(10, 0);
        fetch(2, 5, 5);
        fetch(3, 5, 5);

        assertThat(propose(10)).isNull();
    }

    @Test
    void underConstantLoadHighWatermarkWaitsForFollowerThatKeepsUp() {
        state = leader(1);
        highWatermark(100, 1);
        fetch(3, 90, 90);
        highWatermark(200, 1);
        fetch(3, 190, 190);
        assertThat(highWatermark(300, 1))
                .as("3 had all records that were committed at its last fetch")
                .isEqualTo(200);
        fetch(3, 200, 200);

        assertThat(propose(300)).containsExactly(1, 3);
    }

    @Test
    void followerOfAnIdlePartitionIsNotBehindWhenRecordsComeAgain() {
        var follower = new Followers.Progress(2);
        follower.fetched(new FollowerFetch(2, 20, new FollowerPosition(EPOCH, 0, 10, 10), true), 10, 10, 0);
        long later = 2 * LAG_MAX_NANOS;
        assertThat(follower.isLagging(10, later, LAG_MAX_NANOS)).isFalse();

        follower.fetched(new FollowerFetch(2, 20, new FollowerPosition(EPOCH, 0, 11, 11), true), 12, 10, later + 1);

        assertThat(follower.isLagging(12, later + 2, LAG_MAX_NANOS)).isFalse();
    }

    @Test
    void stopsWaitingForFollowerThatNoLongerFetches() {
        state = leader(1);
        highWatermark(100, 1);
        fetch(3, 90, 90);
        highWatermark(200, 1);
        fetch(3, 190, 190);
        nowNanos += TimeUnit.SECONDS.toNanos(1);
        propose(300);

        assertThat(highWatermark(300, 1)).isEqualTo(300);
    }

    @Test
    void doesNotProposeFencedBrokerOrOldBrokerEpoch() {
        state = leader(1, 2);
        fetch(3, 30, EPOCH, 10);
        assertThat(propose(10, Map.of(1, broker(1, false), 2, broker(2, false), 3, broker(3, true))))
                .isNull();
        fetch(3, 31, EPOCH, 10);
        assertThat(propose(10)).isNull();
    }

    @Test
    void proposesRemovalOfLaggingFollowerAndWaitsForItUntilAccepted() {
        fetch(2, 10, 10);
        fetch(3, 9, 9);
        propose(10);
        nowNanos += LAG_MAX_NANOS;
        fetch(2, 10, 10);
        assertThat(propose(10)).isNull();
        nowNanos += 1;

        assertThat(propose(10)).containsExactly(1, 2);
        assertThat(highWatermark(10, 1)).isEqualTo(9);
        accept(1, 2);
        assertThat(highWatermark(10, 1)).isEqualTo(10);
    }

    @Test
    void keepsFollowerThatIsAlwaysSlightlyBehind() {
        state.fetched(follower(2, 20, EPOCH, 0), 5, 0, nowNanos);
        for (int second = 1; second <= 100; second++) {
            nowNanos = TimeUnit.SECONDS.toNanos(second);
            state.fetched(follower(2, 20, EPOCH, second * 10L), second * 10L + 5, 0, nowNanos);
            state.fetched(follower(3, 30, EPOCH, second * 10L + 5), second * 10L + 5, 0, nowNanos);
            assertThat(propose(second * 10L + 5)).isNull();
        }
    }

    @Test
    void proposesItselfToEndRecoveryAfterUncleanElection() {
        Recovery recovering = new Recovery(List.of(), List.of(), true);
        PartitionImage image =
                new PartitionImage(List.of(1, 2), List.of(1), 1, EPOCH, 0, recovering, Reassignment.NONE, List.of());
        state = new Followers(new LeaderAndEpoch(1, image));
        state.startsAt(0, 0);

        assertThat(propose(10)).containsExactly(1);
    }

    @Test
    void findsOnlyFollowersThatHaveTheOffset() {
        state.fetched(
                new FollowerFetch(2, 20, new FollowerPosition(EPOCH, 5, 10, 10), true), 10, highWatermark, nowNanos);
        fetch(3, 7, 7);

        assertThat(state.followersWith(4)).containsExactly(3);
        assertThat(state.followersWith(5)).containsExactly(2, 3);
        assertThat(state.followersWith(8)).containsExactly(2);
    }

    /** Otherwise the leader would wait forever for followers to have records that it has lost itself. */
    @Test
    void epochStartOffsetIsLoweredByTruncation() {
        Followers state = new Followers(new LeaderAndEpoch(2, new PartitionImage(List.of(1, 2), List.of(2), 2, 5, 0)));
        state.startsAt(36, 0);
        state.truncatedTo(27);
        state.startsAt(40, 0);

        assertThat(state.epochStartOffset()).isEqualTo(27);
    }

    @Test
    void keepsHighWatermarkAndHasNoLowWatermarkBelowMinInSyncReplicas() {
        state = leader(1);

        assertThat(state.highWatermark(7, 10, 2)).isEqualTo(7);
        assertThat(state.lowWatermark(3, 2)).isEqualTo(-1);
    }

    @Test
    void proposesReplicasWithTheirBrokerEpochs() {
        state = leader(1);
        fetch(2, 10, 10);

        assertThat(state.nextInSyncSet(10, 10, 1, check(BROKERS)))
                .containsExactly(new InSyncReplica(1, 10), new InSyncReplica(2, 20));
    }

    @Test
    void proposesItselfWithoutEpochAndNoFollowerIfBrokersAreNotRegistered() {
        state = leader(1);
        fetch(2, 10, 10);
        fetch(3, 10, 10);

        assertThat(state.nextInSyncSet(10, 10, 1, check(Map.of(2, broker(2, false)))))
                .containsExactly(new InSyncReplica(1, -1), new InSyncReplica(2, 20));
    }

    private PartitionEvent.InSyncChecked check(Map<Integer, BrokerRegistration> brokers) {
        return new PartitionEvent.InSyncChecked(nowNanos, nowNanos, _ -> LAG_MAX_NANOS, brokers, Set.of());
    }

    private Followers leader(Integer... inSync) {
        Followers leader = new Followers(new LeaderAndEpoch(1, image(inSync)));
        leader.startsAt(0, 0);
        return leader;
    }

    private void accept(Integer... inSync) {
        partitionEpoch++;
        state.update(image(inSync));
    }

    private PartitionImage image(Integer... inSync) {
        return new PartitionImage(List.of(1, 2, 3), List.of(inSync), 1, EPOCH, partitionEpoch);
    }

    private long highWatermark(long durable, int minInSync) {
        highWatermark = state.highWatermark(highWatermark, durable, minInSync);
        return highWatermark;
    }

    private void fetch(int broker, long offset, long durable) {
        FollowerPosition position = new FollowerPosition(EPOCH, 0, offset, durable);
        assertThat(state.fetched(
                        new FollowerFetch(broker, broker * 10L, position, true), 1000, highWatermark, nowNanos))
                .isTrue();
    }

    private boolean fetch(int broker, long brokerEpoch, int leaderEpoch, long offset) {
        return state.fetched(follower(broker, brokerEpoch, leaderEpoch, offset), 1000, highWatermark, nowNanos);
    }

    private static FollowerFetch follower(int broker, long brokerEpoch, int leaderEpoch, long offset) {
        return new FollowerFetch(broker, brokerEpoch, new FollowerPosition(leaderEpoch, 0, offset, offset), true);
    }

    private @Nullable List<Integer> propose(long end) {
        return propose(end, BROKERS);
    }

    private @Nullable List<Integer> propose(long end, Map<Integer, BrokerRegistration> brokers) {
        long required = Math.max(highWatermark, state.epochStartOffset());
        List<InSyncReplica> next = state.nextInSyncSet(end, required, 1, check(brokers));
        if (next == null) {
            return null;
        }
        state.proposed(next);
        return next.stream().map(InSyncReplica::brokerId).toList();
    }

    private static BrokerRegistration broker(int id, boolean fenced) {
        return new BrokerRegistration(id, Uuid.randomUuid(), id * 10L, List.of(), null, fenced);
    }
}
