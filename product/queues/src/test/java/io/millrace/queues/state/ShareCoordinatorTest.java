package io.millrace.queues.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.ShardLimits;
import io.millrace.coordinator.SimulatedWorld;
import io.millrace.coordinator.share.Redrives;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareState;
import io.millrace.coordinator.share.ShareStateRequest;
import io.millrace.coordinator.share.StateBatch;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateKind;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class ShareCoordinatorTest {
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
    void refusesFurtherPartitionsButWritesAndDeletesKnownOnes() {
        coordinator.onElection(0, 1);
        world.settle();

        assertThat(IntStream.range(0, 100).mapToObj(this::initialize).distinct())
                .containsExactly(Errors.NONE, Errors.POLICY_VIOLATION);
        long others = budget.limitBytes() - budget.usedBytes();
        budget.add(others);
        var acknowledged = new StateBatch(5, 9, StateBatch.ACKNOWLEDGED, (short) 1);
        assertThat(submit(new ShareStateRequest.Write(key(0), 0, 0, 0, 5, List.of(acknowledged), Redrives.NONE)))
                .isEqualTo(Errors.NONE);
        budget.add(-others);
        assertThat(submit(new ShareStateRequest.Delete(key(0)))).isEqualTo(Errors.NONE);
        assertThat(initialize(99)).isEqualTo(Errors.NONE);
    }

    @Test
    void redriveMovesRecordsBackAndFencesEarlierWrites() {
        coordinator.onElection(0, 1);
        world.settle();
        initialize(0);
        var earlier = new ShareStateRequest.Write(key(0), 0, 0, 10, 0, List.of(), Redrives.NONE);
        submit(earlier);
        Redrives redrives = Redrives.NONE.advancedTo(new Redrives.Position(Uuid.ONE_UUID, 0, 1));
        var batches = List.of(
                new StateBatch(3, 3, StateBatch.AVAILABLE, (short) 1, 77),
                new StateBatch(4, 9, StateBatch.ARCHIVED, (short) 0));

        assertThat(submit(new ShareStateRequest.Write(key(0), 0, 0, 3, 6, batches, redrives)))
                .isEqualTo(Errors.NONE);
        assertThat(submit(earlier)).isEqualTo(Errors.FENCED_STATE_EPOCH);

        var read = coordinator.submit(new ShareStateRequest.Read(key(0), 0));
        world.settle();
        assertThat(read.join().state())
                .extracting(ShareState::startOffset, ShareState::batches, ShareState::redrives)
                .containsExactly(3L, batches, redrives);
    }

    @Test
    void lateWriteOfAFailedRedriveUndoesNoAcknowledgement() {
        coordinator.onElection(0, 1);
        world.settle();
        initialize(0);
        Redrives failed = Redrives.NONE.advancedTo(new Redrives.Position(Uuid.ONE_UUID, 0, 1));
        Redrives reloaded = Redrives.NONE.fencing(failed.epoch());

        assertThat(submit(new ShareStateRequest.Write(key(0), 0, 0, 20, 0, List.of(), reloaded)))
                .isEqualTo(Errors.NONE);
        assertThat(submit(new ShareStateRequest.Write(key(0), 0, 0, 3, 0, List.of(), failed)))
                .isEqualTo(Errors.FENCED_STATE_EPOCH);
    }

    @Test
    void decodesItsStatesAndTombstones() {
        var batches = List.of(new StateBatch(5, 9, StateBatch.AVAILABLE, (short) 1, 77));
        Redrives redrives = Redrives.NONE.advancedTo(new Redrives.Position(Uuid.ONE_UUID, 0, 1));
        var state = new ShareState(1, 2, 3, 4, 5, 6, 7, batches, redrives);

        for (var record : List.of(new ShareStateRecord(key(0), state), new ShareStateRecord(key(1), null))) {
            var encoded = record.encode();
            assertThat(ShareStateRecord.decode(encoded.key(), encoded.value())).contains(record);
        }
    }

    @Test
    void lateInitializationChangesNothing() {
        coordinator.onElection(0, 1);
        world.settle();
        initialize(0);
        var acknowledged = new StateBatch(5, 9, StateBatch.ACKNOWLEDGED, (short) 0);
        submit(new ShareStateRequest.Write(key(0), 0, 0, 0, 5, List.of(acknowledged), Redrives.NONE));

        assertThat(initialize(0)).isEqualTo(Errors.NONE);
        assertThat(submit(new ShareStateRequest.Initialize(key(0), 0, 20))).isEqualTo(Errors.FENCED_STATE_EPOCH);

        var read = coordinator.submit(new ShareStateRequest.Read(key(0), 0));
        world.settle();
        assertThat(read.join().state().startOffset()).isZero();
        assertThat(read.join().state().batches()).containsExactly(acknowledged);
        assertThat(submit(new ShareStateRequest.Initialize(key(0), 1, 20))).isEqualTo(Errors.NONE);
    }
}
