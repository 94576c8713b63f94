package io.millrace.broker.api.topics;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.TestCluster;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.PartitionImage;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitions;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ElectLeadersHandlerTest {
    private static final int PREFERRED = 0;
    private static final int UNCLEAN = 1;
    private static final int UNKNOWN_TYPE = 7;

    private TestCluster cluster;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = TestCluster.start(directory);
        for (int id = 1; id < 4; id++) {
            cluster.register(id, false, TestCluster.LISTENER);
        }
        cluster.create("t", List.of(List.of(0, 1)), Map.of());
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private PartitionImage partition() {
        return cluster.metadata.image().topic("t").orElseThrow().partitions().getFirst();
    }

    private ElectLeadersResponseData elect(int type, @Nullable Integer partition) throws Exception {
        ElectLeadersRequestData request = new ElectLeadersRequestData().setElectionType((byte) type);
        if (partition == null) {
            request.setTopicPartitions(null);
        } else {
            request.topicPartitions().add(new TopicPartitions().setTopic("t").setPartitions(List.of(partition)));
        }
        return TestCluster.send(new ElectLeadersHandler(cluster.metadata), 2, request, ElectLeadersResponseData.class);
    }

    private static short onlyError(ElectLeadersResponseData response) {
        return response.replicaElectionResults()
                .getFirst()
                .partitionResult()
                .getFirst()
                .errorCode();
    }

    @Test
    void rejectsUnnecessaryAndInvalidElections() throws Exception {
        assertThat(onlyError(elect(PREFERRED, 0))).isEqualTo(Errors.ELECTION_NOT_NEEDED.code());
        assertThat(onlyError(elect(PREFERRED, 3))).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        assertThat(elect(UNKNOWN_TYPE, 0).errorCode()).isEqualTo(Errors.INVALID_REQUEST.code());
        assertThat(onlyError(elect(UNKNOWN_TYPE, 0))).isEqualTo(Errors.INVALID_REQUEST.code());
    }

    @Test
    void requestForAllPartitionsOmitsThoseWithoutElection() throws Exception {
        assertThat(elect(PREFERRED, null).replicaElectionResults())
                .allSatisfy(topic -> assertThat(topic.partitionResult()).isEmpty());
    }

    @Test
    void electsReplicaThatIsNotInSyncOnlyInUncleanElection() throws Exception {
        cluster.changeState(0, BrokerState.FENCED);
        assertThat(onlyError(elect(PREFERRED, 0))).isEqualTo(Errors.PREFERRED_LEADER_NOT_AVAILABLE.code());

        cluster.changeState(1, BrokerState.FENCED);
        assertThat(partition().hasLeader()).isFalse();
        assertThat(onlyError(elect(UNCLEAN, 0))).isEqualTo(Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE.code());

        cluster.changeState(0, BrokerState.UNFENCED);
        assertThat(partition().hasLeader()).isFalse();
        assertThat(onlyError(elect(UNCLEAN, 0))).isZero();
        assertThat(partition().leader()).isZero();
    }
}
