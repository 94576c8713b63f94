package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.MetadataCommand.AlterReassignments;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.DataLoss;
import io.millrace.metadata.MetadataCommand.MoveReplicas;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataLog.Applied;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** Checks the invariants of the cluster metadata after each command. Remembers past leaders, so each history needs its own instance. */
final class ClusterInvariants {
    private final Map<LeaderEpoch, Integer> leaders = new HashMap<>();

    private record LeaderEpoch(Uuid topic, int partition, int epoch) {}

    void check(ClusterImage before, MetadataCommand command, Applied applied) {
        ClusterImage after = applied.image();
        if (applied.result() instanceof CommandResult.Refused) {
            assertThat(after).isSameAs(before);
            return;
        }
        for (TopicImage topic : after.topics().values()) {
            for (int index = 0; index < topic.partitions().size(); index++) {
                check(before, command, after, topic, index);
            }
        }
        assertThat(after.replicas()).as("replica index").isEqualTo(ReplicaIndex.of(after.topics()));
        checkDelta(before, applied);
        after.moves()
                .inProgress()
                .forEach((topic, moves) -> assertThat(moves.keySet())
                        .as("automatic moves end with their reassignments")
                        .allMatch(index -> after.topic(topic)
                                .orElseThrow()
                                .partitions()
                                .get(index)
                                .isReassigning()));
    }

    private void check(ClusterImage before, MetadataCommand command, ClusterImage after, TopicImage topic, int index) {
        PartitionImage partition = topic.partitions().get(index);
        @Nullable PartitionImage previous = partition(before, topic.id(), index);
        try {
            checkReplicas(after, partition);
            checkReassignment(partition);
            checkLeaderExistsIfPossible(after, partition);
            checkSingleLeader(new LeaderEpoch(topic.id(), index, partition.leaderEpoch()), partition.leader());
            if (previous != null) {
                checkEpochs(previous, partition);
                checkCompletedReassignment(previous, partition, command);
                checkCompleteReplicas(ElectionSettings.of(after, topic.name()), previous, partition, command);
            }
        } catch (AssertionError e) {
            throw new AssertionError(topic.name() + "-" + index + ": " + partition + ", previously " + previous, e);
        }
    }

    static @Nullable PartitionImage partition(ClusterImage image, Uuid topic, int index) {
        return image.topic(topic)
                .filter(found -> index < found.partitions().size())
                .map(found -> found.partitions().get(index))
                .orElse(null);
    }

    private static void checkReplicas(ClusterImage image, PartitionImage partition) {
        List<Integer> inSync = partition.inSync();
        List<Integer> eligible = partition.recovery().eligible();
        assertThat(inSync).as("in-sync replicas").doesNotHaveDuplicates();
        assertThat(eligible).as("eligible replicas").doesNotHaveDuplicates();
        assertThat(partition.replicas())
                .as("replicas")
                .isNotEmpty()
                .doesNotHaveDuplicates()
                .containsAll(inSync)
                .containsAll(eligible);
        assertThat(Collections.disjoint(inSync, eligible))
                .as("eligible replicas are not in sync")
                .isTrue();
        if (partition.hasLeader()) {
            assertThat(inSync).as("the leader is in sync").contains(partition.leader());
        }
        assertThat(inSync).as("in-sync replicas are available").allMatch(id -> isAvailable(image, partition, id));
    }

    private static void checkLeaderExistsIfPossible(ClusterImage image, PartitionImage partition) {
        if (!partition.hasLeader()) {
            Stream<Integer> candidates = partition.inSync().isEmpty()
                    ? partition.recovery().eligible().stream()
                    : partition.inSync().stream();
            assertThat(candidates)
                    .as("a partition without leader has no available candidate")
                    .noneMatch(id -> isAvailable(image, partition, id));
        }
    }

    private static boolean isAvailable(ClusterImage image, PartitionImage partition, int id) {
        BrokerRegistration broker = image.brokers().get(id);
        return broker != null && broker.active() && broker.hasOnlineDir(partition.directory(id));
    }

    private static void checkReassignment(PartitionImage partition) {
        List<Integer> adding = partition.reassignment().adding();
        List<Integer> removing = partition.reassignment().removing();
        assertThat(partition.replicas())
                .as("replicas in reassignment")
                .containsAll(adding)
                .containsAll(removing);
        assertThat(adding)
                .as("a cancellation leaves replicas")
                .hasSizeLessThan(partition.replicas().size());
        if (partition.isReassigning()) {
            assertThat(partition.inSync().containsAll(partition.targetReplicas()))
                    .as("a reassignment is complete when all target replicas are in sync")
                    .isFalse();
        }
    }

    private static void checkCompletedReassignment(
            PartitionImage before, PartitionImage after, MetadataCommand command) {
        boolean isCompleted = before.isReassigning() && !after.isReassigning();
        if (isCompleted && !(command instanceof AlterReassignments || command instanceof MoveReplicas)) {
            assertThat(after.inSync())
                    .as("replicas are only removed when all target replicas are in sync")
                    .containsAll(after.replicas());
        }
    }

    private void checkSingleLeader(LeaderEpoch epoch, int leader) {
        assertThat(leaders.putIfAbsent(epoch, leader))
                .as("a leader epoch has a single leader")
                .isIn(null, leader);
    }

    private static void checkEpochs(PartitionImage before, PartitionImage after) {
        assertThat(after.leaderEpoch()).as("leader epoch").isGreaterThanOrEqualTo(before.leaderEpoch());
        if (before.equals(after)) {
            return;
        }
        assertThat(after.partitionEpoch()).as("partition epoch after a change").isGreaterThan(before.partitionEpoch());
        if (before.leader() != after.leader() || !after.replicas().containsAll(before.replicas())) {
            assertThat(after.leaderEpoch())
                    .as("leader epoch after a change of the leader or the removal of a replica")
                    .isGreaterThan(before.leaderEpoch());
        }
    }

    /**
     * Replicas that have all committed records do not become fewer than min.insync.replicas. Exceptions are unclean elections, lost records,
     * and changes of the configuration or the replicas.
     */
    private static void checkCompleteReplicas(
            ElectionSettings settings, PartitionImage before, PartitionImage after, MetadataCommand command) {
        boolean isUnclean = after.recovery().recovering() && after.leaderEpoch() > before.leaderEpoch();
        boolean hasLostRecords = command instanceof RegisterBroker register && register.loss() != DataLoss.NONE;
        boolean isReconfigured = command instanceof ChangeConfigs || command instanceof AlterReassignments;
        boolean hasOtherReplicas = !after.replicas().equals(before.replicas());
        if (!isUnclean && !hasLostRecords && !isReconfigured && !hasOtherReplicas) {
            assertThat(completeReplicas(after))
                    .as("replicas with all committed records")
                    .isGreaterThanOrEqualTo(
                            Math.min(completeReplicas(before), MinInSyncDefault.resolve(settings.minInSync(), after)));
        }
    }

    private static int completeReplicas(PartitionImage partition) {
        return partition.inSync().size() + partition.recovery().eligible().size();
    }

    private static void checkDelta(ClusterImage before, Applied applied) {
        ImageDelta delta = applied.delta();
        ImageDelta changes = ImageDelta.between(before, applied.image());
        assertThat(delta.topics()).as("topics in the delta").containsAll(changes.topics());
        assertThat(delta.configs()).as("resources in the delta").containsAll(changes.configs());
        assertThat(delta.brokers()).as("brokers in the delta").containsAll(changes.brokers());
        delta.partitions().forEach((name, partitions) -> {
            List<PartitionImage> previous = before.topic(name).orElseThrow().partitions();
            List<PartitionImage> current =
                    applied.image().topic(name).orElseThrow().partitions();
            assertThat(current).as("partitions of %s", name).hasSameSizeAs(previous);
            for (int index = 0; index < current.size(); index++) {
                assertThat(current.get(index).equals(previous.get(index)) || partitions.contains(index))
                        .as("the delta contains %s-%d if it has changed", name, index)
                        .isTrue();
            }
        });
    }
}
