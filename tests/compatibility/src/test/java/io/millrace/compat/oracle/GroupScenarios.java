package io.millrace.compat.oracle;

import static org.apache.kafka.common.protocol.ApiKeys.DELETE_GROUPS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_GROUPS;
import static org.apache.kafka.common.protocol.ApiKeys.FIND_COORDINATOR;
import static org.apache.kafka.common.protocol.ApiKeys.HEARTBEAT;
import static org.apache.kafka.common.protocol.ApiKeys.JOIN_GROUP;
import static org.apache.kafka.common.protocol.ApiKeys.LEAVE_GROUP;
import static org.apache.kafka.common.protocol.ApiKeys.LIST_GROUPS;
import static org.apache.kafka.common.protocol.ApiKeys.SYNC_GROUP;

import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;

/** Groups of the classic protocol, and FindCoordinator, DescribeGroups, ListGroups and DeleteGroups. */
final class GroupScenarios {
    private GroupScenarios() {}

    static List<Scenario> all() {
        return Stream.of(coordinators(), joins(), rejectedJoins(), syncs(), heartbeats(), leaves(), descriptions())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Scenario> coordinators() {
        return List.of(
                Scenario.of(FIND_COORDINATOR, "of a group", e -> e.send(coordinator(e, 0, "warm-up-1"))),
                Scenario.of(FIND_COORDINATOR, "of an empty group id", e -> e.send(coordinator(e, 0, ""))),
                Scenario.of(FIND_COORDINATOR, "of several groups", e -> {
                            e.send(coordinator(e, 0, "warm-up-1", "warm-up-2", "warm-up-1"));
                        })
                        .since(4),
                Scenario.of(FIND_COORDINATOR, "no keys", e -> e.send(coordinator(e, 0)))
                        .since(4),
                Scenario.of(FIND_COORDINATOR, "unknown key type", e -> e.send(coordinator(e, 9, "x")))
                        .since(1));
    }

    private static FindCoordinatorRequestData coordinator(Exchange e, int type, String... keys) {
        var request = new FindCoordinatorRequestData().setKeyType((byte) type);
        return e.atLeast(4) ? request.setCoordinatorKeys(List.of(keys)) : request.setKey(keys[0]);
    }

    private static List<Scenario> joins() {
        return List.of(
                Scenario.of(JOIN_GROUP, "first member", e -> join(e, joinRequest(e, ""))),
                Scenario.of(JOIN_GROUP, "unchanged member joins again", e -> {
                    var member = join(e, joinRequest(e, ""));
                    new Membership(e.name("g"), member, 1).sync(e);
                    e.send(joinRequest(e, member));
                }),
                Scenario.of(JOIN_GROUP, "several protocols", e -> {
                    join(e, joinRequest(e, "").setProtocols(Membership.protocols("range", "roundrobin")));
                }),
                Scenario.of(JOIN_GROUP, "static member joins twice", e -> {
                            var request = joinRequest(e, "").setGroupInstanceId("one");
                            var response = (JoinGroupResponseData) e.send(request.duplicate());
                            new Membership(e.name("g"), response.memberId(), 1).sync(e);
                            e.send(request);
                            e.send(request.duplicate().setMemberId(response.memberId()));
                        })
                        .since(5),
                Scenario.of(JOIN_GROUP, "protocol type connect", e -> {
                    join(e, joinRequest(e, "").setProtocolType("connect"));
                }));
    }

    /** Joins like a client: without a member id, and again with the assigned one if the broker requires it. */
    private static String join(Exchange e, JoinGroupRequestData request) throws IOException {
        var first = (JoinGroupResponseData) e.send(request.duplicate());
        if (first.errorCode() == 0) {
            return first.memberId();
        }
        return ((JoinGroupResponseData) e.send(request.setMemberId(first.memberId()))).memberId();
    }

    private static List<Scenario> rejectedJoins() {
        return List.of(
                rejectedJoin("empty group", r -> r.setGroupId("")),
                rejectedJoin("unknown member", r -> r.setMemberId("nobody")),
                rejectedJoin("session timeout too short", r -> r.setSessionTimeoutMs(10)),
                rejectedJoin("session timeout too long", r -> r.setSessionTimeoutMs(Integer.MAX_VALUE)),
                rejectedJoin("negative session timeout", r -> r.setSessionTimeoutMs(-1)),
                rejectedJoin("rebalance timeout 0", r -> r.setRebalanceTimeoutMs(0)),
                rejectedJoin("no protocols", r -> r.setProtocols(Membership.protocols())),
                rejectedJoin("no protocol type", r -> r.setProtocolType("")),
                Scenario.of(
                                JOIN_GROUP,
                                "empty instance id",
                                e -> e.send(joinRequest(e, "").setGroupInstanceId("")))
                        .since(5),
                Scenario.of(
                                JOIN_GROUP,
                                "invalid instance id",
                                e -> e.send(joinRequest(e, "").setGroupInstanceId("a b")))
                        .since(5),
                Scenario.of(JOIN_GROUP, "no protocol in common", e -> {
                    Membership.joinAndSync(e, e.name("g"));
                    e.send(joinRequest(e, "").setProtocols(Membership.protocols("roundrobin")));
                }),
                Scenario.of(JOIN_GROUP, "other protocol type", e -> {
                    Membership.joinAndSync(e, e.name("g"));
                    e.send(joinRequest(e, "").setProtocolType("connect"));
                }),
                Scenario.of(JOIN_GROUP, "unknown member of an existing group", e -> {
                    Membership.joinAndSync(e, e.name("g"));
                    e.send(joinRequest(e, "nobody"));
                }),
                Scenario.of(JOIN_GROUP, "instance id of another member", e -> {
                            var request = joinRequest(e, "").setGroupInstanceId("one");
                            e.send(request.duplicate());
                            e.send(request.setMemberId("nobody"));
                        })
                        .since(5));
    }

    private static Scenario rejectedJoin(String name, UnaryOperator<JoinGroupRequestData> change) {
        return Scenario.of(JOIN_GROUP, name, e -> e.send(change.apply(joinRequest(e, ""))));
    }

    private static JoinGroupRequestData joinRequest(Exchange e, String member) {
        return Membership.joinRequest(e.name("g"), member);
    }

    private static List<Scenario> syncs() {
        return List.of(
                Scenario.of(SYNC_GROUP, "leader assigns", e -> {
                    var member = Membership.join(e, e.name("g"));
                    e.send(withProtocolIfRequired(e, member.assignRequest()));
                    e.send(withProtocolIfRequired(e, member.syncRequest()));
                }),
                Scenario.of(SYNC_GROUP, "no assignments", e -> {
                    e.send(withProtocolIfRequired(
                            e, Membership.join(e, e.name("g")).syncRequest()));
                }),
                Scenario.of(SYNC_GROUP, "assignment larger than max.message.bytes", e -> {
                    var member = Membership.join(e, e.name("g"));
                    e.send(withProtocolIfRequired(e, member.assignRequest(new byte[1_500_000])));
                    e.send(HEARTBEAT, heartbeatRequest(member));
                    e.send(withProtocolIfRequired(e, member.assignRequest()));
                    e.send(JOIN_GROUP, Membership.joinRequest(member.group(), member.member()));
                    var next = new Membership(member.group(), member.member(), member.generation() + 1);
                    e.send(withProtocolIfRequired(e, next.assignRequest()));
                    e.send(HEARTBEAT, heartbeatRequest(next));
                }),
                sync("unknown member", r -> r.setMemberId("nobody")),
                sync("earlier generation", r -> r.setGenerationId(0)),
                sync("later generation", r -> r.setGenerationId(9)),
                sync("other group", r -> r.setGroupId("no-such-group")),
                sync("empty group", r -> r.setGroupId("")),
                sync("empty member", r -> r.setMemberId("")),
                sync("unknown instance", r -> r.setGroupInstanceId("nobody")).since(3),
                sync("no protocol", r -> r.setProtocolType(null).setProtocolName(null))
                        .since(5),
                sync("wrong protocol type", r -> r.setProtocolType("connect").setProtocolName("range"))
                        .since(5),
                sync("wrong protocol name", r -> r.setProtocolType("consumer").setProtocolName("sticky"))
                        .since(5));
    }

    private static SyncGroupRequestData withProtocolIfRequired(Exchange e, SyncGroupRequestData request) {
        return e.atLeast(5) ? Membership.withProtocol(request) : request;
    }

    private static Scenario sync(String name, UnaryOperator<SyncGroupRequestData> change) {
        return Scenario.of(SYNC_GROUP, name, e -> {
            e.send(change.apply(
                    withProtocolIfRequired(e, Membership.join(e, e.name("g")).assignRequest())));
        });
    }

    private static List<Scenario> heartbeats() {
        return List.of(
                heartbeat("stable member", r -> r),
                heartbeat("earlier generation", r -> r.setGenerationId(0)),
                heartbeat("later generation", r -> r.setGenerationId(5)),
                heartbeat("unknown member", r -> r.setMemberId("nobody")),
                heartbeat("empty member", r -> r.setMemberId("")),
                heartbeat("other group", r -> r.setGroupId("no-such-group")),
                heartbeat("empty group", r -> r.setGroupId("")),
                heartbeat("unknown instance", r -> r.setGroupInstanceId("nobody"))
                        .since(3),
                Scenario.of(HEARTBEAT, "before the assignment", e -> {
                    e.send(heartbeatRequest(Membership.join(e, e.name("g"))));
                }));
    }

    private static Scenario heartbeat(String name, UnaryOperator<HeartbeatRequestData> change) {
        return Scenario.of(HEARTBEAT, name, e -> {
            e.send(change.apply(heartbeatRequest(Membership.joinAndSync(e, e.name("g")))));
        });
    }

    private static HeartbeatRequestData heartbeatRequest(Membership member) {
        return new HeartbeatRequestData()
                .setGroupId(member.group())
                .setMemberId(member.member())
                .setGenerationId(member.generation());
    }

    private static List<Scenario> leaves() {
        return List.of(
                Scenario.of(LEAVE_GROUP, "member", e -> {
                    var member = Membership.joinAndSync(e, e.name("g"));
                    e.send(leaveRequest(e, member.group(), member.member()));
                    e.send(leaveRequest(e, member.group(), member.member()));
                }),
                Scenario.of(LEAVE_GROUP, "unknown member", e -> {
                    e.send(leaveRequest(
                            e, Membership.joinAndSync(e, e.name("g")).group(), "nobody"));
                }),
                Scenario.of(LEAVE_GROUP, "unknown group", e -> e.send(leaveRequest(e, "no-such-group", "x"))),
                Scenario.of(LEAVE_GROUP, "empty group", e -> e.send(leaveRequest(e, "", "x"))),
                Scenario.of(LEAVE_GROUP, "several members, some of them unknown", e -> {
                            var member = Membership.joinAndSync(e, e.name("g"));
                            e.send(leaveRequest(e, member.group(), "nobody", member.member(), "nobody else"));
                        })
                        .since(3),
                Scenario.of(LEAVE_GROUP, "no members", e -> {
                            e.send(leaveRequest(
                                    e, Membership.joinAndSync(e, e.name("g")).group()));
                        })
                        .since(3),
                Scenario.of(LEAVE_GROUP, "by instance id", e -> {
                            e.sendUnrecorded(JOIN_GROUP, joinRequest(e, "").setGroupInstanceId("one"));
                            var identity = new MemberIdentity().setMemberId("").setGroupInstanceId("one");
                            var other = new MemberIdentity().setMemberId("").setGroupInstanceId("two");
                            e.send(new LeaveGroupRequestData()
                                    .setGroupId(e.name("g"))
                                    .setMembers(List.of(identity, other)));
                        })
                        .since(3),
                Scenario.of(LEAVE_GROUP, "assigned member id that has not joined", e -> {
                    var given = (JoinGroupResponseData) e.sendUnrecorded(JOIN_GROUP, joinRequest(e, ""));
                    e.send(leaveRequest(e, e.name("g"), given.memberId()));
                }));
    }

    private static LeaveGroupRequestData leaveRequest(Exchange e, String group, String... members) {
        var request = new LeaveGroupRequestData().setGroupId(group);
        if (!e.atLeast(3)) {
            return request.setMemberId(members[0]);
        }
        return request.setMembers(
                Stream.of(members).map(m -> new MemberIdentity().setMemberId(m)).toList());
    }

    private static List<Scenario> descriptions() {
        return List.of(
                Scenario.of(DESCRIBE_GROUPS, "stable", e -> {
                    e.send(describeRequest(
                            Membership.joinAndSync(e, e.name("g")).group()));
                }),
                Scenario.of(DESCRIBE_GROUPS, "before the assignment", e -> {
                    e.send(describeRequest(Membership.join(e, e.name("g")).group()));
                }),
                Scenario.of(DESCRIBE_GROUPS, "unknown, empty and repeated ids", e -> {
                    var group = Membership.joinAndSync(e, e.name("g")).group();
                    e.send(describeRequest("no-such-group", "", group, group));
                }),
                Scenario.of(DESCRIBE_GROUPS, "authorized operations", e -> {
                            var group = Membership.joinAndSync(e, e.name("g")).group();
                            e.send(describeRequest(group, "no-such-group").setIncludeAuthorizedOperations(true));
                        })
                        .since(3),
                Scenario.of(DESCRIBE_GROUPS, "no groups", e -> e.send(describeRequest())),
                Scenario.of(LIST_GROUPS, "all", e -> {
                    Membership.joinAndSync(e, e.name("g"));
                    sendAndRecordOwn(e, new ListGroupsRequestData());
                }),
                Scenario.of(LIST_GROUPS, "by state", e -> {
                            Membership.joinAndSync(e, e.name("g"));
                            sendAndRecordOwn(e, new ListGroupsRequestData().setStatesFilter(List.of("Stable")));
                            sendAndRecordOwn(
                                    e, new ListGroupsRequestData().setStatesFilter(List.of("stable", "Nonsense")));
                        })
                        .since(4),
                Scenario.of(LIST_GROUPS, "by type", e -> {
                            Membership.joinAndSync(e, e.name("g"));
                            sendAndRecordOwn(e, new ListGroupsRequestData().setTypesFilter(List.of("classic")));
                            sendAndRecordOwn(e, new ListGroupsRequestData().setTypesFilter(List.of("consumer")));
                            sendAndRecordOwn(e, new ListGroupsRequestData().setTypesFilter(List.of("nonsense")));
                        })
                        .since(5),
                Scenario.of(DELETE_GROUPS, "group with members, unknown id, empty id", e -> {
                    var group = Membership.joinAndSync(e, e.name("g")).group();
                    e.send(deleteRequest(group, "no-such-group", ""));
                }),
                Scenario.of(DELETE_GROUPS, "group without members", e -> {
                    var member = Membership.joinAndSync(e, e.name("g"));
                    e.sendUnrecorded(
                            LEAVE_GROUP,
                            new LeaveGroupRequestData()
                                    .setGroupId(member.group())
                                    .setMembers(List.of(new MemberIdentity().setMemberId(member.member()))));
                    e.send(deleteRequest(member.group()));
                    e.send(deleteRequest(member.group()));
                }),
                Scenario.of(DELETE_GROUPS, "no groups", e -> e.send(deleteRequest())));
    }

    private static void sendAndRecordOwn(Exchange e, ListGroupsRequestData request) throws IOException {
        e.sendAndRecordOwn(
                request, ListGroupsResponseData.class, r -> r.groups().removeIf(g -> !e.owns(g.groupId())));
    }

    private static DescribeGroupsRequestData describeRequest(String... groups) {
        return new DescribeGroupsRequestData().setGroups(List.of(groups));
    }

    private static DeleteGroupsRequestData deleteRequest(String... groups) {
        return new DeleteGroupsRequestData().setGroupsNames(List.of(groups));
    }
}
