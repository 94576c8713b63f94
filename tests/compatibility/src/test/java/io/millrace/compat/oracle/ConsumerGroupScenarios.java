package io.millrace.compat.oracle;

import static org.apache.kafka.common.protocol.ApiKeys.CONSUMER_GROUP_DESCRIBE;
import static org.apache.kafka.common.protocol.ApiKeys.CONSUMER_GROUP_HEARTBEAT;
import static org.apache.kafka.common.protocol.ApiKeys.DELETE_GROUPS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_GROUPS;
import static org.apache.kafka.common.protocol.ApiKeys.HEARTBEAT;
import static org.apache.kafka.common.protocol.ApiKeys.JOIN_GROUP;
import static org.apache.kafka.common.protocol.ApiKeys.LEAVE_GROUP;
import static org.apache.kafka.common.protocol.ApiKeys.OFFSET_COMMIT;
import static org.apache.kafka.common.protocol.ApiKeys.OFFSET_DELETE;
import static org.apache.kafka.common.protocol.ApiKeys.OFFSET_FETCH;
import static org.apache.kafka.common.protocol.ApiKeys.SYNC_GROUP;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData.TopicPartitions;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopicCollection;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;

/** Groups of the consumer protocol (KIP-848): their own requests and those of the classic protocol to such groups. */
final class ConsumerGroupScenarios {
    private static final int LEAVE = -1;
    private static final int LEAVE_TEMPORARILY = -2;

    private ConsumerGroupScenarios() {}

    static List<Scenario> all() {
        return Stream.of(heartbeats(), rejections(), staticMembers(), descriptions(), offsets(), classicMembers())
                .flatMap(List::stream)
                .toList();
    }

    /** Returns the request of a member that joins the scenario's group and subscribes to its topic. */
    private static ConsumerGroupHeartbeatRequestData joinRequest(Exchange e, String member) throws IOException {
        return heartbeatRequest(e, member, 0)
                .setRebalanceTimeoutMs(60_000)
                .setSubscribedTopicNames(List.of(topic(e)))
                .setTopicPartitions(List.of());
    }

    private static String topic(Exchange e) throws IOException {
        return e.createTopic("t", 4, Map.of());
    }

    private static ConsumerGroupHeartbeatRequestData heartbeatRequest(Exchange e, String member, int epoch) {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(e.name("g"))
                .setMemberId(member)
                .setMemberEpoch(epoch);
    }

    private static List<TopicPartitions> owned(Exchange e, Integer... partitions) throws IOException {
        return List.of(new TopicPartitions().setTopicId(e.id(topic(e))).setPartitions(Arrays.asList(partitions)));
    }

    private static List<Scenario> heartbeats() {
        return List.of(
                Scenario.of(CONSUMER_GROUP_HEARTBEAT, "joins, sends heartbeats and leaves", e -> {
                    e.send(joinRequest(e, "a"));
                    e.send(heartbeatRequest(e, "a", 2));
                    e.send(heartbeatRequest(e, "a", 2).setTopicPartitions(owned(e, 0, 1, 2, 3)));
                    e.send(joinRequest(e, "a"));
                    e.send(joinRequest(e, "a").setMemberEpoch(2).setTopicPartitions(owned(e, 0, 1, 2, 3)));
                    e.send(heartbeatRequest(e, "a", LEAVE));
                    e.send(heartbeatRequest(e, "a", LEAVE));
                }),
                Scenario.of(CONSUMER_GROUP_HEARTBEAT, "two members", e -> {
                    e.send(joinRequest(e, "a"));
                    e.send(joinRequest(e, "b"));
                    e.send(heartbeatRequest(e, "a", 2));
                    e.send(heartbeatRequest(e, "b", 3));
                    e.send(heartbeatRequest(e, "a", 2).setTopicPartitions(owned(e, 0, 1, 2)));
                    e.send(heartbeatRequest(e, "a", 2).setTopicPartitions(owned(e, 0, 1)));
                    e.send(heartbeatRequest(e, "b", 3));
                    e.send(heartbeatRequest(e, "b", 3).setTopicPartitions(owned(e, 2, 3)));
                    recordGroups(e, e.name("g"));
                }),
                Scenario.of(CONSUMER_GROUP_HEARTBEAT, "no subscription, then a topic", e -> {
                    e.send(joinRequest(e, "a").setSubscribedTopicNames(List.of()));
                    e.send(heartbeatRequest(e, "a", 1).setSubscribedTopicNames(List.of(topic(e))));
                    e.send(joinRequest(e, "b").setSubscribedTopicNames(List.of(e.name("none"))));
                }),
                Scenario.of(CONSUMER_GROUP_HEARTBEAT, "range assignor", e -> {
                    e.send(joinRequest(e, "a").setServerAssignor("range"));
                    e.send(heartbeatRequest(e, "a", 2).setServerAssignor("none"));
                    recordGroups(e, e.name("g"));
                }),
                Scenario.of(CONSUMER_GROUP_HEARTBEAT, "regular expression", e -> {
                            var expression = topic(e) + ".*";
                            e.send(joinByRegex(e, "a", expression));
                            awaitEpoch(e, 2);
                            e.send(heartbeatRequest(e, "a", 1));
                            e.send(joinByRegex(e, "b", expression));
                            recordGroups(e, e.name("g"));
                        })
                        .since(1),
                Scenario.of(CONSUMER_GROUP_HEARTBEAT, "regular expression that matches nothing", e -> {
                            e.send(joinByRegex(e, "a", e.name("none") + ".*"));
                            e.send(heartbeatRequest(e, "a", 1));
                            recordGroups(e, e.name("g"));
                        })
                        .since(1),
                Scenario.of(CONSUMER_GROUP_HEARTBEAT, "member without an id", e -> {
                    e.send(joinRequest(e, ""));
                    e.send(heartbeatRequest(e, "", 1));
                }));
    }

    private static ConsumerGroupHeartbeatRequestData joinByRegex(Exchange e, String member, String expression)
            throws IOException {
        return joinRequest(e, member).setSubscribedTopicNames(null).setSubscribedTopicRegex(expression);
    }

    /** Waits for a group epoch, because Apache Kafka resolves regular expressions in the background. */
    private static void awaitEpoch(Exchange e, int epoch) throws IOException {
        e.sendUntil(
                CONSUMER_GROUP_DESCRIBE,
                new ConsumerGroupDescribeRequestData().setGroupIds(List.of(e.name("g"))),
                ConsumerGroupDescribeResponseData.class,
                r -> r.groups().getFirst().groupEpoch() == epoch);
    }

    private static void recordGroups(Exchange e, String... groups) throws IOException {
        e.send(CONSUMER_GROUP_DESCRIBE, new ConsumerGroupDescribeRequestData().setGroupIds(List.of(groups)));
    }

    private static List<Scenario> rejections() {
        return List.of(
                rejected("no rebalance timeout", r -> r.setRebalanceTimeoutMs(-1)),
                rejected("no owned partitions", r -> r.setTopicPartitions(null)),
                rejected("no subscription", r -> r.setSubscribedTopicNames(null)),
                rejected("empty group", r -> r.setGroupId("")),
                rejected("empty instance", r -> r.setInstanceId("")),
                rejected("empty rack", r -> r.setRackId("")),
                rejected("unknown assignor", r -> r.setServerAssignor("best")),
                rejected("invalid member epoch", r -> r.setMemberEpoch(-3)),
                rejected("temporary leave without an instance id", r -> r.setMemberEpoch(LEAVE_TEMPORARILY)),
                rejected("heartbeat to an unknown group", r -> r.setMemberEpoch(5)),
                rejected("leave of an unknown group", r -> r.setMemberEpoch(LEAVE)),
                rejected("invalid regular expression", r -> r.setSubscribedTopicRegex("a["))
                        .since(1),
                Scenario.of(CONSUMER_GROUP_HEARTBEAT, "wrong member ids and epochs", e -> {
                    e.send(joinRequest(e, "a"));
                    e.send(heartbeatRequest(e, "a", 1));
                    e.send(heartbeatRequest(e, "a", 3));
                    e.send(heartbeatRequest(e, "nobody", 2));
                    e.send(heartbeatRequest(e, "nobody", LEAVE));
                }));
    }

    private static Scenario rejected(String name, UnaryOperator<ConsumerGroupHeartbeatRequestData> change) {
        return Scenario.of(CONSUMER_GROUP_HEARTBEAT, name, e -> e.send(change.apply(joinRequest(e, "a"))));
    }

    private static List<Scenario> staticMembers() {
        return List.of(Scenario.of(CONSUMER_GROUP_HEARTBEAT, "static member leaves temporarily", e -> {
            e.send(joinRequest(e, "a").setInstanceId("i"));
            e.send(joinRequest(e, "b").setInstanceId("i"));
            e.send(heartbeatRequest(e, "b", 2).setInstanceId("i"));
            e.send(heartbeatRequest(e, "a", 2).setInstanceId("j"));
            e.send(heartbeatRequest(e, "a", LEAVE_TEMPORARILY).setInstanceId("i"));
            recordGroups(e, e.name("g"));
            e.send(joinRequest(e, "b").setInstanceId("i"));
            e.send(heartbeatRequest(e, "a", 2).setInstanceId("i"));
            recordGroups(e, e.name("g"));
        }));
    }

    private static List<Scenario> descriptions() {
        return List.of(
                Scenario.of(CONSUMER_GROUP_DESCRIBE, "stable, classic and unknown groups", e -> {
                    e.sendUnrecorded(
                            CONSUMER_GROUP_HEARTBEAT,
                            joinRequest(e, "a").setRackId("r").setInstanceId("i"));
                    var classic = Membership.joinAndSync(e, e.name("classic")).group();
                    e.send(new ConsumerGroupDescribeRequestData()
                            .setIncludeAuthorizedOperations(true)
                            .setGroupIds(List.of(e.name("g"), classic, e.name("none"))));
                }),
                Scenario.of(DESCRIBE_GROUPS, "consumer protocol", e -> {
                    e.sendUnrecorded(CONSUMER_GROUP_HEARTBEAT, joinRequest(e, "a"));
                    e.send(new DescribeGroupsRequestData().setGroups(List.of(e.name("g"))));
                }),
                Scenario.of(DELETE_GROUPS, "consumer protocol", e -> {
                    e.sendUnrecorded(CONSUMER_GROUP_HEARTBEAT, joinRequest(e, "a"));
                    e.send(new DeleteGroupsRequestData().setGroupsNames(List.of(e.name("g"))));
                    e.sendUnrecorded(CONSUMER_GROUP_HEARTBEAT, heartbeatRequest(e, "a", LEAVE));
                    e.send(new DeleteGroupsRequestData().setGroupsNames(List.of(e.name("g"))));
                }),
                Scenario.of(LEAVE_GROUP, "consumer protocol", e -> {
                            e.sendUnrecorded(CONSUMER_GROUP_HEARTBEAT, joinRequest(e, "a"));
                            e.sendUnrecorded(
                                    CONSUMER_GROUP_HEARTBEAT,
                                    joinRequest(e, "b").setInstanceId("i"));
                            e.send(new LeaveGroupRequestData()
                                    .setGroupId(e.name("g"))
                                    .setMembers(List.of(
                                            new MemberIdentity().setMemberId("a"),
                                            new MemberIdentity().setGroupInstanceId("i"),
                                            new MemberIdentity().setMemberId("nobody"))));
                        })
                        .since(3));
    }

    private static List<Scenario> offsets() {
        return List.of(
                Scenario.of(OFFSET_COMMIT, "member epochs", e -> {
                    e.sendUnrecorded(CONSUMER_GROUP_HEARTBEAT, joinRequest(e, "a"));
                    for (int epoch : new int[] {1, 2, 3, -1}) {
                        e.send(commit(e, "a", epoch, 0));
                    }
                    e.send(commit(e, "nobody", 2, 0));
                    e.send(commit(e, "", -1, 0));
                }),
                Scenario.of(OFFSET_COMMIT, "earlier member epoch", e -> {
                            e.sendUnrecorded(CONSUMER_GROUP_HEARTBEAT, joinRequest(e, "a"));
                            e.sendUnrecorded(CONSUMER_GROUP_HEARTBEAT, joinRequest(e, "b"));
                            e.sendUnrecorded(CONSUMER_GROUP_HEARTBEAT, heartbeatRequest(e, "a", 2));
                            e.sendUnrecorded(
                                    CONSUMER_GROUP_HEARTBEAT,
                                    heartbeatRequest(e, "a", 2).setTopicPartitions(owned(e, 0, 1)));
                            e.send(commit(e, "a", 2, 0));
                            e.send(commit(e, "a", 2, 3));
                            e.send(commit(e, "a", 3, 3));
                        })
                        .since(9),
                Scenario.of(OFFSET_FETCH, "member epochs", e -> {
                            e.sendUnrecorded(CONSUMER_GROUP_HEARTBEAT, joinRequest(e, "a"));
                            for (int epoch : new int[] {1, 2, 3, -1}) {
                                e.send(fetch(e, "a", epoch));
                            }
                            e.send(fetch(e, "nobody", 2));
                        })
                        .since(9),
                Scenario.of(OFFSET_DELETE, "consumer protocol", e -> {
                    e.sendUnrecorded(CONSUMER_GROUP_HEARTBEAT, joinRequest(e, "a"));
                    var topics = new OffsetDeleteRequestTopicCollection();
                    for (var name : List.of(topic(e), e.createTopic("other"))) {
                        topics.add(new OffsetDeleteRequestTopic()
                                .setName(name)
                                .setPartitions(List.of(new OffsetDeleteRequestPartition())));
                    }
                    e.send(new OffsetDeleteRequestData().setGroupId(e.name("g")).setTopics(topics));
                }));
    }

    private static OffsetCommitRequestData commit(Exchange e, String member, int epoch, int partition)
            throws IOException {
        return new OffsetCommitRequestData()
                .setGroupId(e.name("g"))
                .setMemberId(member)
                .setGenerationIdOrMemberEpoch(epoch)
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName(topic(e))
                        .setTopicId(e.id(topic(e)))
                        .setPartitions(List.of(new OffsetCommitRequestPartition()
                                .setPartitionIndex(partition)
                                .setCommittedOffset(7)))));
    }

    private static OffsetFetchRequestData fetch(Exchange e, String member, int epoch) {
        var group = new OffsetFetchRequestGroup()
                .setGroupId(e.name("g"))
                .setMemberId(member)
                .setMemberEpoch(epoch)
                .setTopics(null);
        return new OffsetFetchRequestData().setGroups(List.of(group));
    }

    /** Groups with members of both protocols. */
    private static List<Scenario> classicMembers() {
        return List.of(
                Scenario.of(JOIN_GROUP, "consumer protocol", e -> {
                    e.sendUnrecorded(CONSUMER_GROUP_HEARTBEAT, joinRequest(e, "a"));
                    e.send(Membership.joinRequest(e.name("g"), "m").setProtocolType("connect"));
                    e.send(Membership.joinRequest(e.name("g"), "m"));
                    e.send(SYNC_GROUP, Membership.withProtocol(new Membership(e.name("g"), "m", 2).syncRequest()));
                    e.send(HEARTBEAT, classicHeartbeat(e, 2));
                    e.send(HEARTBEAT, classicHeartbeat(e, 7));
                    recordGroups(e, e.name("g"));
                }),
                Scenario.of(CONSUMER_GROUP_HEARTBEAT, "joins a classic group with an unreadable assignment", e -> {
                    Membership.joinAndSync(e, e.name("g"));
                    e.send(joinRequest(e, "a"));
                }),
                Scenario.of(CONSUMER_GROUP_HEARTBEAT, "joins a classic group", e -> {
                    var classic = Membership.join(e, e.name("g"));
                    e.sendUnrecorded(SYNC_GROUP, Membership.withProtocol(classic.syncRequest()));
                    e.send(joinRequest(e, "a"));
                    e.send(
                            HEARTBEAT,
                            new HeartbeatRequestData()
                                    .setGroupId(classic.group())
                                    .setMemberId(classic.member())
                                    .setGenerationId(classic.generation()));
                    e.send(JOIN_GROUP, Membership.joinRequest(classic.group(), classic.member()));
                    recordGroups(e, e.name("g"));
                }),
                Scenario.of(CONSUMER_GROUP_HEARTBEAT, "replaces a classic static member", e -> {
                    var first = (JoinGroupResponseData) e.sendUnrecorded(
                            JOIN_GROUP, Membership.joinRequest(e.name("g"), "").setGroupInstanceId("i"));
                    var classic = new Membership(e.name("g"), first.memberId(), first.generationId());
                    e.sendUnrecorded(
                            SYNC_GROUP,
                            Membership.withProtocol(classic.syncRequest()).setGroupInstanceId("i"));
                    e.send(joinRequest(e, "a").setInstanceId("i"));
                    recordGroups(e, e.name("g"));
                }));
    }

    private static HeartbeatRequestData classicHeartbeat(Exchange e, int generation) {
        return new HeartbeatRequestData()
                .setGroupId(e.name("g"))
                .setMemberId("m")
                .setGenerationId(generation);
    }
}
