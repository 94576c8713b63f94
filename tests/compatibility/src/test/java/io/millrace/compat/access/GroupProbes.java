package io.millrace.compat.access;

import static io.millrace.compat.access.Probe.TOPICS;

import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/** Requests of group members and about groups. The groups a-g and b-g have offsets of a-1 and b-1. */
final class GroupProbes {
    private static final List<String> GROUPS = List.of("a-g", "a-none", "b-g", "b-none");
    private static final String MEMBER = "nobody";
    private static final short TOPIC_IDS = 10;
    private static final short SEVERAL_GROUPS = 8;
    private static final short SEVERAL_COORDINATORS = 4;

    private GroupProbes() {}

    static List<Probe> all() {
        return List.of(
                Probe.of(ApiKeys.FIND_COORDINATOR, "of groups", (_, version) -> coordinator(version, 0, GROUPS)),
                Probe.of(
                        ApiKeys.FIND_COORDINATOR,
                        "of transactions",
                        (_, version) -> coordinator(version, 1, List.of("a-tx", "b-tx"))),
                Probe.of(
                        ApiKeys.FIND_COORDINATOR,
                        "of another's group",
                        (_, version) -> coordinator(version, 0, List.of("b-g"))),
                Probe.of(ApiKeys.JOIN_GROUP, (_, _) -> join("a-g")),
                Probe.of(ApiKeys.JOIN_GROUP, "of others", (_, _) -> join("b-g")),
                Probe.of(
                        ApiKeys.HEARTBEAT,
                        (_, _) -> new HeartbeatRequestData().setGroupId("a-g").setMemberId(MEMBER)),
                Probe.of(
                        ApiKeys.SYNC_GROUP,
                        (_, _) -> new SyncGroupRequestData().setGroupId("a-g").setMemberId(MEMBER)),
                Probe.of(ApiKeys.LEAVE_GROUP, (_, version) -> leave(version)),
                Probe.of(
                        ApiKeys.DESCRIBE_GROUPS,
                        (_, version) -> new DescribeGroupsRequestData()
                                .setGroups(GROUPS)
                                .setIncludeAuthorizedOperations(version >= 3)),
                Probe.of(ApiKeys.LIST_GROUPS, (_, _) -> new ListGroupsRequestData()),
                Probe.of(
                        ApiKeys.DELETE_GROUPS,
                        (_, _) -> new DeleteGroupsRequestData().setGroupsNames(List.of("a-none", "b-none"))),
                Probe.of(
                        ApiKeys.CONSUMER_GROUP_DESCRIBE,
                        (_, _) -> new ConsumerGroupDescribeRequestData()
                                .setGroupIds(List.of("a-c", "a-none", "b-c"))
                                .setIncludeAuthorizedOperations(true)),
                Probe.of(ApiKeys.CONSUMER_GROUP_HEARTBEAT, (_, _) -> heartbeat("a-c")),
                Probe.of(ApiKeys.CONSUMER_GROUP_HEARTBEAT, "of others", (_, _) -> heartbeat("b-c")),
                Probe.of(
                        ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                        "visible topics",
                        (_, _) -> heartbeat("a-c").setSubscribedTopicNames(List.of("a-1", "a-0"))),
                Probe.of(
                        ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                        "hidden topic",
                        (_, _) -> heartbeat("a-c").setSubscribedTopicNames(List.of("a-1", "b-1"))),
                Probe.of(ApiKeys.OFFSET_COMMIT, GroupProbes::commit),
                Probe.of(ApiKeys.OFFSET_FETCH, (broker, version) -> fetch(broker, version, TOPICS)),
                Probe.of(ApiKeys.OFFSET_FETCH, "all topics", (broker, version) -> fetch(broker, version, null))
                        .since(2),
                Probe.of(
                        ApiKeys.OFFSET_DELETE,
                        (_, _) -> new OffsetDeleteRequestData()
                                .setGroupId("a-g")
                                .setTopics(new OffsetDeleteRequestData.OffsetDeleteRequestTopicCollection(
                                        List.of("a-0", "b-0").stream()
                                                .map(topic -> new OffsetDeleteRequestData.OffsetDeleteRequestTopic()
                                                        .setName(topic)
                                                        .setPartitions(List.of(
                                                                new OffsetDeleteRequestData
                                                                        .OffsetDeleteRequestPartition())))
                                                .iterator()))));
    }

    private static ApiMessage coordinator(short version, int type, List<String> keys) {
        var request = new FindCoordinatorRequestData().setKeyType((byte) (version == 0 ? 0 : type));
        return version >= SEVERAL_COORDINATORS ? request.setCoordinatorKeys(keys) : request.setKey(keys.getFirst());
    }

    private static ApiMessage join(String group) {
        var protocols = new JoinGroupRequestData.JoinGroupRequestProtocolCollection();
        protocols.mustAdd(new JoinGroupRequestData.JoinGroupRequestProtocol().setName("range"));
        return new JoinGroupRequestData()
                .setGroupId(group)
                .setMemberId(MEMBER)
                .setProtocolType("consumer")
                .setSessionTimeoutMs(10_000)
                .setProtocols(protocols);
    }

    private static ApiMessage leave(short version) {
        var request = new LeaveGroupRequestData().setGroupId("a-g");
        return version >= 3
                ? request.setMembers(List.of(new LeaveGroupRequestData.MemberIdentity().setMemberId(MEMBER)))
                : request.setMemberId(MEMBER);
    }

    private static ConsumerGroupHeartbeatRequestData heartbeat(String group) {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(MEMBER)
                .setMemberEpoch(7);
    }

    private static ApiMessage commit(AccessBroker broker, short version) {
        return new OffsetCommitRequestData()
                .setGroupId("a-g")
                .setTopics(TOPICS.stream()
                        .map(topic -> new OffsetCommitRequestData.OffsetCommitRequestTopic()
                                .setName(version >= TOPIC_IDS ? "" : topic)
                                .setTopicId(version >= TOPIC_IDS ? broker.id(topic) : Uuid.ZERO_UUID)
                                .setPartitions(List.of(new OffsetCommitRequestData.OffsetCommitRequestPartition())))
                        .toList());
    }

    private static ApiMessage fetch(AccessBroker broker, short version, @Nullable List<String> topics) {
        if (version < SEVERAL_GROUPS) {
            return new OffsetFetchRequestData()
                    .setGroupId("a-g")
                    .setTopics(
                            topics == null
                                    ? null
                                    : topics.stream()
                                            .map(topic -> new OffsetFetchRequestData.OffsetFetchRequestTopic()
                                                    .setName(topic)
                                                    .setPartitionIndexes(List.of(0)))
                                            .toList());
        }
        return new OffsetFetchRequestData()
                .setGroups(GROUPS.stream()
                        .map(group -> new OffsetFetchRequestData.OffsetFetchRequestGroup()
                                .setGroupId(group)
                                .setTopics(
                                        topics == null
                                                ? null
                                                : topics.stream()
                                                        .map(topic ->
                                                                new OffsetFetchRequestData.OffsetFetchRequestTopics()
                                                                        .setName(version >= TOPIC_IDS ? "" : topic)
                                                                        .setTopicId(
                                                                                version >= TOPIC_IDS
                                                                                        ? broker.id(topic)
                                                                                        : Uuid.ZERO_UUID)
                                                                        .setPartitionIndexes(List.of(0)))
                                                        .toList()))
                        .toList());
    }
}
