package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.group.record.AssignedPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.TopicPartitions;

/** Serves ConsumerGroupDescribe, versions 0 and 1 (KIP-848). Does not change the group. */
public final class ConsumerGroupDescribe {
    private static final byte CLASSIC_MEMBER = 0;
    private static final byte CONSUMER_MEMBER = 1;

    private ConsumerGroupDescribe() {}

    public static DescribedGroup describe(ConsumerGroupState group, GroupContext context) {
        ClusterTopics topics = context.topics();
        return new DescribedGroup()
                .setGroupId(group.groupId())
                .setGroupState(group.stateName())
                .setGroupEpoch(group.epochs().groupEpoch())
                .setAssignmentEpoch(group.epochs().assignmentEpoch())
                .setAssignorName(TargetAssignments.assignorName(group, context))
                .setMembers(group.members().values().stream()
                        .map(member -> describe(group, member, topics))
                        .toList());
    }

    private static Member describe(ConsumerGroupState group, ConsumerMember member, ClusterTopics topics) {
        return new Member()
                .setMemberId(member.memberId())
                .setInstanceId(member.metadata().instanceId())
                .setRackId(member.metadata().rackId())
                .setMemberEpoch(member.epoch())
                .setClientId(member.metadata().clientId())
                .setClientHost(member.metadata().clientHost())
                .setSubscribedTopicNames(member.metadata().topics())
                .setSubscribedTopicRegex(Subscriptions.regex(member.metadata()))
                .setAssignment(assignment(member.assignment().assigned().keySet(), topics))
                .setTargetAssignment(assignment(group.targetAssignment(member.memberId()), topics))
                .setMemberType(member.isClassic() ? CLASSIC_MEMBER : CONSUMER_MEMBER);
    }

    /** Omits partitions of deleted topics, because the response needs a topic name. */
    private static Assignment assignment(Collection<AssignedPartition> partitions, ClusterTopics topics) {
        List<TopicPartitions> existing = new ArrayList<>();
        AssignedPartition.byTopic(partitions).forEach((topicId, indexes) -> {
            String name = topics.name(topicId);
            if (name != null) {
                existing.add(new TopicPartitions()
                        .setTopicId(topicId)
                        .setTopicName(name)
                        .setPartitions(indexes));
            }
        });
        return new Assignment().setTopicPartitions(existing);
    }
}
