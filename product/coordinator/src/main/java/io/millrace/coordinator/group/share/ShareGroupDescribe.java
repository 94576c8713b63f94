package io.millrace.coordinator.group.share;

import io.millrace.coordinator.group.consumer.ClusterTopics;
import io.millrace.coordinator.group.record.AssignedPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.TopicPartitions;

/** Serves ShareGroupDescribe, version 1 (KIP-932). Does not change the group. */
public final class ShareGroupDescribe {
    private ShareGroupDescribe() {}

    public static DescribedGroup describe(ShareGroupState group, ClusterTopics topics) {
        return new DescribedGroup()
                .setGroupId(group.groupId())
                .setGroupState(group.stateName())
                .setGroupEpoch(group.groupEpoch().epoch())
                .setAssignmentEpoch(group.assignmentEpoch().epoch())
                .setAssignorName(ShareAssignor.NAME)
                .setMembers(group.members().values().stream()
                        .map(member -> describe(member, topics))
                        .toList());
    }

    private static Member describe(ShareMember member, ClusterTopics topics) {
        return new Member()
                .setMemberId(member.memberId())
                .setRackId(member.metadata().rackId())
                .setMemberEpoch(member.assignment().epoch())
                .setClientId(member.metadata().clientId())
                .setClientHost(member.metadata().clientHost())
                .setSubscribedTopicNames(member.metadata().topics())
                .setAssignment(assignment(member.assignment().partitions(), topics));
    }

    /** Omits partitions of deleted topics, because the response needs a topic name. */
    private static Assignment assignment(Set<AssignedPartition> partitions, ClusterTopics topics) {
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
