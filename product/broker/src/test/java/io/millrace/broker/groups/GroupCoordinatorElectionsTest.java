package io.millrace.broker.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.broker.api.BrokerFixture;
import io.millrace.broker.api.TestCluster;
import io.millrace.coordinator.CoordinatorThreads;
import io.millrace.coordinator.group.GroupConfig;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.group.GroupCoordinator.GroupClient;
import io.millrace.coordinator.group.consumer.ConsumerGroupConfig;
import io.millrace.coordinator.group.consumer.GroupContextSource;
import io.millrace.coordinator.group.shard.GroupCoordinatorService;
import io.millrace.coordinator.share.ShareStateResult;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.MetadataCommand.CreatePartitions;
import io.millrace.metadata.MetadataCommand.DeleteTopic;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group coordinator that follows the metadata of a cluster with two brokers. */
class GroupCoordinatorElectionsTest {
    private static final GroupClient CLIENT = new GroupClient((short) 1, "test-client", "/127.0.0.1", _ -> true, false);
    private static final int PARTITIONS_MAX = 5;

    private BrokerFixture broker;
    private CoordinatorThreads threads;
    private GroupCoordinator groups;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        broker = new BrokerFixture(directory);
        broker.cluster.register(1, false, TestCluster.LISTENER);
        threads = new CoordinatorThreads(1);
        groups = GroupCoordinatorService.create(
                GroupConfig.DEFAULTS,
                threads.environment(new InternalTopicLog(Topic.GROUP_METADATA_TOPIC_NAME, broker.replicas, 1 << 16)),
                () -> UUID.randomUUID().toString(),
                new GroupContextSource(broker.cluster.metadata::image, () -> ConsumerGroupConfig.DEFAULTS),
                _ -> CompletableFuture.completedFuture(ShareStateResult.DONE));
        broker.cluster.metadata.subscribe(new GroupCoordinatorElections(0, groups));
    }

    @AfterEach
    void stop() {
        groups.close();
        threads.close();
        broker.close();
    }

    private List<Integer> coordinatedPartitions() {
        return IntStream.range(0, PARTITIONS_MAX).filter(groups::leads).boxed().toList();
    }

    @Test
    void coordinatesThePartitionsThatThisBrokerLeads() {
        broker.cluster.create(
                Topic.GROUP_METADATA_TOPIC_NAME, List.of(List.of(0, 1), List.of(1, 0), List.of(1, 0)), Map.of());
        assertThat(coordinatedPartitions()).containsExactly(0);

        broker.cluster.changeState(1, BrokerState.FENCED);
        assertThat(coordinatedPartitions()).containsExactly(0, 1, 2);

        broker.cluster.changeState(1, BrokerState.UNFENCED);
        assertThat(coordinatedPartitions()).as("no election takes place").containsExactly(0, 1, 2);

        broker.cluster.changeState(0, BrokerState.CONTROLLED_SHUTDOWN);
        assertThat(coordinatedPartitions()).isEmpty();
    }

    @Test
    void followsRecreatedTopicWithFewerPartitions() {
        Uuid id = broker.create(Topic.GROUP_METADATA_TOPIC_NAME, 2);
        broker.cluster.apply(new DeleteTopic(id));
        assertThat(coordinatedPartitions()).isEmpty();

        broker.create(Topic.GROUP_METADATA_TOPIC_NAME, 1);
        assertThat(coordinatedPartitions()).containsExactly(0);
        for (String group : List.of("a", "b", "c", "d")) {
            assertThat(groups.partitionFor(group)).isZero();
        }
    }

    @Test
    void removesCommittedOffsetsOfDeletedTopics() throws Exception {
        broker.create(Topic.GROUP_METADATA_TOPIC_NAME, 1);
        Uuid id = broker.create("t", 1);
        await().until(() -> commitOffset(5) == Errors.NONE);
        assertThat(committedOffset()).isEqualTo(5);

        broker.cluster.apply(new DeleteTopic(id));
        await().until(() -> committedOffset() == -1);
    }

    private Errors commitOffset(long offset) throws Exception {
        OffsetCommitRequestTopic topic = new OffsetCommitRequestTopic()
                .setName("t")
                .setPartitions(List.of(
                        new OffsetCommitRequestPartition().setPartitionIndex(0).setCommittedOffset(offset)));
        OffsetCommitRequestData request =
                new OffsetCommitRequestData().setGroupId("g").setTopics(List.of(topic));
        return Errors.forCode(groups.commitOffsets(CLIENT, request)
                .get(60, TimeUnit.SECONDS)
                .topics()
                .getFirst()
                .partitions()
                .getFirst()
                .errorCode());
    }

    private long committedOffset() throws Exception {
        OffsetFetchRequestGroup request = new OffsetFetchRequestGroup()
                .setGroupId("g")
                .setTopics(List.of(new OffsetFetchRequestTopics().setName("t").setPartitionIndexes(List.of(0))));
        return groups.fetchOffsets(CLIENT, request, false)
                .get(60, TimeUnit.SECONDS)
                .topics()
                .getFirst()
                .partitions()
                .getFirst()
                .committedOffset();
    }

    @Test
    void assignsNewPartitionsToConsumerGroups() {
        broker.create(Topic.GROUP_METADATA_TOPIC_NAME, 1);
        Uuid id = broker.create("t", 1);
        AtomicInteger memberEpoch = new AtomicInteger();
        await().untilAsserted(() -> assertThat(assignedPartitions(memberEpoch)).containsExactly(0));

        broker.cluster.apply(new CreatePartitions(id, 1, List.of(List.of(0)), false));
        await().untilAsserted(() -> assertThat(assignedPartitions(memberEpoch)).containsExactly(0, 1));
    }

    /** Sends a heartbeat, which joins the group at epoch 0, and returns the assignment if it is a new one. */
    private List<Integer> assignedPartitions(AtomicInteger memberEpoch) throws Exception {
        ConsumerGroupHeartbeatRequestData request = new ConsumerGroupHeartbeatRequestData()
                .setGroupId("g")
                .setMemberId("member")
                .setMemberEpoch(memberEpoch.get());
        if (memberEpoch.get() == 0) {
            request.setRebalanceTimeoutMs(60_000)
                    .setSubscribedTopicNames(List.of("t"))
                    .setTopicPartitions(List.of());
        }
        ConsumerGroupHeartbeatResponseData response =
                groups.consumerGroupHeartbeat(CLIENT, request).get(60, TimeUnit.SECONDS);
        if (response.errorCode() == Errors.NONE.code()) {
            memberEpoch.set(response.memberEpoch());
        }
        return response.assignment() == null
                ? List.of()
                : response.assignment().topicPartitions().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .sorted()
                        .toList();
    }
}
