package io.millrace.compat.oracle;

import static org.apache.kafka.common.protocol.ApiKeys.DELETE_GROUPS;
import static org.apache.kafka.common.protocol.ApiKeys.OFFSET_COMMIT;
import static org.apache.kafka.common.protocol.ApiKeys.STREAMS_GROUP_DESCRIBE;
import static org.apache.kafka.common.protocol.ApiKeys.STREAMS_GROUP_HEARTBEAT;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.CopartitionGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskOffset;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;

/** Streams groups (KIP-1071): topologies, membership and administration. */
final class StreamsGroupScenarios {
    private static final int PARTITIONS = 2;

    private StreamsGroupScenarios() {}

    static List<Scenario> all() {
        return Stream.of(refusals(), topologies(), members(), views())
                .flatMap(List::stream)
                .toList();
    }

    private static StreamsGroupHeartbeatRequestData beat(Exchange e, String member, int epoch) {
        return new StreamsGroupHeartbeatRequestData()
                .setGroupId(e.name("g"))
                .setMemberId(member)
                .setMemberEpoch(epoch);
    }

    private static StreamsGroupHeartbeatRequestData join(Exchange e, String member, Subtopology... subtopologies) {
        return beat(e, member, 0)
                .setProcessId("process-" + member)
                .setRebalanceTimeoutMs(60_000)
                .setActiveTasks(List.of())
                .setStandbyTasks(List.of())
                .setWarmupTasks(List.of())
                .setTopology(new Topology().setSubtopologies(List.of(subtopologies)));
    }

    /** A subtopology without internal topics. */
    private static Subtopology source(String topic) {
        return new Subtopology().setSubtopologyId("0").setSourceTopics(List.of(topic));
    }

    private static String input(Exchange e) throws IOException {
        return e.createTopic("in", PARTITIONS, Map.of());
    }

    private static TopicInfo topic(String name) {
        return new TopicInfo().setName(name);
    }

    private static List<Scenario> refusals() {
        return List.of(
                refused("empty group", r -> r.setGroupId("")),
                refused("empty member", r -> r.setMemberId("")),
                refused("empty rack", r -> r.setRackId("")),
                refused("empty instance", r -> r.setInstanceId("")),
                refused("no rebalance timeout", r -> r.setRebalanceTimeoutMs(-1)),
                refused("no topology", r -> r.setTopology(null)),
                refused("has tasks before it joins", r -> r.setActiveTasks(tasks(0))),
                refused(
                        "tasks not said",
                        r -> r.setActiveTasks(null).setStandbyTasks(null).setWarmupTasks(null)),
                refused("only active tasks", r -> r.setStandbyTasks(null).setWarmupTasks(null)),
                refused("epoch that means nothing", r -> r.setMemberEpoch(-3).setTopology(null)),
                refused(
                        "leaves for a while without an instance",
                        r -> r.setMemberEpoch(-2).setTopology(null)),
                refused("topology in a later heartbeat", r -> r.setMemberEpoch(1)),
                refused("no such group", r -> r.setMemberEpoch(5).setTopology(null)),
                refused("leaves no group", r -> r.setMemberEpoch(-1).setTopology(null)));
    }

    private static Scenario refused(String name, UnaryOperator<StreamsGroupHeartbeatRequestData> change) {
        return Scenario.of(STREAMS_GROUP_HEARTBEAT, name, e -> e.send(change.apply(join(e, "a", source(input(e))))));
    }

    private static List<TaskIds> tasks(Integer... partitions) {
        return List.of(new TaskIds().setSubtopologyId("0").setPartitions(List.of(partitions)));
    }

    private static List<Scenario> topologies() {
        return List.of(
                topology("regular expression", e -> source(input(e)).setSourceTopicRegex(List.of("a.*"))),
                topology("internal topic", e -> source("__consumer_offsets")),
                topology("invalid name", e -> source("not/valid")),
                topology(
                        "changelog with partitions",
                        e -> source(input(e))
                                .setStateChangelogTopics(
                                        List.of(topic(e.name("changelog")).setPartitions(3)))),
                topology(
                        "repartition topic that nobody writes",
                        e -> source(input(e)).setRepartitionSourceTopics(List.of(topic(e.name("repartition"))))),
                topology("missing source topic", e -> source(e.name("missing"))),
                topology(
                        "joined topics with different partition counts",
                        e -> source(input(e))
                                .setSourceTopics(List.of(input(e), e.createTopic("other", 3, Map.of())))
                                .setCopartitionGroups(List.of(
                                        new CopartitionGroup().setSourceTopics(List.of((short) 0, (short) 1))))),
                repartitionedJoin("joined repartition topic with another partition count", List.of((short) 0), 3),
                repartitionedJoin("joined repartition topics with different partition counts", List.of(), 3, 4),
                topology(
                        "changelog with too many partitions",
                        e -> source(input(e))
                                .setStateChangelogTopics(List.of(topic(e.createTopic("changelog", 5, Map.of()))))),
                Scenario.of(STREAMS_GROUP_HEARTBEAT, "creates internal topics", e -> {
                    var reader = new Subtopology()
                            .setSubtopologyId("1")
                            .setRepartitionSourceTopics(List.of(topic(e.name("repartition"))))
                            .setStateChangelogTopics(List.of(topic(e.name("changelog"))));
                    var writer = source(input(e)).setRepartitionSinkTopics(List.of(e.name("repartition")));
                    e.sendUnrecorded(STREAMS_GROUP_HEARTBEAT, join(e, "a", writer, reader));
                    e.awaitLeaders(e.name("repartition"), PARTITIONS);
                    e.awaitLeaders(e.name("changelog"), PARTITIONS);
                    // The group epochs depend on which topic the coordinator sees first.
                    var response = e.sendUntil(
                            STREAMS_GROUP_HEARTBEAT,
                            join(e, "a", writer, reader),
                            StreamsGroupHeartbeatResponseData.class,
                            r -> r.activeTasks() != null && !r.activeTasks().isEmpty());
                    e.record("subtopologies", response.activeTasks().size());
                }));
    }

    /**
     * Joins repartition topics whose partition counts the topology sets.
     *
     * @param sources the index of the input topic if it is joined, too
     */
    private static Scenario repartitionedJoin(String name, List<Short> sources, int... partitions) {
        return Scenario.of(STREAMS_GROUP_HEARTBEAT, name, e -> {
            var joined = new CopartitionGroup().setSourceTopics(sources);
            var writer = source(input(e));
            var reader = source(input(e)).setSubtopologyId("1").setCopartitionGroups(List.of(joined));
            for (short i = 0; i < partitions.length; i++) {
                writer.repartitionSinkTopics().add(e.name("r" + i));
                reader.repartitionSourceTopics().add(topic(e.name("r" + i)).setPartitions(partitions[i]));
                joined.repartitionSourceTopics().add(i);
            }
            e.send(join(e, "a", writer, reader));
        });
    }

    private interface SubtopologyOf {
        Subtopology create(Exchange exchange) throws IOException;
    }

    private static Scenario topology(String name, SubtopologyOf subtopology) {
        return Scenario.of(STREAMS_GROUP_HEARTBEAT, name, e -> {
            e.send(join(e, "a", subtopology.create(e)));
            describe(e);
        });
    }

    private static void describe(Exchange e) throws IOException {
        e.send(STREAMS_GROUP_DESCRIBE, new StreamsGroupDescribeRequestData().setGroupIds(List.of(e.name("g"))));
    }

    /** Joins, and returns the epoch of the member when it has all tasks. */
    private static int member(Exchange e, String member) throws IOException {
        return e.sendUntil(
                        STREAMS_GROUP_HEARTBEAT,
                        join(e, member, source(input(e))),
                        StreamsGroupHeartbeatResponseData.class,
                        r -> r.activeTasks() != null && !r.activeTasks().isEmpty())
                .memberEpoch();
    }

    private static List<Scenario> members() {
        return List.of(
                Scenario.of(STREAMS_GROUP_HEARTBEAT, "epochs of a new group", e -> {
                    e.send(join(e, "a", source(input(e))));
                    describe(e);
                }),
                Scenario.of(STREAMS_GROUP_HEARTBEAT, "fenced, unknown, leaves", e -> {
                    int epoch = member(e, "a");
                    e.send(beat(e, "a", epoch));
                    e.send(beat(e, "a", epoch + 7));
                    e.send(beat(e, "nobody", epoch));
                    e.send(beat(e, "nobody", -1));
                    e.send(beat(e, "a", epoch)
                            .setActiveTasks(tasks(0, 9))
                            .setStandbyTasks(List.of())
                            .setWarmupTasks(List.of()));
                    describe(e);
                    e.send(beat(e, "a", -1));
                    e.send(beat(e, "a", -1));
                    describe(e);
                }),
                Scenario.of(STREAMS_GROUP_HEARTBEAT, "second member takes over a task", e -> {
                    int epoch = member(e, "a");
                    e.send(join(e, "b", source(input(e))));
                    e.send(beat(e, "a", epoch));
                    describe(e);
                    e.send(beat(e, "a", epoch)
                            .setActiveTasks(tasks(0))
                            .setStandbyTasks(List.of())
                            .setWarmupTasks(List.of()));
                    describe(e);
                }),
                Scenario.of(STREAMS_GROUP_HEARTBEAT, "other topology", e -> {
                    member(e, "a");
                    e.send(join(e, "b", source(e.createTopic("other"))));
                }),
                Scenario.of(STREAMS_GROUP_HEARTBEAT, "shuts down", e -> {
                    int epoch = member(e, "a");
                    e.send(beat(e, "a", epoch).setShutdownApplication(true));
                    e.send(beat(e, "a", epoch));
                }),
                Scenario.of(STREAMS_GROUP_HEARTBEAT, "static member returns", e -> {
                    e.sendUnrecorded(
                            STREAMS_GROUP_HEARTBEAT,
                            join(e, "a", source(input(e))).setInstanceId("i"));
                    e.send(join(e, "b", source(input(e))).setInstanceId("i"));
                    e.send(beat(e, "a", -2).setInstanceId("i"));
                    describe(e);
                    e.send(join(e, "b", source(input(e))).setInstanceId("i"));
                    e.send(beat(e, "a", 2).setInstanceId("i"));
                    e.send(beat(e, "a", -1).setInstanceId("other"));
                }),
                Scenario.of(OFFSET_COMMIT, "member of a streams group", e -> {
                    int epoch = member(e, "a");
                    for (var commit : List.of(
                            commit(e, "a", epoch),
                            commit(e, "a", epoch + 1),
                            commit(e, "a", epoch - 1),
                            commit(e, "nobody", epoch),
                            commit(e, "", -1))) {
                        e.send(commit);
                    }
                }));
    }

    private static OffsetCommitRequestData commit(Exchange e, String member, int epoch) throws IOException {
        var partition = new OffsetCommitRequestData.OffsetCommitRequestPartition().setCommittedOffset(1);
        var topic = new OffsetCommitRequestData.OffsetCommitRequestTopic().setPartitions(List.of(partition));
        return new OffsetCommitRequestData()
                .setGroupId(e.name("g"))
                .setMemberId(member)
                .setGenerationIdOrMemberEpoch(epoch)
                .setTopics(List.of(e.atLeast(10) ? topic.setTopicId(e.id(input(e))) : topic.setName(input(e))));
    }

    private static TaskOffset offset(int partition, long offset) {
        return new TaskOffset().setSubtopologyId("0").setPartition(partition).setOffset(offset);
    }

    private static List<Scenario> views() {
        return List.of(
                Scenario.of(STREAMS_GROUP_HEARTBEAT, "task offsets are described", e -> {
                    int epoch = member(e, "a");
                    for (var heartbeat : List.of(
                            beat(e, "a", epoch)
                                    .setTaskOffsets(List.of(offset(1, 7), offset(0, 5)))
                                    .setTaskEndOffsets(List.of(offset(0, 50))),
                            beat(e, "a", epoch),
                            beat(e, "a", epoch).setTaskOffsets(List.of(offset(1, 8))),
                            beat(e, "a", epoch).setTaskEndOffsets(List.of()),
                            beat(e, "a", epoch + 7).setTaskOffsets(List.of(offset(0, 99))),
                            join(e, "a", source(input(e))))) {
                        e.send(heartbeat);
                        describe(e);
                    }
                }),
                Scenario.of(STREAMS_GROUP_DESCRIBE, "classic, not there, without a name", e -> {
                    var classic = Membership.joinAndSync(e, e.name("classic")).group();
                    e.send(new StreamsGroupDescribeRequestData().setGroupIds(List.of(classic, e.name("none"), "")));
                }),
                Scenario.of(DELETE_GROUPS, "streams group", e -> {
                    member(e, "a");
                    e.send(new DeleteGroupsRequestData().setGroupsNames(List.of(e.name("g"))));
                    e.sendUnrecorded(STREAMS_GROUP_HEARTBEAT, beat(e, "a", -1));
                    e.send(new DeleteGroupsRequestData().setGroupsNames(List.of(e.name("g"))));
                }));
    }
}
