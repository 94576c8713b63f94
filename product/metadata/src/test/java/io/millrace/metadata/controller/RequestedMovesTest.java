package io.millrace.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.CommandResult;
import io.millrace.metadata.MetadataCommand.AdvanceMoves;
import io.millrace.metadata.MetadataCommand.AlterReassignments;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.MetadataCommand.DeleteTopic;
import io.millrace.metadata.MetadataCommand.EndMoves;
import io.millrace.metadata.MetadataCommand.ReplicaTarget;
import io.millrace.metadata.MetadataCommand.RequestMoves;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.command.MoveRequestCommands;
import io.millrace.metadata.config.PinnedReplicas;
import io.millrace.metadata.move.MovePlan;
import io.millrace.metadata.move.MovePlan.Step;
import io.millrace.metadata.move.MoveRequest;
import io.millrace.metadata.move.MoveRequest.Progress;
import io.millrace.metadata.move.MoveRequest.State;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;

/** The controller moves three partitions from the brokers 0, 1 and 2 to 3, 1 and 2. */
class RequestedMovesTest {
    private static final List<Integer> FROM = List.of(1, 2, 0);
    private static final List<Integer> TO = List.of(3, 1, 2);

    private final ScheduledCluster cluster = new ScheduledCluster(5, List.of(FROM, FROM, FROM));

    private void request(int atOnce, int... partitions) {
        cluster.isRepairEnabled = false;
        var steps = IntStream.of(partitions)
                .mapToObj(index -> new Step("t", index, FROM, TO, 10))
                .toList();
        cluster.apply(new RequestMoves(new MovePlan(0, atOnce, MovePlan.DEFAULT_RATE, steps), false));
        cluster.run(2);
    }

    private MoveRequest stored() {
        return Objects.requireNonNull(cluster.image.moves().requests().get(0));
    }

    private void finish(int... partitions) {
        for (int index : partitions) {
            cluster.catchUp(index);
            cluster.run(3);
        }
    }

    private void assertMoving(Boolean... expected) {
        assertThat(cluster.partitions()).map(PartitionImage::isReassigning).containsExactly(expected);
    }

    private void assertProgress(State state, int total, int done) {
        assertThat(MoveRequestCommands.progress(cluster.image, stored()))
                .isEqualTo(new Progress(state, total, done, 10L * done));
    }

    @Test
    void movesAFewAtATimeAcrossControllersAndPinsNothing() {
        request(2, 0, 1, 2);
        assertMoving(true, true, false);
        cluster.changeController();
        finish(1);
        assertMoving(true, false, true);
        assertProgress(State.RUNNING, 3, 1);

        finish(0, 2);
        assertProgress(State.ENDED, 3, 3);
        assertThat(cluster.partitions()).map(PartitionImage::leader).containsOnly(3);
        assertThat(PinnedReplicas.text(cluster.image, "t")).isEmpty();
    }

    @Test
    void waitsForATargetThatRestarts() {
        cluster.stop(3);
        request(3, 0, 1, 2);
        cluster.run(50);
        cluster.start(3);
        cluster.run(1);
        assertMoving(true, true, true);
    }

    @Test
    void givesUpMovesToABrokerThatStaysAway() {
        request(1, 0, 1, 2);
        cluster.stop(3);
        cluster.run(70);
        assertProgress(State.ENDED, 3, 0);
        assertThat(cluster.partitions()).map(PartitionImage::replicas).containsOnly(FROM);
    }

    @Test
    void drainsALostBrokerWhileAnotherReplicaIsLostToo() {
        cluster.stop(0, 2);
        cluster.run(70);
        request(1, 0);
        finish(0);
        assertProgress(State.ENDED, 1, 1);
    }

    @Test
    void leavesPartitionsThatAUserHasChangedOrCancelled() {
        request(1, 0, 1, 2);
        cluster.apply(new AlterReassignments(
                List.of(new ReplicaTarget("t", 0, null), new ReplicaTarget("t", 1, List.of(1, 2))), true));
        cluster.run(3);
        assertMoving(false, false, true);
        finish(2);
        assertProgress(State.ENDED, 3, 1);
    }

    @Test
    void startsNoMovesToABrokerThatIsBeingDrained() {
        request(1, 0, 1, 2);
        var target = new ConfigResource(ConfigResource.Type.BROKER, "3");
        cluster.apply(
                new ChangeConfigs(List.of(new ConfigChange(target, Map.of("cordoned.log.dirs", "*"), List.of()))));
        finish(0);
        assertProgress(State.ENDED, 3, 1);
    }

    @Test
    void secondPlanReplacesWaitingStepsAndKeepsActiveOnes() {
        request(1, 0, 1);
        long replaced = stored().id();
        request(1, 2, 0);
        assertThat(cluster.apply(new AdvanceMoves(replaced, 2))).isInstanceOf(CommandResult.Refused.class);
        assertMoving(true, false, false);
        finish(0, 2);
        assertProgress(State.ENDED, 2, 2);
        assertThat(cluster.partition(1).replicas()).isEqualTo(FROM);
    }

    @Test
    void cancellationKeepsOnlyFinishedMoves() {
        request(1, 0, 1, 2);
        finish(0);
        cluster.apply(new EndMoves(stored().id(), true));
        cluster.run(2);
        assertProgress(State.CANCELLED, 3, 1);
        assertThat(cluster.partitions()).map(PartitionImage::replicas).containsExactly(TO, FROM, FROM);
    }

    @Test
    void appendsEachPartOnceUnlessThePlanIsCancelled() {
        var part = new RequestMoves(
                new MovePlan(0, 1, 1, List.of(new Step("t", 2, FROM, TO, 10), new Step("unknown", 0, FROM, TO, 10))),
                true);
        request(1, 0, 1);
        finish(0);
        cluster.apply(part);
        cluster.apply(part);
        finish(1);
        assertMoving(false, false, true);
        assertProgress(State.RUNNING, 3, 2);

        cluster.apply(new EndMoves(stored().id(), true));
        assertThat(cluster.apply(part)).isInstanceOf(CommandResult.Refused.class);
    }

    @Test
    void cancelsADrainWhenItsBrokerIsUncordoned() {
        var drained = new ConfigResource(ConfigResource.Type.BROKER, "0");
        request(1, 0, 1, 2);
        cluster.apply(
                new ChangeConfigs(List.of(new ConfigChange(drained, Map.of("cordoned.log.dirs", "*"), List.of()))));
        finish(0);
        cluster.apply(new ChangeConfigs(List.of(new ConfigChange(drained, Map.of(), List.of("cordoned.log.dirs")))));
        cluster.run(2);

        assertProgress(State.CANCELLED, 3, 1);
        assertThat(cluster.partitions()).map(PartitionImage::replicas).containsExactly(TO, FROM, FROM);
    }

    @Test
    void endsWhenTheTopicIsDeleted() {
        request(1, 0, 1, 2);
        cluster.hasLoadReports = false;
        cluster.apply(new DeleteTopic(cluster.image.topic("t").orElseThrow().id()));
        cluster.run(3);
        assertProgress(State.ENDED, 3, 3);
    }

    @Test
    void refusesInvalidPlans() {
        var tooMany = Collections.nCopies(MovePlan.MAX_STEPS + 1, new Step("t", 0, FROM, TO, 0));
        assertThat(List.of(
                        new MovePlan(9, 1, 1, List.of()),
                        new MovePlan(0, 0, 1, List.of()),
                        new MovePlan(0, 1, 0, List.of()),
                        new MovePlan(0, 1, 1, tooMany)))
                .map(plan -> cluster.apply(new RequestMoves(plan, false)))
                .hasOnlyElementsOfType(CommandResult.Refused.class);
    }
}
