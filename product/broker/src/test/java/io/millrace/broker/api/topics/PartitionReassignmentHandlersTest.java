package io.millrace.broker.api.topics;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.TestCluster;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ChangeState;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.command.ExplicitReplicationFactor;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData.ListPartitionReassignmentsTopics;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingPartitionReassignment;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests of AlterPartitionReassignments and ListPartitionReassignments, in a cluster of four brokers that do not run.
 */
class PartitionReassignmentHandlersTest {
    private TestCluster cluster;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = TestCluster.start(directory);
        for (int id = 1; id < 4; id++) {
            cluster.register(id, false, TestCluster.LISTENER);
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private AlterPartitionReassignmentsResponseData reassign(int index, @Nullable List<Integer> replicas)
            throws Exception {
        ReassignableTopic topic = new ReassignableTopic()
                .setName("t")
                .setPartitions(List.of(
                        new ReassignablePartition().setPartitionIndex(index).setReplicas(replicas)));
        return TestCluster.send(
                new AlterPartitionReassignmentsHandler(cluster.metadata),
                1,
                new AlterPartitionReassignmentsRequestData().setTopics(List.of(topic)),
                AlterPartitionReassignmentsResponseData.class);
    }

    private ListPartitionReassignmentsResponseData ongoing(@Nullable List<ListPartitionReassignmentsTopics> topics)
            throws Exception {
        return TestCluster.send(
                new ListPartitionReassignmentsHandler(cluster.metadata),
                0,
                new ListPartitionReassignmentsRequestData().setTopics(topics),
                ListPartitionReassignmentsResponseData.class);
    }

    private static short onlyError(AlterPartitionReassignmentsResponseData response) {
        return response.responses().getFirst().partitions().getFirst().errorCode();
    }

    @Test
    void startsListsAndCancelsReassignment() throws Exception {
        cluster.create("t", List.of(List.of(0, 1), List.of(0, 1)), Map.of());
        assertThat(onlyError(reassign(0, List.of(2, 3)))).isZero();
        OngoingPartitionReassignment expected = new OngoingPartitionReassignment()
                .setPartitionIndex(0)
                .setReplicas(List.of(2, 3, 0, 1))
                .setAddingReplicas(List.of(2, 3))
                .setRemovingReplicas(List.of(0, 1));
        assertThat(ongoing(null).topics())
                .singleElement()
                .satisfies(topic -> assertThat(topic.partitions()).containsExactly(expected));
        ListPartitionReassignmentsTopics other =
                new ListPartitionReassignmentsTopics().setName("t").setPartitionIndexes(List.of(1, 7));
        assertThat(ongoing(List.of(other)).topics()).isEmpty();
        assertThat(onlyError(reassign(0, null))).isZero();
        assertThat(ongoing(null).topics()).isEmpty();
        assertThat(onlyError(reassign(0, null))).isEqualTo(Errors.NO_REASSIGNMENT_IN_PROGRESS.code());
        assertThat(onlyError(reassign(5, null))).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
    }

    /** KIP-1066. */
    @Test
    void cordonedBrokerKeepsReplicasButGetsNoNewOnes() throws Exception {
        cluster.create("t", List.of(List.of(0, 1)), Map.of());
        cordon(1);
        cordon(2);

        assertThat(onlyError(reassign(0, List.of(0, 2)))).isEqualTo(Errors.INVALID_REPLICA_ASSIGNMENT.code());
        assertThat(onlyError(reassign(0, List.of(3, 1)))).isZero();
    }

    @Test
    void keepsExplicitReplicationFactorWhenReplicaLeavesCordonedBroker() throws Exception {
        cluster.create("t", List.of(List.of(0, 1, 2)), Map.of());
        cluster.metadata
                .submit(new ChangeState(ExplicitReplicationFactor.mark("t")))
                .get();
        cordon(2);

        assertThat(onlyError(reassign(0, List.of(0, 1)))).isZero();
        assertThat(ExplicitReplicationFactor.targetFactor(cluster.metadata.image(), "t", 1))
                .isEqualTo(3);
        assertThat(onlyError(reassign(0, List.of(0)))).isZero();
        assertThat(ExplicitReplicationFactor.targetFactor(cluster.metadata.image(), "t", 1))
                .as("the user has reduced it")
                .isZero();
    }

    private void cordon(int broker) {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(broker));
        cluster.apply(
                new ChangeConfigs(List.of(new ConfigChange(resource, Map.of("cordoned.log.dirs", "*"), List.of()))));
    }
}
