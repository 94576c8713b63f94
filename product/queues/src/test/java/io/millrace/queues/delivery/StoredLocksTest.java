package io.millrace.queues.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.ShardLimits;
import io.millrace.coordinator.SimulatedWorld;
import io.millrace.coordinator.Timestamps;
import io.millrace.coordinator.share.Redrives;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareState;
import io.millrace.coordinator.share.ShareStateRequest;
import io.millrace.coordinator.share.StateBatch;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateKind;
import io.millrace.queues.state.ShareCoordinator;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** The locks of records, as the share coordinator stores them and a new leader loads them. */
class StoredLocksTest {
    private static final int LOCK_MS = 30_000;
    private static final long START_MS = 1_000_000;

    private final SimulatedWorld world = new SimulatedWorld();
    private final StateBudget budget = new StateBudget(StateKind.SHARE_STATE, 10_000);
    private final ShareCoordinator coordinator = new ShareCoordinator(
            1, world.environment().limitedBy(budget), new ShardLimits(100, () -> 1 << 20), () -> ClusterImage.EMPTY);

    private static SharePartitionKey key(int partition) {
        return new SharePartitionKey("g", new Uuid(1, 1), partition);
    }

    private Errors submit(ShareStateRequest request) {
        var result = coordinator.submit(request);
        world.settle();
        assertThat(result).isDone();
        return result.join().error();
    }

    private Errors initialize(int partition) {
        return submit(new ShareStateRequest.Initialize(key(partition), 0, 0));
    }

    @Test
    void newLeaderWhoseClockIsAheadWaitsAWholeLockAlsoAfterAnEarlierFailover() {
        storeLockAndFailOver();

        assertThat(load(2, new Timestamps(START_MS + LOCK_MS, 0)).nextDueMs()).isEqualTo(LOCK_MS);
    }

    @Test
    void sameLeaderContinuesALockWhenItLoadsTheStateAgain() {
        storeLockAndFailOver();
        var later = new Timestamps(START_MS + 1_000, 1_000);

        ShareDeliveries reloaded = load(1, later);
        store(1, reloaded, later);

        assertThat(reloaded.nextDueMs()).isEqualTo(LOCK_MS);
        assertThat(load(2, later).nextDueMs()).isEqualTo(1_000 + LOCK_MS);
    }

    @Test
    void lockThatHasEndedDoesNotStartAgainWithANewLeader() {
        var later = new Timestamps(START_MS + LOCK_MS, LOCK_MS);
        store(1, storeLockAndFailOver(), later);

        assertThat(load(2, later).nextDueMs()).isEqualTo(Long.MAX_VALUE);
    }

    /** The leader of epoch 0 has locked a record, and that of epoch 1 has loaded and stored the state. */
    private ShareDeliveries storeLockAndFailOver() {
        coordinator.onElection(0, 1);
        world.settle();
        initialize(0);
        var locked = new StateBatch(0, 0, StateBatch.AVAILABLE, (short) 1);
        submit(new ShareStateRequest.Write(key(0), 0, 0, 0, 0, List.of(locked), Redrives.NONE));
        var now = new Timestamps(START_MS, 0);
        ShareDeliveries deliveries = load(1, now);
        store(1, deliveries, now);
        return deliveries;
    }

    private ShareDeliveries load(int leaderEpoch, Timestamps now) {
        ShareState state = world.await(coordinator.submit(new ShareStateRequest.Read(key(0), leaderEpoch)))
                .state();
        var limits =
                new DeliveryLimits(5, 100, LOCK_MS, DeliveryLimits.GivenUp.DROPPED, new WaitPolicy(0, 0, 0, true, 100));
        return new ShareDeliveries(state.startOffset(), state.batches(), limits, now);
    }

    private void store(int leaderEpoch, ShareDeliveries deliveries, Timestamps now) {
        List<StateBatch> batches = deliveries.persistentState(now);
        assertThat(submit(new ShareStateRequest.Write(key(0), 0, leaderEpoch, 0, 0, batches, Redrives.NONE)))
                .isEqualTo(Errors.NONE);
    }
}
