package io.millrace.compat.oracle;

import static org.apache.kafka.common.protocol.ApiKeys.CONSUMER_GROUP_DESCRIBE;
import static org.apache.kafka.common.protocol.ApiKeys.CONSUMER_GROUP_HEARTBEAT;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_GROUPS;
import static org.apache.kafka.common.protocol.ApiKeys.HEARTBEAT;
import static org.apache.kafka.common.protocol.ApiKeys.JOIN_GROUP;
import static org.apache.kafka.common.protocol.ApiKeys.SYNC_GROUP;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocolCollection;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.jspecify.annotations.Nullable;

/** Upgrades of groups with members from the classic to the consumer protocol, and downgrades. */
final class GroupUpgradeScenarios {
    private static final int LEAVE = -1;

    private GroupUpgradeScenarios() {}

    static List<Scenario> all() {
        return Stream.concat(migrations(), rejections())
                .map(scenario -> scenario.since(1))
                .toList();
    }

    private static Stream<Scenario> migrations() {
        return Stream.of(
                upgrade("eager dynamic member", "range", null),
                upgrade("eager static member", "range", "i"),
                upgrade("cooperative dynamic member", "cooperative-sticky", null),
                upgrade("cooperative static member", "cooperative-sticky", "i"),
                downgrade("eager dynamic member", "range", null),
                downgrade("eager static member", "range", "i"),
                downgrade("cooperative dynamic member", "cooperative-sticky", null),
                downgrade("cooperative static member", "cooperative-sticky", "i"),
                Scenario.of(CONSUMER_GROUP_HEARTBEAT, "is replaced by a classic static member", e -> {
                    e.send(joinRequest(e).setInstanceId("i"));
                    e.send(heartbeatRequest(e, -2).setInstanceId("i"));
                    var classic = new ClassicMember(e, "range", "i", "", -1);
                    classic = classic.afterJoin((JoinGroupResponseData) e.send(JOIN_GROUP, classic.joinRequest()));
                    classic.heartbeat();
                    e.send(SYNC_GROUP, classic.syncRequest());
                    classic.rejoin();
                    recordGroup(e);
                }),
                Scenario.of(CONSUMER_GROUP_HEARTBEAT, "joins between a classic member's JoinGroup and SyncGroup", e -> {
                    e.send(joinRequest(e));
                    var classic = new ClassicMember(e, "range", null, "m", -1);
                    classic = classic.afterJoin((JoinGroupResponseData) e.send(JOIN_GROUP, classic.joinRequest()));
                    e.send(joinRequest(e).setMemberId("b"));
                    e.send(SYNC_GROUP, classic.syncRequest());
                    classic.rejoin();
                }));
    }

    private static Stream<Scenario> rejections() {
        return Stream.of(
                rejected(
                        "has a custom assignor's user data", e -> assignment(e, ByteBuffer.wrap(new byte[] {7}), 0, 1)),
                rejected("has empty user data", e -> assignment(e, ByteBuffer.allocate(0), 0, 1)),
                rejected("has an assignment that cannot be read", e -> new byte[] {0, 1, 2}),
                Scenario.of(CONSUMER_GROUP_HEARTBEAT, "joins a classic group of another protocol type", e -> {
                    var newMember = Membership.joinRequest(e.name("g"), "").setProtocolType("connect");
                    var first = (JoinGroupResponseData) e.sendUnrecorded(JOIN_GROUP, newMember);
                    e.sendUnrecorded(JOIN_GROUP, newMember.duplicate().setMemberId(first.memberId()));
                    e.send(joinRequest(e));
                }));
    }

    private interface AssignmentBytes {
        byte[] encode(Exchange e) throws IOException;
    }

    private static Scenario rejected(String reason, AssignmentBytes assignment) {
        return Scenario.of(CONSUMER_GROUP_HEARTBEAT, "joins a classic group whose member " + reason, e -> {
            var classic = ClassicMember.joinAsLeader(e, "range", null);
            e.sendUnrecorded(JOIN_GROUP, classic.joinRequest());
            e.sendUnrecorded(SYNC_GROUP, classic.nextGeneration().assignRequest(assignment.encode(e)));
            e.send(joinRequest(e));
            recordGroup(e);
            classic.nextGeneration().heartbeat();
        });
    }

    /** A member of the classic protocol that subscribes to the scenario's topic. */
    private record ClassicMember(
            Exchange e, String assignor, @Nullable String instanceId, String memberId, int generation) {
        /** Joins as the only member and assigns all partitions to itself. */
        static ClassicMember joinAsLeader(Exchange e, String assignor, @Nullable String instanceId) throws IOException {
            var newMember = new ClassicMember(e, assignor, instanceId, "", -1);
            var response = (JoinGroupResponseData) e.sendUnrecorded(JOIN_GROUP, newMember.joinRequest());
            if (instanceId == null) {
                response = (JoinGroupResponseData) e.sendUnrecorded(
                        JOIN_GROUP, newMember.afterJoin(response).joinRequest());
            }
            var leader = newMember.afterJoin(response);
            e.sendUnrecorded(SYNC_GROUP, leader.assignRequest(assignment(e, null, 0, 1, 2, 3)));
            return leader;
        }

        private ClassicMember afterJoin(JoinGroupResponseData response) {
            return new ClassicMember(e, assignor, instanceId, response.memberId(), response.generationId());
        }

        /** Returns the member in the next generation, which begins when the leader joins again. */
        ClassicMember nextGeneration() {
            return new ClassicMember(e, assignor, instanceId, memberId, generation + 1);
        }

        private boolean isCooperative() {
            return assignor.startsWith("cooperative");
        }

        JoinGroupRequestData joinRequest(Integer... owned) throws IOException {
            var subscription = new Subscription(
                    List.of(topic(e)), null, isCooperative() ? partitions(topic(e), owned) : List.of());
            var protocols = new JoinGroupRequestProtocolCollection();
            protocols.add(new JoinGroupRequestProtocol()
                    .setName(assignor)
                    .setMetadata(bytes(ConsumerProtocol.serializeSubscription(subscription))));
            return new JoinGroupRequestData()
                    .setGroupId(e.name("g"))
                    .setSessionTimeoutMs(600_000)
                    .setRebalanceTimeoutMs(600_000)
                    .setMemberId(memberId)
                    .setGroupInstanceId(instanceId)
                    .setProtocolType("consumer")
                    .setProtocols(protocols);
        }

        SyncGroupRequestData syncRequest() {
            return new SyncGroupRequestData()
                    .setGroupId(e.name("g"))
                    .setMemberId(memberId)
                    .setGroupInstanceId(instanceId)
                    .setGenerationId(generation)
                    .setProtocolType("consumer")
                    .setProtocolName(assignor);
        }

        SyncGroupRequestData assignRequest(byte[] assignment) {
            return syncRequest()
                    .setAssignments(List.of(new SyncGroupRequestAssignment()
                            .setMemberId(memberId)
                            .setAssignment(assignment)));
        }

        void heartbeat() throws IOException {
            e.send(
                    HEARTBEAT,
                    new HeartbeatRequestData()
                            .setGroupId(e.name("g"))
                            .setMemberId(memberId)
                            .setGroupInstanceId(instanceId)
                            .setGenerationId(generation));
        }

        /** Joins the next generation and sends heartbeats before and after each request. */
        ClassicMember rejoin(Integer... owned) throws IOException {
            heartbeat();
            var next = afterJoin((JoinGroupResponseData) e.send(JOIN_GROUP, joinRequest(owned)));
            next.heartbeat();
            e.send(SYNC_GROUP, next.syncRequest());
            next.heartbeat();
            return next;
        }
    }

    private static Scenario upgrade(String member, String assignor, @Nullable String instanceId) {
        return Scenario.of(CONSUMER_GROUP_HEARTBEAT, "upgrades the group of a classic " + member, e -> {
            var classic = ClassicMember.joinAsLeader(e, assignor, instanceId);
            e.send(joinRequest(e));
            recordGroup(e);
            classic = classic.rejoin(0, 1, 2, 3);
            e.send(heartbeatRequest(e, 2));
            classic = classic.rejoin(0, 1);
            e.send(heartbeatRequest(e, 2));
            classic.rejoin(0, 1);
            e.send(heartbeatRequest(e, 2));
            recordGroup(e);
        });
    }

    private static Scenario downgrade(String member, String assignor, @Nullable String instanceId) {
        return Scenario.of(CONSUMER_GROUP_HEARTBEAT, "leaves, which downgrades the group of a classic " + member, e -> {
            var classic = ClassicMember.joinAsLeader(e, assignor, instanceId);
            e.send(joinRequest(e));
            classic = classic.rejoin(0, 1);
            e.send(heartbeatRequest(e, LEAVE));
            recordGroup(e);
            classic.rejoin(0, 1);
            recordGroup(e);
        });
    }

    private static void recordGroup(Exchange e) throws IOException {
        e.send(CONSUMER_GROUP_DESCRIBE, new ConsumerGroupDescribeRequestData().setGroupIds(List.of(e.name("g"))));
        e.send(DESCRIBE_GROUPS, new DescribeGroupsRequestData().setGroups(List.of(e.name("g"))));
    }

    private static String topic(Exchange e) throws IOException {
        return e.createTopic("t", 4, Map.of());
    }

    private static ConsumerGroupHeartbeatRequestData joinRequest(Exchange e) throws IOException {
        return heartbeatRequest(e, 0)
                .setRebalanceTimeoutMs(60_000)
                .setSubscribedTopicNames(List.of(topic(e)))
                .setTopicPartitions(List.of());
    }

    private static ConsumerGroupHeartbeatRequestData heartbeatRequest(Exchange e, int epoch) {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(e.name("g"))
                .setMemberId("a")
                .setMemberEpoch(epoch);
    }

    private static byte[] assignment(Exchange e, @Nullable ByteBuffer userData, Integer... partitions)
            throws IOException {
        return bytes(ConsumerProtocol.serializeAssignment(new Assignment(partitions(topic(e), partitions), userData)));
    }

    private static List<TopicPartition> partitions(String topic, Integer... partitions) {
        return Arrays.stream(partitions)
                .map(partition -> new TopicPartition(topic, partition))
                .toList();
    }

    private static byte[] bytes(ByteBuffer buffer) {
        var bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }
}
