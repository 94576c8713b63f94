package io.millrace.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.AlterReassignments;
import io.millrace.metadata.MetadataCommand.ChangeBrokerState;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ChangeState;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.MoveReplicas;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataCommand.ReplicaTarget;
import io.millrace.metadata.RandomCommands;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.metadata.command.ExplicitReplicationFactor;
import io.millrace.metadata.controller.MissingReplicaPlacement.Factors;
import io.millrace.metadata.state.ClusterState;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;

/** Reassignments that add missing replicas and replace lost ones, while automatic repair and balancing are off. */
class MoveSchedulerTest {
    private static final Uuid TOPIC = new Uuid(2, 2);

    private ClusterImage image = ClusterImage.EMPTY;

    /** Four brokers, the first and the last of them in the same rack. */
    MoveSchedulerTest() {
        apply(new CreateCluster(new Uuid(1, 1), FeatureLevel.LATEST));
        for (int id = 0; id < 4; id++) {
            apply(new RegisterBroker(RandomCommands.broker(id, id == 3 ? "a" : "abc".substring(id, id + 1), false)));
        }
    }

    private void apply(MetadataCommand command) {
        image = CommandProcessor.apply(image, command).image();
    }

    private void changeState(int id, BrokerState state) {
        BrokerRegistration broker = Objects.requireNonNull(image.brokers().get(id));
        apply(new ChangeBrokerState(id, broker.epoch(), state));
    }

    private List<List<Integer>> targetsAt(MoveScheduler scheduler, long nanos) {
        return scheduler.next(image, Optional.empty(), nanos).stream()
                .flatMap(command -> command instanceof MoveReplicas move ? move.moves().stream() : Stream.empty())
                .map(move -> move.replicas())
                .toList();
    }

    private void createTopic(List<List<Integer>> assignment) {
        apply(new CreateTopic("t", TOPIC, assignment, Map.of()));
    }

    @Test
    void replacesLostReplicasInAnotherRackOnTheLeastLoadedBroker() {
        createTopic(List.of(List.of(0, 1), List.of(1, 2), List.of(3, 1)));
        assertThat(LostReplicaPlacement.plan(image, Set.of(1), 100))
                .contains(new AlterReassignments(
                        List.of(
                                new ReplicaTarget("t", 0, List.of(0, 2)),
                                new ReplicaTarget("t", 1, List.of(0, 2)),
                                new ReplicaTarget("t", 2, List.of(3, 2))),
                        false));
        assertThat(LostReplicaPlacement.plan(image, Set.of(1), 1).orElseThrow().targets())
                .hasSize(1);
        assertThat(LostReplicaPlacement.plan(image, Set.of(), 100)).isEmpty();
    }

    @Test
    void keepsALostReplicaIfNoBrokerCanReplaceIt() {
        createTopic(List.of(List.of(0, 1, 2, 3)));
        assertThat(LostReplicaPlacement.plan(image, Set.of(1), 100)).isEmpty();
    }

    @Test
    void changesAReassignmentOnlyIfItsTargetIsLost() {
        createTopic(List.of(List.of(0, 1)));
        apply(new AlterReassignments(List.of(new ReplicaTarget("t", 0, List.of(0, 2))), false));
        assertThat(LostReplicaPlacement.plan(image, Set.of(1), 100)).isEmpty();
        assertThat(LostReplicaPlacement.plan(image, Set.of(2), 100))
                .contains(new AlterReassignments(List.of(new ReplicaTarget("t", 0, List.of(0, 1))), false));
    }

    @Test
    void replacesReplicasDespiteReassignmentsThatCannotComplete() {
        long second = 1_000_000_000;
        createTopic(List.of(List.of(0, 1)));
        apply(new CreateTopic("alone", new Uuid(3, 3), Collections.nCopies(60, List.of(1)), Map.of()));
        changeState(1, BrokerState.FENCED);
        MoveScheduler scheduler =
                new MoveScheduler(new MoveScheduler.Settings(false, new Factors(3, 3), 0, _ -> AutomationSettings.OFF));
        assertThat(targetsAt(scheduler, second)).containsExactly(List.of(0, 2));

        List<ReplicaTarget> withoutSource = IntStream.range(0, 60)
                .mapToObj(index -> new ReplicaTarget("alone", index, List.of(2)))
                .toList();
        apply(new AlterReassignments(withoutSource, false));
        assertThat(targetsAt(scheduler, 2 * second))
                .as("60 reassignments without a replica to copy from")
                .containsExactly(List.of(0, 2));
    }

    @Test
    void addsMissingReplicasAndMakesNewBrokersPreferredLeaders() {
        createTopic(List.of(List.of(0), List.of(0), List.of(0), List.of(0)));
        apply(new CreateTopic("__consumer_offsets", new Uuid(3, 3), List.of(List.of(0)), Map.of()));
        ClusterState explicit = ClusterState.EMPTY.with(ExplicitReplicationFactor.mark("explicit"));
        apply(new CreateTopic("explicit", new Uuid(4, 4), List.of(List.of(0)), Map.of(), explicit));

        List<ReplicaTarget> targets = MissingReplicaPlacement.plan(image, new Factors(2, 3), 100)
                .orElseThrow()
                .targets();

        assertThat(targets.getFirst().topic()).isEqualTo("__consumer_offsets");
        assertThat(targets.getFirst().replicas()).hasSize(3);
        assertThat(targets).hasSize(5).noneMatch(target -> target.topic().equals("explicit"));
        assertThat(targets.subList(1, 5))
                .allSatisfy(target -> assertThat(target.replicas())
                        .hasSize(2)
                        .contains(0)
                        .as("a broker in another rack")
                        .doesNotContain(3));
        assertThat(targets.stream()
                        .map(target -> Objects.requireNonNull(target.replicas()).getFirst()))
                .contains(1, 2);
        assertThat(MissingReplicaPlacement.plan(image, new Factors(1, 1), 100)).isEmpty();
    }

    @Test
    void keepsAReplicationFactorThatAUserHasReduced() {
        createTopic(List.of(List.of(0, 1, 2)));
        assertThat(MissingReplicaPlacement.plan(image, new Factors(4, 4), 100)).isPresent();
        apply(new AlterReassignments(List.of(new ReplicaTarget("t", 0, List.of(0, 1))), true));
        assertThat(MissingReplicaPlacement.plan(image, new Factors(4, 4), 100)).isEmpty();
    }

    /** Broker 2 was drained while the cluster had only three brokers; broker 3 was added later. */
    @Test
    void restoresReplicasThatWereRemovedWithADrainedBroker() {
        ClusterState explicit = ClusterState.EMPTY.with(ExplicitReplicationFactor.mark("explicit"));
        apply(new CreateTopic("explicit", new Uuid(4, 4), List.of(List.of(0, 1, 2)), Map.of(), explicit));
        createTopic(List.of(List.of(0, 1, 2)));
        apply(new ChangeConfigs(List.of(new ConfigChange(
                new ConfigResource(ConfigResource.Type.BROKER, "2"), Map.of("cordoned.log.dirs", "*"), List.of()))));
        List<ReplicaTarget> fewer =
                List.of(new ReplicaTarget("t", 0, List.of(0, 1)), new ReplicaTarget("explicit", 0, List.of(0, 1)));
        List<ChangeState> after = ExplicitReplicationFactor.preserve(image, fewer, broker -> broker.id() != 2);
        apply(new AlterReassignments(fewer, true));
        after.forEach(this::apply);

        assertThat(MissingReplicaPlacement.plan(image, new Factors(3, 3), 100)
                        .orElseThrow()
                        .targets())
                .extracting(ReplicaTarget::topic)
                .containsExactly("explicit", "t");
        assertThat(MissingReplicaPlacement.plan(image, new Factors(3, 3), 100)
                        .orElseThrow()
                        .targets())
                .allSatisfy(target -> assertThat(target.replicas()).containsExactlyInAnyOrder(0, 1, 3));
    }

    @Test
    void restoresAReplicaWhoseReassignmentWasCancelled() {
        createTopic(List.of(List.of(0, 1)));
        apply(new AlterReassignments(List.of(new ReplicaTarget("t", 0, List.of(0, 1, 2))), true));
        List<ReplicaTarget> cancelled = List.of(new ReplicaTarget("t", 0, null));
        List<ChangeState> after = ExplicitReplicationFactor.preserve(image, cancelled, broker -> broker.id() != 2);
        assertThat(ExplicitReplicationFactor.preserve(image, cancelled, broker -> true))
                .isEmpty();
        apply(new AlterReassignments(cancelled, true));
        after.forEach(this::apply);

        assertThat(MissingReplicaPlacement.plan(image, new Factors(3, 3), 100)).isPresent();
    }

    @Test
    void replacesABrokerThatIsAwayForLongIfConfigured() {
        createTopic(List.of(List.of(0, 1)));
        long second = 1_000_000_000;
        MoveScheduler never = new MoveScheduler(
                new MoveScheduler.Settings(false, new Factors(3, 3), -1, _ -> AutomationSettings.OFF));
        MoveScheduler scheduler = new MoveScheduler(
                new MoveScheduler.Settings(false, new Factors(3, 3), 10 * second, _ -> AutomationSettings.OFF));
        changeState(1, BrokerState.FENCED);
        assertThat(scheduler.next(image, Optional.empty(), 50 * second)).isEmpty();
        assertThat(scheduler.next(image, Optional.empty(), 59 * second)).isEmpty();
        assertThat(targetsAt(scheduler, 60 * second)).containsExactly(List.of(0, 2));
        assertThat(never.next(image, Optional.empty(), 50 * second)).isEmpty();
        assertThat(never.next(image, Optional.empty(), 1L << 60)).isEmpty();

        changeState(1, BrokerState.UNFENCED);
        assertThat(scheduler.next(image, Optional.empty(), 70 * second))
                .as("unfenced again")
                .isEmpty();
        changeState(1, BrokerState.FENCED);
        assertThat(scheduler.next(image, Optional.empty(), 79 * second))
                .as("the time starts again")
                .isEmpty();
    }
}
