package io.millrace.metadata.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerState;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand.AlterPartitions;
import io.millrace.metadata.MetadataCommand.InSyncChange;
import io.millrace.metadata.MetadataCommand.InSyncReplica;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.RandomCommands;
import io.millrace.metadata.SinglePartitionCluster;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class IsrCommandsTest {
    private final SinglePartitionCluster cluster =
            SinglePartitionCluster.withBrokers(3).topic(0, 1, 2);

    private static InSyncChange change(int leaderEpoch, int partitionEpoch, Integer... ids) {
        List<InSyncReplica> replicas =
                Stream.of(ids).map(id -> new InSyncReplica(id, -1)).toList();
        return new InSyncChange(SinglePartitionCluster.TOPIC, 0, leaderEpoch, partitionEpoch, replicas, false);
    }

    @Test
    void leaderRemovesAndAddsInSyncReplicas() {
        assertThat(cluster.applyToPartition(cluster.alterInSync(0, 1))).isEqualTo(Errors.NONE);
        assertThat(cluster.partition()).isEqualTo(new PartitionImage(List.of(0, 1, 2), List.of(0, 1), 0, 0, 1));
        assertThat(cluster.applyToPartition(cluster.alterInSync(0, 1, 2))).isEqualTo(Errors.NONE);
        assertThat(cluster.partition()).isEqualTo(new PartitionImage(List.of(0, 1, 2), List.of(0, 1, 2), 0, 0, 2));
    }

    @Test
    void requestForTheCurrentInSyncReplicasChangesNothing() {
        ClusterImage before = cluster.image();
        assertThat(cluster.applyToPartition(cluster.alterInSync(0, 1, 2))).isEqualTo(Errors.NONE);
        assertThat(cluster.image()).isSameAs(before);
    }

    static Stream<Arguments> invalidChanges() {
        return Stream.of(
                Arguments.of(change(2, 1, 0, 1), Errors.NOT_CONTROLLER),
                Arguments.of(change(1, 2, 0, 1), Errors.NOT_CONTROLLER),
                Arguments.of(change(0, 1, 0, 1), Errors.FENCED_LEADER_EPOCH),
                Arguments.of(change(1, 0, 0, 1), Errors.INVALID_UPDATE_VERSION),
                Arguments.of(change(1, 1, 1, 2), Errors.INVALID_REQUEST),
                Arguments.of(change(1, 1, 0, 0), Errors.INVALID_REQUEST),
                Arguments.of(change(1, 1, 0, 7), Errors.INVALID_REQUEST),
                Arguments.of(change(1, 1), Errors.INVALID_REQUEST),
                Arguments.of(
                        new InSyncChange(
                                SinglePartitionCluster.TOPIC, 0, 1, 1, List.of(new InSyncReplica(0, -1)), true),
                        Errors.INVALID_REQUEST),
                Arguments.of(
                        new InSyncChange(
                                SinglePartitionCluster.TOPIC,
                                0,
                                1,
                                1,
                                List.of(new InSyncReplica(0, -1), new InSyncReplica(1, 999)),
                                false),
                        Errors.INELIGIBLE_REPLICA),
                Arguments.of(new InSyncChange(new Uuid(9, 9), 0, 1, 1, List.of(), false), Errors.UNKNOWN_TOPIC_ID),
                Arguments.of(
                        new InSyncChange(SinglePartitionCluster.TOPIC, 1, 1, 1, List.of(), false),
                        Errors.UNKNOWN_TOPIC_OR_PARTITION));
    }

    @ParameterizedTest
    @MethodSource("invalidChanges")
    void rejectsInvalidChangesWithTheErrorsOfKafka(InSyncChange change, Errors error) {
        cluster.apply(new RegisterBroker(RandomCommands.broker(0, null, false)));
        assertThat(cluster.partition().leaderEpoch()).isEqualTo(1);
        ClusterImage before = cluster.image();
        assertThat(cluster.applyToPartition(cluster.alterByLeader(change))).isEqualTo(error);
        assertThat(cluster.image()).isSameAs(before);
    }

    @Test
    void rejectsChangesByABrokerThatIsNotTheLeader() {
        AlterPartitions byFollower = new AlterPartitions(1, cluster.brokerEpoch(1), List.of(change(0, 0, 0, 1)));
        assertThat(cluster.applyToPartition(byFollower)).isEqualTo(Errors.INVALID_REQUEST);
    }

    @Test
    void rejectsRequestsOfAnEarlierRunOfTheLeader() {
        cluster.assertRefused(
                new AlterPartitions(0, cluster.brokerEpoch(0) - 1, List.of(change(0, 0, 0, 1))),
                Errors.STALE_BROKER_EPOCH);
    }

    @Test
    void rejectsFencedReplicas() {
        cluster.changeState(2, BrokerState.FENCED);
        assertThat(cluster.applyToPartition(cluster.alterInSync(0, 1, 2))).isEqualTo(Errors.INELIGIBLE_REPLICA);
    }
}
