package io.millrace.broker.api.topics;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.TestCluster;
import io.millrace.metadata.ClusterImage;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsAssignment;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CreatePartitionsHandlerTest {
    private TestCluster cluster;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = TestCluster.start(directory);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void addsPartitionsInAllVersions() throws Exception {
        cluster.create("a", 1);
        for (int version = 0; version <= 3; version++) {
            assertThat(send(version, topic("a", version + 2)).errorCode()).isZero();
            assertThat(partitions("a")).isEqualTo(version + 2);
        }
    }

    @Test
    void validateOnlyChangesNothing() throws Exception {
        cluster.create("a", 1);
        ClusterImage before = cluster.metadata.image();
        CreatePartitionsRequestData request = request(topic("a", 3)).setValidateOnly(true);
        assertThat(send(3, request).results())
                .extracting(CreatePartitionsTopicResult::errorCode)
                .containsExactly((short) 0);
        assertThat(cluster.metadata.image()).isSameAs(before);
    }

    @Test
    void rejectsCountThatIsNotAnIncrease() throws Exception {
        cluster.create("a", 2);
        assertThat(send(3, topic("a", 2)).errorCode()).isEqualTo(Errors.INVALID_PARTITIONS.code());
        assertThat(send(3, topic("a", 1)).errorCode()).isEqualTo(Errors.INVALID_PARTITIONS.code());
        assertThat(send(3, topic("a", -1)).errorCode()).isEqualTo(Errors.INVALID_PARTITIONS.code());
    }

    @Test
    void rejectsInvalidAssignments() throws Exception {
        cluster.create("a", 2);
        assertThat(send(3, topic("a", 4, List.of(0))).errorCode()).isEqualTo(Errors.INVALID_REPLICA_ASSIGNMENT.code());
        assertThat(send(3, topic("a", 3, List.of(9))).errorCode()).isEqualTo(Errors.INVALID_REPLICA_ASSIGNMENT.code());
        assertThat(send(3, topic("a", 3, List.of())).errorCode()).isEqualTo(Errors.INVALID_REPLICA_ASSIGNMENT.code());
        assertThat(send(3, topic("a", 3, List.of(0, 0))).errorCode())
                .isEqualTo(Errors.INVALID_REPLICA_ASSIGNMENT.code());
        assertThat(send(3, topic("a", 3, List.of(0))).errorCode()).isZero();
    }

    @Test
    void rejectsUnknownTopicsDuplicatesAndTooManyPartitions() throws Exception {
        cluster.create("a", 1);
        assertThat(send(3, topic("nope", 2)).errorCode()).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        assertThat(send(3, topic("a", 20_000)).errorCode()).isEqualTo(Errors.POLICY_VIOLATION.code());
        CreatePartitionsRequestData duplicates = new CreatePartitionsRequestData();
        duplicates.topics().add(topic("a", 3));
        duplicates.topics().add(topic("a", 4));
        assertThat(send(3, duplicates).results())
                .extracting(CreatePartitionsTopicResult::errorCode)
                .containsExactly(Errors.INVALID_REQUEST.code());
        assertThat(partitions("a")).isEqualTo(1);
    }

    private int partitions(String topic) {
        return cluster.metadata.image().topic(topic).orElseThrow().partitions().size();
    }

    private static CreatePartitionsTopic topic(String name, int count) {
        return new CreatePartitionsTopic().setName(name).setCount(count).setAssignments(null);
    }

    /** A request for one new partition on these brokers. */
    private static CreatePartitionsTopic topic(String name, int count, List<Integer> brokers) {
        return topic(name, count).setAssignments(List.of(new CreatePartitionsAssignment().setBrokerIds(brokers)));
    }

    private static CreatePartitionsRequestData request(CreatePartitionsTopic topic) {
        CreatePartitionsRequestData request = new CreatePartitionsRequestData().setTimeoutMs(60_000);
        request.topics().mustAdd(topic);
        return request;
    }

    private CreatePartitionsTopicResult send(int version, CreatePartitionsTopic topic) throws Exception {
        return send(version, request(topic)).results().getFirst();
    }

    private CreatePartitionsResponseData send(int version, CreatePartitionsRequestData request) throws Exception {
        CreatePartitionsHandler handler = new CreatePartitionsHandler(cluster.metadata, TestCluster.DEFAULTS);
        return TestCluster.send(handler, version, request, CreatePartitionsResponseData.class);
    }
}
