package io.millrace.broker.api.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.TestCluster;
import io.millrace.metadata.controller.QuorumState;
import io.millrace.metadata.controller.QuorumState.Member;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DescribeQuorumHandlerTest {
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

    private DescribeQuorumResponseData quorum(String topic) throws Exception {
        DescribeQuorumRequestData request = new DescribeQuorumRequestData()
                .setTopics(List.of(new DescribeQuorumRequestData.TopicData()
                        .setTopicName(topic)
                        .setPartitions(List.of(new DescribeQuorumRequestData.PartitionData().setPartitionIndex(0)))));
        QuorumState state = new QuorumState(
                0,
                7,
                90,
                List.of(new Member(0, Uuid.ZERO_UUID, true, 90, 0), new Member(1, Uuid.ZERO_UUID, false, 88, 5)));
        return TestCluster.send(
                new DescribeQuorumHandler(cluster.metadata, () -> CompletableFuture.completedFuture(state)),
                2,
                request,
                DescribeQuorumResponseData.class);
    }

    @Test
    void describesQuorumAsMetadataPartition() throws Exception {
        DescribeQuorumResponseData.PartitionData partition =
                quorum("__cluster_metadata").topics().getFirst().partitions().getFirst();
        assertThat(partition.leaderId()).isZero();
        assertThat(partition.leaderEpoch()).isEqualTo(7);
        assertThat(partition.highWatermark()).isEqualTo(90);
        assertThat(partition.observers()).singleElement().satisfies(observer -> {
            assertThat(observer.replicaId()).isEqualTo(1);
            assertThat(observer.logEndOffset()).isEqualTo(88);
            assertThat(observer.lastCaughtUpTimestamp()).isEqualTo(-1);
        });
        assertThat(partition.currentVoters())
                .singleElement()
                .satisfies(voter -> assertThat(voter.replicaId()).isZero());
        assertThat(quorum("t").topics().getFirst().partitions().getFirst().errorCode())
                .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
    }
}
