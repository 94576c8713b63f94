package io.millrace.coordinator.group.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.group.record.ConsumerGroupRecord.AssignmentEpochValue;
import io.millrace.coordinator.group.record.StreamsMemberMetadata.UserEndpoint;
import io.millrace.coordinator.group.record.StreamsTopology.InternalTopic;
import io.millrace.coordinator.group.record.StreamsTopology.Subtopology;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.coordinator.group.generated.StreamsGroupCurrentMemberAssignmentKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupCurrentMemberAssignmentValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMemberMetadataValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTargetAssignmentMemberKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTargetAssignmentMemberValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTargetAssignmentMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTargetAssignmentMetadataValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTopologyKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTopologyValue;
import org.junit.jupiter.api.Test;

/** Writes and reads records of streams groups, and compares them with those of Kafka's generated classes. */
class StreamsGroupRecordTest {
    private static final StreamsTask TASK = new StreamsTask("0", 3);
    private static final StreamsTask OTHER_TASK = new StreamsTask("1", 0);

    static void check(GroupRecord ours, ApiMessage key, ApiMessage value) {
        ByteBuffer kafkaKey = MessageUtil.toCoordinatorTypePrefixedByteBuffer(key);
        ByteBuffer kafkaValue = MessageUtil.toVersionPrefixedByteBuffer((short) 0, value);

        assertThat(ours.writeKey()).isEqualTo(kafkaKey);
        assertThat(ours.writeValue()).as("%s", ours).isEqualTo(kafkaValue);
        assertThat(GroupRecord.read(kafkaKey, kafkaValue)).contains(ours);
        assertThat(GroupRecord.read(kafkaKey, null).orElseThrow().writeValue()).isNull();
    }

    @Test
    void epochsAreCompatibleWithKafka() {
        check(
                new StreamsGroupRecord.GroupEpoch(
                        "g", new StreamsGroupEpoch(4, -5, 0, Map.of("num.standby.replicas", "1"))),
                new StreamsGroupMetadataKey().setGroupId("g"),
                new StreamsGroupMetadataValue()
                        .setEpoch(4)
                        .setMetadataHash(-5)
                        .setValidatedTopologyEpoch(0)
                        .setLastAssignmentConfigs(List.of(new StreamsGroupMetadataValue.LastAssignmentConfig()
                                .setKey("num.standby.replicas")
                                .setValue("1"))));
        check(
                new StreamsGroupRecord.GroupEpoch(
                        "g", new StreamsGroupEpoch(4, 0, StreamsGroupEpoch.NOT_VALID, Map.of())),
                new StreamsGroupMetadataKey().setGroupId("g"),
                new StreamsGroupMetadataValue().setEpoch(4));
        check(
                new StreamsGroupRecord.AssignmentEpoch("g", new AssignmentEpochValue(4, 99)),
                new StreamsGroupTargetAssignmentMetadataKey().setGroupId("g"),
                new StreamsGroupTargetAssignmentMetadataValue()
                        .setAssignmentEpoch(4)
                        .setAssignmentTimestamp(99));
    }

    @Test
    void topologyIsCompatibleWithKafka() {
        check(
                new StreamsGroupRecord.Topology(
                        "g",
                        new StreamsTopology(
                                2,
                                List.of(new Subtopology(
                                        "0",
                                        List.of("a", "b"),
                                        List.of("sink"),
                                        List.of(new InternalTopic("r", 3, (short) -1, Map.of("k", "v"))),
                                        List.of(new InternalTopic("c", 0, (short) 1, Map.of())),
                                        Set.of(Set.of("b", "r")))))),
                new StreamsGroupTopologyKey().setGroupId("g"),
                new StreamsGroupTopologyValue()
                        .setEpoch(2)
                        .setSubtopologies(List.of(new StreamsGroupTopologyValue.Subtopology()
                                .setSubtopologyId("0")
                                .setSourceTopics(List.of("a", "b"))
                                .setRepartitionSinkTopics(List.of("sink"))
                                .setRepartitionSourceTopics(List.of(new StreamsGroupTopologyValue.TopicInfo()
                                        .setName("r")
                                        .setPartitions(3)
                                        .setReplicationFactor((short) -1)
                                        .setTopicConfigs(List.of(new StreamsGroupTopologyValue.TopicConfig()
                                                .setKey("k")
                                                .setValue("v")))))
                                .setStateChangelogTopics(List.of(new StreamsGroupTopologyValue.TopicInfo()
                                        .setName("c")
                                        .setReplicationFactor((short) 1)))
                                .setCopartitionGroups(List.of(new StreamsGroupTopologyValue.CopartitionGroup()
                                        .setSourceTopics(List.of((short) 1))
                                        .setRepartitionSourceTopics(List.of((short) 0)))))));
    }

    @Test
    void memberMetadataIsCompatibleWithKafka() {
        check(
                new StreamsGroupRecord.MemberMetadata(
                        "g",
                        "m",
                        new StreamsMemberMetadata(
                                "i",
                                "rack",
                                "client",
                                "/host",
                                300,
                                1,
                                "process",
                                new UserEndpoint("h", 65_000),
                                Map.of("zone", "z"))),
                new StreamsGroupMemberMetadataKey().setGroupId("g").setMemberId("m"),
                new StreamsGroupMemberMetadataValue()
                        .setInstanceId("i")
                        .setRackId("rack")
                        .setClientId("client")
                        .setClientHost("/host")
                        .setRebalanceTimeoutMs(300)
                        .setTopologyEpoch(1)
                        .setProcessId("process")
                        .setUserEndpoint(new StreamsGroupMemberMetadataValue.Endpoint()
                                .setHost("h")
                                .setPort(65_000))
                        .setClientTags(List.of(new StreamsGroupMemberMetadataValue.KeyValue()
                                .setKey("zone")
                                .setValue("z"))));
        check(
                new StreamsGroupRecord.MemberMetadata("g", "m", StreamsMemberMetadata.EMPTY),
                new StreamsGroupMemberMetadataKey().setGroupId("g").setMemberId("m"),
                new StreamsGroupMemberMetadataValue().setInstanceId(null).setRackId(null));
    }

    @Test
    void assignmentsAreCompatibleWithKafka() {
        StreamsTasks tasks = new StreamsTasks(Set.of(TASK), Set.of(OTHER_TASK), Set.of());
        check(
                new StreamsGroupRecord.TargetAssignment("g", "m", tasks),
                new StreamsGroupTargetAssignmentMemberKey().setGroupId("g").setMemberId("m"),
                new StreamsGroupTargetAssignmentMemberValue()
                        .setActiveTasks(List.of(new StreamsGroupTargetAssignmentMemberValue.TaskIds()
                                .setSubtopologyId("0")
                                .setPartitions(List.of(3))))
                        .setStandbyTasks(List.of(new StreamsGroupTargetAssignmentMemberValue.TaskIds()
                                .setSubtopologyId("1")
                                .setPartitions(List.of(0)))));
        check(
                new StreamsGroupRecord.CurrentAssignment(
                        "g",
                        "m",
                        new StreamsMemberAssignment(
                                5,
                                4,
                                MemberState.UNREVOKED_PARTITIONS,
                                tasks,
                                new StreamsTasks(Set.of(OTHER_TASK), Set.of(), Set.of()),
                                Map.of(TASK, 2, OTHER_TASK, 3))),
                new StreamsGroupCurrentMemberAssignmentKey().setGroupId("g").setMemberId("m"),
                new StreamsGroupCurrentMemberAssignmentValue()
                        .setMemberEpoch(5)
                        .setPreviousMemberEpoch(4)
                        .setState(org.apache.kafka.coordinator.group.streams.MemberState.UNREVOKED_TASKS.value())
                        .setActiveTasks(List.of(current("0", 3).setAssignmentEpochs(List.of(2))))
                        .setStandbyTasks(List.of(current("1", 0)))
                        .setActiveTasksPendingRevocation(List.of(current("1", 0).setAssignmentEpochs(List.of(3)))));
    }

    private static StreamsGroupCurrentMemberAssignmentValue.TaskIds current(String subtopology, int partition) {
        return new StreamsGroupCurrentMemberAssignmentValue.TaskIds()
                .setSubtopologyId(subtopology)
                .setPartitions(List.of(partition));
    }
}
