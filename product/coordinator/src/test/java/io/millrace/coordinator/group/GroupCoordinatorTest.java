package io.millrace.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.SimulatedLog.Behaviour;
import io.millrace.coordinator.SimulatedWorld;
import io.millrace.coordinator.group.GroupCoordinator.GroupClient;
import io.millrace.coordinator.group.shard.GroupCoordinatorFactory;
import io.millrace.coordinator.group.share.ShareGroupConfig;
import io.millrace.coordinator.group.streams.StreamsGroupConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocolCollection;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopicCollection;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

/**
 * Tests behaviour that transcripts cannot show well, such as several shards, topic IDs, large requests and expiration.
 */
class GroupCoordinatorTest {
    private static final GroupClient CLIENT = new GroupClient((short) 3, "client", "/127.0.0.1");
    private static final int SHARDS = 4;
    private static final GroupConfig CONFIG = new GroupConfig(
            SHARDS,
            6_000,
            60_000,
            0,
            100,
            100,
            3_600_000,
            600_000,
            () -> 4_000,
            10,
            1_000,
            ShareGroupConfig.DEFAULTS,
            StreamsGroupConfig.DEFAULTS);

    private final SimulatedWorld world = new SimulatedWorld();
    private final GroupCoordinator coordinator = GroupCoordinatorFactory.coordinator(
            CONFIG, world.environment(), () -> UUID.randomUUID().toString());

    private void lead() {
        world.elect(SHARDS, shard -> coordinator.onElection(shard, 1));
    }

    private CompletableFuture<OffsetCommitResponseData> commit(String group, Uuid id, String topic, int partitions) {
        OffsetCommitRequestTopic offsets =
                new OffsetCommitRequestTopic().setName(topic).setTopicId(id);
        IntStream.range(0, partitions)
                .forEach(partition -> offsets.partitions()
                        .add(new OffsetCommitRequestPartition()
                                .setPartitionIndex(partition)
                                .setCommittedOffset(100 + partition)
                                .setCommittedMetadata("m")));
        return coordinator.commitOffsets(
                CLIENT,
                new OffsetCommitRequestData()
                        .setGroupId(group)
                        .setGenerationIdOrMemberEpoch(-1)
                        .setTopics(List.of(offsets)));
    }

    private static short error(OffsetCommitResponseData reply) {
        return reply.topics().getFirst().partitions().getFirst().errorCode();
    }

    private OffsetFetchResponseGroup fetch(String group, Uuid id, String topic) {
        return world.await(coordinator.fetchOffsets(
                CLIENT,
                new OffsetFetchRequestGroup()
                        .setGroupId(group)
                        .setTopics(List.of(new OffsetFetchRequestTopics()
                                .setName(topic)
                                .setTopicId(id)
                                .setPartitionIndexes(List.of(0)))),
                true));
    }

    private JoinGroupResponseData join(String group, byte[] metadata) {
        JoinGroupRequestProtocolCollection protocols = new JoinGroupRequestProtocolCollection();
        protocols.add(new JoinGroupRequestProtocol().setName("range").setMetadata(metadata));
        return world.await(coordinator.joinGroup(
                CLIENT,
                new JoinGroupRequestData()
                        .setGroupId(group)
                        .setSessionTimeoutMs(10_000)
                        .setRebalanceTimeoutMs(10_000)
                        .setProtocolType("consumer")
                        .setProtocols(protocols)));
    }

    private SyncGroupResponseData sync(String group, JoinGroupResponseData joined, byte[] assignment) {
        return world.await(coordinator.syncGroup(
                CLIENT,
                new SyncGroupRequestData()
                        .setGroupId(group)
                        .setMemberId(joined.memberId())
                        .setGenerationId(joined.generationId())
                        .setAssignments(List.of(new SyncGroupRequestAssignment()
                                .setMemberId(joined.memberId())
                                .setAssignment(assignment)))));
    }

    private static byte[] subscription(String... topics) {
        return Utils.toArray(ConsumerProtocol.serializeSubscription(new Subscription(List.of(topics))));
    }

    @Test
    void storesGroupsInTheSamePartitionsAsKafka() {
        for (String group : List.of("", "a", "some-group", "polygenelubricants", "ä")) {
            assertThat(coordinator.partitionFor(group)).isEqualTo(Utils.abs(group.hashCode()) % SHARDS);
        }
    }

    @Test
    void listsGroupsOfAllShardsThatThisBrokerLeads() {
        lead();
        List<String> groups = IntStream.range(0, 20).mapToObj(i -> "group-" + i).toList();
        groups.forEach(group -> world.await(commit(group, Uuid.ZERO_UUID, "t", 1)));
        coordinator.onResignation(0);

        List<String> listed = world.await(coordinator.listGroups(CLIENT, new ListGroupsRequestData())).groups().stream()
                .map(group -> group.groupId())
                .toList();

        assertThat(listed)
                .containsExactlyInAnyOrderElementsOf(groups.stream()
                        .filter(group -> coordinator.partitionFor(group) != 0)
                        .toList());
    }

    @Test
    void failsToListGroupsWhileAShardIsLoading() {
        lead();
        coordinator.onElection(2, 3);
        CompletableFuture<Short> error =
                coordinator.listGroups(CLIENT, new ListGroupsRequestData()).thenApply(reply -> reply.errorCode());

        assertThat(world.await(error)).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS.code());
    }

    @Test
    void describesGroupsInTheOrderOfTheRequest() {
        lead();
        List<String> groups = List.of("d", "a", "c", "b", "unknown");
        groups.subList(0, 4).forEach(group -> world.await(commit(group, Uuid.ZERO_UUID, "t", 1)));

        List<DescribedGroup> described = world.await(coordinator.describeGroups(CLIENT, groups));

        assertThat(described).extracting(DescribedGroup::groupId).isEqualTo(groups);
        assertThat(described)
                .extracting(DescribedGroup::groupState)
                .containsExactly("Empty", "Empty", "Empty", "Empty", "Dead");
    }

    @Test
    void acceptsHeartbeatsWhileTheShardIsLoading() {
        IntStream.range(0, SHARDS).forEach(shard -> coordinator.onElection(shard, 1));

        short error = world.await(coordinator
                .heartbeat(CLIENT, new HeartbeatRequestData().setGroupId("g").setMemberId("m"))
                .thenApply(reply -> reply.errorCode()));

        assertThat(error).isEqualTo(Errors.NONE.code());
    }

    @Test
    void ignoresOffsetsOfAnotherTopicWithTheSameName() {
        lead();
        Uuid id = Uuid.randomUuid();
        OffsetCommitResponseData committed = world.await(commit("g", id, "t", 1));

        assertThat(committed.topics().getFirst().topicId()).isEqualTo(id);
        assertThat(offset(fetch("g", id, "t"))).isEqualTo(100);
        assertThat(fetch("g", id, "t").topics().getFirst().topicId()).isEqualTo(id);
        assertThat(offset(fetch("g", Uuid.ZERO_UUID, "t"))).isEqualTo(100);
        assertThat(offset(fetch("g", Uuid.randomUuid(), "t"))).isEqualTo(-1);
    }

    private static long offset(OffsetFetchResponseGroup reply) {
        return reply.topics().getFirst().partitions().getFirst().committedOffset();
    }

    @Test
    void rejectsAllOffsetsOfACommitLargerThanABatch() {
        lead();

        assertThat(error(world.await(commit("g", Uuid.ZERO_UUID, "t", 200))))
                .isEqualTo(Errors.UNKNOWN_SERVER_ERROR.code());
        assertThat(offset(fetch("g", Uuid.ZERO_UUID, "t"))).isEqualTo(-1);
    }

    @Test
    void deletesGroupWithMoreOffsetsThanFitInABatch() {
        lead();
        for (int i = 0; i < 20; i++) {
            world.await(commit("g", Uuid.ZERO_UUID, "topic-" + i, 20));
        }

        short error = world.await(coordinator.deleteGroups(CLIENT, List.of("g")))
                .getFirst()
                .errorCode();

        assertThat(error).isEqualTo(Errors.NONE.code());
        assertThat(world.await(coordinator.fetchOffsets(
                                CLIENT,
                                new OffsetFetchRequestGroup().setGroupId("g").setTopics(null),
                                false))
                        .topics())
                .isEmpty();
    }

    @Test
    void rejectsAnAssignmentLargerThanABatchAndRebalances() {
        lead();
        JoinGroupResponseData joined = join("g", new byte[10]);

        SyncGroupResponseData tooLarge = sync("g", joined, new byte[5_000]);
        SyncGroupResponseData small = sync("g", joined, new byte[10]);

        assertThat(tooLarge.errorCode()).isEqualTo(Errors.UNKNOWN_SERVER_ERROR.code());
        assertThat(small.errorCode()).isEqualTo(Errors.REBALANCE_IN_PROGRESS.code());
    }

    @Test
    void rejectsMembersWithMetadataLargerThanABatch() {
        lead();

        assertThat(join("g", new byte[5_000]).errorCode()).isEqualTo(Errors.UNKNOWN_SERVER_ERROR.code());
        assertThat(world.await(coordinator.describeGroups(CLIENT, List.of("g")))
                        .getFirst()
                        .groupState())
                .isEqualTo("Dead");
    }

    @Test
    void rejectsDeletionOfOffsetsOfSubscribedTopics() {
        lead();
        world.await(commit("g", Uuid.ZERO_UUID, "subscribed", 1));
        world.await(commit("g", Uuid.ZERO_UUID, "other", 1));
        sync("g", join("g", subscription("subscribed")), new byte[0]);

        OffsetDeleteRequestTopicCollection topics = new OffsetDeleteRequestTopicCollection();
        List.of("subscribed", "other")
                .forEach(topic -> topics.add(new OffsetDeleteRequestTopic()
                        .setName(topic)
                        .setPartitions(List.of(new OffsetDeleteRequestPartition().setPartitionIndex(0)))));
        List<Short> errors = new ArrayList<>();
        world.await(coordinator.deleteOffsets(
                        CLIENT, new OffsetDeleteRequestData().setGroupId("g").setTopics(topics)))
                .topics()
                .forEach(
                        topic -> errors.add(topic.partitions().iterator().next().errorCode()));

        assertThat(errors).containsExactly(Errors.GROUP_SUBSCRIBED_TO_TOPIC.code(), Errors.NONE.code());
        assertThat(offset(fetch("g", Uuid.ZERO_UUID, "subscribed"))).isEqualTo(100);
        assertThat(offset(fetch("g", Uuid.ZERO_UUID, "other"))).isEqualTo(-1);
    }

    @Test
    void expiresOffsetsOfTopicsThatAStableGroupDoesNotSubscribeTo() {
        lead();
        world.await(commit("g", Uuid.ZERO_UUID, "subscribed", 1));
        world.await(commit("g", Uuid.ZERO_UUID, "other", 1));
        JoinGroupResponseData joined = join("g", subscription("subscribed"));
        sync("g", joined, new byte[0]);
        outlastRetention("g", joined);

        assertThat(offset(fetch("g", Uuid.ZERO_UUID, "subscribed"))).isEqualTo(100);
        assertThat(offset(fetch("g", Uuid.ZERO_UUID, "other"))).isEqualTo(-1);
    }

    @Test
    void keepsOffsetsOfAStableGroupWithUnreadableSubscriptions() {
        lead();
        world.await(commit("g", Uuid.ZERO_UUID, "t", 1));
        JoinGroupResponseData joined = join("g", new byte[] {0, 1, 127, 127, 127, 127});
        sync("g", joined, new byte[0]);
        outlastRetention("g", joined);

        assertThat(offset(fetch("g", Uuid.ZERO_UUID, "t"))).isEqualTo(100);
    }

    /** Sends heartbeats for longer than the retention time of offsets. */
    private void outlastRetention(String group, JoinGroupResponseData joined) {
        HeartbeatRequestData heartbeat = new HeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(joined.memberId())
                .setGenerationId(joined.generationId());
        for (int i = 0; i < 800; i++) {
            world.advance(6_000);
            assertThat(world.await(coordinator.heartbeat(CLIENT, heartbeat)).errorCode())
                    .isEqualTo(Errors.NONE.code());
        }
    }

    @Test
    void acceptsLowerLeaderEpochAfterResignation() {
        IntStream.range(0, SHARDS).forEach(shard -> coordinator.onElection(shard, 7));
        world.settle();
        IntStream.range(0, SHARDS).forEach(coordinator::onResignation);
        lead();

        assertThat(error(world.await(commit("g", Uuid.ZERO_UUID, "t", 1)))).isEqualTo(Errors.NONE.code());
    }

    @Test
    void answersPendingRequestsWhenClosed() {
        lead();
        world.log().behave(Behaviour.HOLD);
        CompletableFuture<OffsetCommitResponseData> pending = commit("g", Uuid.ZERO_UUID, "t", 1);
        world.settle();

        coordinator.close();

        assertThat(error(world.await(pending))).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE.code());
        assertThat(error(world.await(commit("g", Uuid.ZERO_UUID, "t", 1))))
                .isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE.code());
    }
}
