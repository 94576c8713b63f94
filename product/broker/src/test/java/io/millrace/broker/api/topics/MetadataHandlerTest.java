package io.millrace.broker.api.topics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.millrace.broker.api.TestCluster;
import io.millrace.broker.topics.AutoTopics;
import io.millrace.metadata.MetadataCommand.ChangeStandby;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.StaticConfig;
import io.millrace.metadata.standby.StandbyLink;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MetadataHandlerTest {
    private final Set<String> offline = new HashSet<>();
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
    void emptyTopicListMeansAllTopicsInVersion0Only() throws Exception {
        cluster.create("a", 1);
        assertThat(send(0, request(List.of())).topics()).hasSize(1);
        assertThat(send(1, request(List.of())).topics()).isEmpty();
        assertThat(send(1, request(null)).topics()).hasSize(1);
    }

    @Test
    void returnsClusterBrokersAndController() throws Exception {
        MetadataResponseData response = send(13, request(List.of()));
        assertThat(response.clusterId()).isEqualTo(cluster.clusterId.toString());
        assertThat(response.controllerId()).isZero();
        assertThat(response.brokers().find(0).host()).isEqualTo("localhost");
        assertThat(response.brokers().find(0).port()).isEqualTo(9092);
        assertThat(response.brokers().find(0).rack()).isEqualTo("rack0");
    }

    @Test
    void describesPartitionsOfTopic() throws Exception {
        Uuid id = cluster.create("a", 3);
        MetadataResponseTopic topic = topic(send(12, named("a")), "a");
        assertThat(topic.topicId()).isEqualTo(id);
        assertThat(topic.isInternal()).isFalse();
        assertThat(topic.partitions())
                .extracting(MetadataResponsePartition::partitionIndex)
                .containsExactly(0, 1, 2);
        assertThat(topic.partitions()).allSatisfy(partition -> {
            assertThat(partition.leaderId()).isZero();
            assertThat(partition.leaderEpoch()).isZero();
            assertThat(partition.replicaNodes()).containsExactly(0);
            assertThat(partition.isrNodes()).containsExactly(0);
            assertThat(partition.offlineReplicas()).isEmpty();
        });
    }

    @Test
    void includesAuthorizedOperationsOnlyIfRequested() throws Exception {
        cluster.create("a", 1);
        MetadataRequestData request =
                named("a").setIncludeTopicAuthorizedOperations(true).setIncludeClusterAuthorizedOperations(true);
        MetadataResponseData response = send(8, request);
        assertThat(response.clusterAuthorizedOperations()).isEqualTo(8096);
        assertThat(topic(response, "a").topicAuthorizedOperations()).isEqualTo(3576);
        assertThat(topic(send(8, named("a")), "a").topicAuthorizedOperations()).isEqualTo(Integer.MIN_VALUE);
    }

    @Test
    void createsUnknownTopicInTheBackground() throws Exception {
        MetadataResponseTopic first = topic(send(9, named("new")), "new");
        assertThat(first.errorCode()).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        await().untilAsserted(() ->
                assertThat(topic(send(9, named("new")), "new").partitions()).hasSize(2));
    }

    @Test
    void createsTopicOnlyIfClientAndBrokerAllowIt() throws Exception {
        send(9, named("unwanted").setAllowAutoTopicCreation(false));
        TestCluster.send(handler(false), 9, named("unwanted"), MetadataResponseData.class);
        cluster.create("behind-it", 1);
        assertThat(cluster.metadata.image().topic("unwanted")).isEmpty();
    }

    @Test
    void standbyCreatesTheTopicsOfItsLinkOnlyExplicitly() throws Exception {
        var link = Optional.of(new StandbyLink(
                "primary",
                Map.of(),
                Map.of(),
                List.of(),
                List.of("local"),
                Optional.empty(),
                1,
                false,
                StandbyLink.Phase.FOLLOWING));
        cluster.metadata
                .submit(new ChangeStandby(Optional.empty(), link, List.of()))
                .join();

        assertThat(topic(send(9, named("stray", "local")), "stray").errorCode())
                .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        cluster.create("explicit", 1);
        assertThat(cluster.metadata.image().topics().keySet()).containsExactlyInAnyOrder("local", "explicit");

        cluster.metadata
                .submit(new ChangeStandby(link, Optional.empty(), List.of()))
                .join();
        send(9, named("stray"));
        await().until(() -> cluster.metadata.image().topic("stray").isPresent());
    }

    @Test
    void leavesTheTopicsOfConnectToItsWorkers() throws Exception {
        send(9, named("__millrace_connect_configs"));
        send(9, named("__millrace_connect_reports"));
        cluster.create("behind-them", 1);
        assertThat(cluster.metadata.image().topics().keySet())
                .noneMatch(name -> name.startsWith("__millrace_connect_"));
    }

    @Test
    void rejectsInvalidTopicName() throws Exception {
        assertThat(topic(send(9, named("no spaces")), "no spaces").errorCode())
                .isEqualTo(Errors.INVALID_TOPIC_EXCEPTION.code());
    }

    @Test
    void describesDuplicateTopicOnce() throws Exception {
        cluster.create("a", 1);
        assertThat(send(9, named("a", "a")).topics()).hasSize(1);
    }

    @Test
    void findsTopicsByIdFromVersion12On() throws Exception {
        Uuid id = cluster.create("a", 1);
        Uuid unknown = Uuid.randomUuid();
        MetadataResponseData response = send(12, byId(id, unknown));
        assertThat(topic(response, "a").topicId()).isEqualTo(id);
        assertThat(response.topics()).anySatisfy(topic -> {
            assertThat(topic.topicId()).isEqualTo(unknown);
            assertThat(topic.name()).isNull();
            assertThat(topic.errorCode()).isEqualTo(Errors.UNKNOWN_TOPIC_ID.code());
        });
    }

    @Test
    void rejectsTopicIdsBeforeVersion12() {
        assertThatThrownBy(() -> send(10, byId(Uuid.randomUuid()))).isInstanceOf(InvalidRequestException.class);
        assertThatThrownBy(() -> send(11, byId(Uuid.randomUuid()))).isInstanceOf(InvalidRequestException.class);
    }

    @Test
    void returnsErrorForPartitionWithUnreachableLeader() throws Exception {
        cluster.register(1, false, "OTHER");
        cluster.register(2, false, TestCluster.LISTENER);
        cluster.create("elsewhere", List.of(List.of(1, 2)), Map.of());
        MetadataResponsePartition partition =
                topic(send(6, named("elsewhere")), "elsewhere").partitions().getFirst();
        assertThat(partition.errorCode()).isEqualTo(Errors.LISTENER_NOT_FOUND.code());
        assertThat(partition.leaderId()).isEqualTo(-1);
        assertThat(partition.offlineReplicas()).containsExactly(1);
        assertThat(topic(send(5, named("elsewhere")), "elsewhere")
                        .partitions()
                        .getFirst()
                        .errorCode())
                .isEqualTo(Errors.LEADER_NOT_AVAILABLE.code());
    }

    @Test
    void reportsNoLeaderForPartitionInFailedLogDirectory() throws Exception {
        cluster.create("disks", 2);
        offline.add("disks-1");
        List<MetadataResponsePartition> partitions =
                topic(send(13, named("disks")), "disks").partitions();
        assertThat(partitions.getFirst().errorCode()).isEqualTo(Errors.NONE.code());
        assertThat(partitions.getFirst().leaderId()).isEqualTo(0);
        assertThat(partitions.getFirst().offlineReplicas()).isEmpty();
        assertThat(partitions.getLast().errorCode()).isEqualTo(Errors.LEADER_NOT_AVAILABLE.code());
        assertThat(partitions.getLast().leaderId()).isEqualTo(-1);
        assertThat(partitions.getLast().isrNodes()).isEmpty();
        assertThat(partitions.getLast().offlineReplicas()).containsExactly(0);
    }

    @Test
    void version0OmitsUnreachableReplicas() throws Exception {
        cluster.register(1, false, TestCluster.LISTENER);
        cluster.create("both", List.of(List.of(0, 1)), Map.of());
        cluster.register(1, true, TestCluster.LISTENER);
        MetadataResponsePartition partition =
                topic(send(0, named("both")), "both").partitions().getFirst();
        assertThat(partition.errorCode()).isEqualTo(Errors.REPLICA_NOT_AVAILABLE.code());
        assertThat(partition.replicaNodes()).containsExactly(0);
        assertThat(topic(send(1, named("both")), "both").partitions().getFirst().replicaNodes())
                .containsExactly(0, 1);
    }

    private MetadataResponseData send(int version, MetadataRequestData request) throws Exception {
        return TestCluster.send(handler(true), version, request, MetadataResponseData.class);
    }

    private MetadataHandler handler(boolean autoCreate) {
        AutoTopics autoTopics = new AutoTopics(
                cluster.metadata, TestCluster.DEFAULTS, new EffectiveConfig(0, StaticConfig.parse(Map.of())));
        return new MetadataHandler(
                cluster.metadata, (topic, index) -> offline.contains(topic + "-" + index), autoTopics, _ -> autoCreate);
    }

    private static MetadataResponseTopic topic(MetadataResponseData response, String name) {
        return response.topics().find(name);
    }

    private static MetadataRequestData request(@Nullable List<MetadataRequestTopic> topics) {
        return new MetadataRequestData().setTopics(topics);
    }

    private static MetadataRequestData named(String... names) {
        return request(List.of(names).stream()
                .map(name -> new MetadataRequestTopic().setName(name))
                .toList());
    }

    private static MetadataRequestData byId(Uuid... ids) {
        return request(List.of(ids).stream()
                .map(id -> new MetadataRequestTopic().setName(null).setTopicId(id))
                .toList());
    }
}
