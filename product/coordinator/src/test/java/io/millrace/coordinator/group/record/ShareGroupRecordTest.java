package io.millrace.coordinator.group.record;

import static io.millrace.coordinator.group.record.StreamsGroupRecordTest.check;

import io.millrace.coordinator.group.record.ConsumerGroupRecord.AssignmentEpochValue;
import io.millrace.coordinator.group.record.ConsumerGroupRecord.GroupEpochValue;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.generated.ShareGroupCurrentMemberAssignmentKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupCurrentMemberAssignmentValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupMemberMetadataValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupStatePartitionMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupStatePartitionMetadataValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupTargetAssignmentMemberKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupTargetAssignmentMemberValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupTargetAssignmentMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupTargetAssignmentMetadataValue;
import org.junit.jupiter.api.Test;

/** Writes and reads records of share groups, and compares them with those of Kafka's generated classes. */
class ShareGroupRecordTest {
    private static final Uuid TOPIC = new Uuid(1, 2);

    @Test
    void epochsAreCompatibleWithKafka() {
        check(
                new ShareGroupRecord.GroupEpoch("g", new GroupEpochValue(4, -5)),
                new ShareGroupMetadataKey().setGroupId("g"),
                new ShareGroupMetadataValue().setEpoch(4).setMetadataHash(-5));
        check(
                new ShareGroupRecord.AssignmentEpoch("g", new AssignmentEpochValue(4, 99)),
                new ShareGroupTargetAssignmentMetadataKey().setGroupId("g"),
                new ShareGroupTargetAssignmentMetadataValue()
                        .setAssignmentEpoch(4)
                        .setAssignmentTimestamp(99));
    }

    @Test
    void memberMetadataIsCompatibleWithKafka() {
        check(
                new ShareGroupRecord.MemberMetadata(
                        "g", "m", new ShareMemberMetadata("rack", "client", "/host", List.of("a", "b"))),
                new ShareGroupMemberMetadataKey().setGroupId("g").setMemberId("m"),
                new ShareGroupMemberMetadataValue()
                        .setRackId("rack")
                        .setClientId("client")
                        .setClientHost("/host")
                        .setSubscribedTopicNames(List.of("a", "b")));
    }

    @Test
    void assignmentsAreCompatibleWithKafka() {
        Set<AssignedPartition> partitions = Set.of(new AssignedPartition(TOPIC, 3), new AssignedPartition(TOPIC, 1));
        check(
                new ShareGroupRecord.TargetAssignment("g", "m", partitions),
                new ShareGroupTargetAssignmentMemberKey().setGroupId("g").setMemberId("m"),
                new ShareGroupTargetAssignmentMemberValue()
                        .setTopicPartitions(List.of(new ShareGroupTargetAssignmentMemberValue.TopicPartition()
                                .setTopicId(TOPIC)
                                .setPartitions(List.of(1, 3)))));
        check(
                new ShareGroupRecord.CurrentAssignment("g", "m", new ShareMemberAssignment(5, 4, partitions)),
                new ShareGroupCurrentMemberAssignmentKey().setGroupId("g").setMemberId("m"),
                new ShareGroupCurrentMemberAssignmentValue()
                        .setMemberEpoch(5)
                        .setPreviousMemberEpoch(4)
                        .setAssignedPartitions(List.of(new ShareGroupCurrentMemberAssignmentValue.TopicPartitions()
                                .setTopicId(TOPIC)
                                .setPartitions(List.of(1, 3)))));
    }

    @Test
    void statePartitionsAreCompatibleWithKafka() {
        check(
                new ShareGroupRecord.StatePartitions("g", List.of(new ShareStateTopic(TOPIC, "a", List.of(0, 1)))),
                new ShareGroupStatePartitionMetadataKey().setGroupId("g"),
                new ShareGroupStatePartitionMetadataValue()
                        .setInitializedTopics(List.of(new ShareGroupStatePartitionMetadataValue.TopicPartitionsInfo()
                                .setTopicId(TOPIC)
                                .setTopicName("a")
                                .setPartitions(List.of(0, 1)))));
    }
}
