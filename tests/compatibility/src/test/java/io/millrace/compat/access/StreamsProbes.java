package io.millrace.compat.access;

import static org.apache.kafka.common.protocol.ApiKeys.STREAMS_GROUP_DESCRIBE;
import static org.apache.kafka.common.protocol.ApiKeys.STREAMS_GROUP_HEARTBEAT;
import static org.apache.kafka.common.protocol.ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE;

import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;

/** Requests for streams groups that do not exist, so that no answer depends on the order of the users. */
final class StreamsProbes {
    private static final List<String> GROUPS = List.of("a-streams", "b-streams");
    private static final int UNKNOWN_EPOCH = 7;

    private StreamsProbes() {}

    static List<Probe> all() {
        return Stream.concat(
                        GROUPS.stream().flatMap(StreamsProbes::ofGroup),
                        Stream.of(Probe.of(
                                STREAMS_GROUP_DESCRIBE,
                                (_, _) -> new StreamsGroupDescribeRequestData().setGroupIds(GROUPS))))
                .toList();
    }

    private static Stream<Probe> ofGroup(String group) {
        return Stream.of(
                Probe.of(STREAMS_GROUP_HEARTBEAT, group, (_, _) -> heartbeat(group, UNKNOWN_EPOCH)),
                Probe.of(
                        STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE,
                        group,
                        (_, _) -> new StreamsGroupTopologyDescriptionUpdateRequestData()
                                .setGroupId(group)
                                .setMemberId("member")),
                joining(group, "a-1"),
                joining(group, "b-1"));
    }

    /** The request lacks the rebalance timeout, so that it creates no group. */
    private static Probe joining(String group, String topic) {
        return Probe.of(
                STREAMS_GROUP_HEARTBEAT,
                group + " reads " + topic,
                (_, _) -> heartbeat(group, 0)
                        .setTopology(new Topology()
                                .setSubtopologies(List.of(
                                        new Subtopology().setSubtopologyId("0").setSourceTopics(List.of(topic))))));
    }

    private static StreamsGroupHeartbeatRequestData heartbeat(String group, int epoch) {
        return new StreamsGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId("member")
                .setMemberEpoch(epoch);
    }
}
