package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.group.record.StreamsMemberMetadata.UserEndpoint;
import io.millrace.coordinator.group.record.StreamsTask;
import io.millrace.coordinator.group.record.StreamsTasks;
import io.millrace.coordinator.group.record.StreamsTopology;
import io.millrace.coordinator.group.record.StreamsTopology.InternalTopic;
import io.millrace.metadata.ClusterImage;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Endpoint;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TaskOffset;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Topology;
import org.jspecify.annotations.Nullable;

/** Serves StreamsGroupDescribe, versions 0 and 1 (KIP-1071). Does not change the group. */
public final class StreamsGroupDescribe {
    private StreamsGroupDescribe() {}

    public static DescribedGroup describe(StreamsGroupState group, ClusterImage image) {
        return new DescribedGroup()
                .setGroupId(group.groupId())
                .setGroupState(group.stateName())
                .setGroupEpoch(group.groupEpoch().epoch())
                .setAssignmentEpoch(group.assignmentEpoch().epoch())
                .setAssignorName(StickyTaskAssignor.NAME)
                .setTopology(topology(group.topology(), image))
                .setMembers(group.members().values().stream()
                        .map(member -> describe(group, member))
                        .toList());
    }

    private static @Nullable Topology topology(@Nullable StreamsTopology topology, ClusterImage image) {
        if (topology == null) {
            return null;
        }
        TopologyCheck check = TopologyCheck.of(
                topology,
                name -> image.topic(name)
                        .map(existing -> existing.partitions().size())
                        .orElse(0));
        return new Topology()
                .setEpoch(topology.epoch())
                .setSubtopologies(topology.subtopologies().stream()
                        .map(subtopology -> describe(subtopology, check.partitions()))
                        .toList());
    }

    /** @param partitions by internal topic; empty while source topics are missing or wrongly partitioned */
    private static Subtopology describe(StreamsTopology.Subtopology subtopology, Map<String, Integer> partitions) {
        return new Subtopology()
                .setSubtopologyId(subtopology.id())
                .setSourceTopics(subtopology.sourceTopics())
                .setRepartitionSinkTopics(subtopology.repartitionSinks())
                .setRepartitionSourceTopics(topics(subtopology.repartitionSources(), partitions))
                .setStateChangelogTopics(topics(subtopology.changelogs(), partitions));
    }

    private static List<TopicInfo> topics(List<InternalTopic> topics, Map<String, Integer> partitions) {
        return topics.stream()
                .map(topic -> new TopicInfo()
                        .setName(topic.name())
                        .setPartitions(partitions.getOrDefault(topic.name(), topic.partitions()))
                        .setReplicationFactor(topic.replicationFactor())
                        .setTopicConfigs(pairs(topic.configs())))
                .toList();
    }

    private static List<KeyValue> pairs(Map<String, String> pairs) {
        return pairs.entrySet().stream()
                .map(pair -> new KeyValue().setKey(pair.getKey()).setValue(pair.getValue()))
                .toList();
    }

    private static Member describe(StreamsGroupState group, StreamsMember member) {
        UserEndpoint endpoint = member.metadata().userEndpoint();
        return new Member()
                .setMemberId(member.memberId())
                .setMemberEpoch(member.epoch())
                .setInstanceId(member.metadata().instanceId())
                .setRackId(member.metadata().rackId())
                .setClientId(member.metadata().clientId())
                .setClientHost(member.metadata().clientHost())
                .setTopologyEpoch(member.metadata().topologyEpoch())
                .setProcessId(member.metadata().processId())
                .setUserEndpoint(
                        endpoint == null
                                ? null
                                : new Endpoint().setHost(endpoint.host()).setPort(endpoint.port()))
                .setClientTags(pairs(member.metadata().clientTags()))
                .setTaskOffsets(offsets(member.taskOffsets().offsets()))
                .setTaskEndOffsets(offsets(member.taskOffsets().endOffsets()))
                .setAssignment(assignment(member.assignment().assigned()))
                .setTargetAssignment(assignment(group.targetAssignment(member.memberId())));
    }

    private static List<TaskOffset> offsets(Map<StreamsTask, Long> offsets) {
        return offsets.entrySet().stream()
                .map(entry -> new TaskOffset()
                        .setSubtopologyId(entry.getKey().subtopology())
                        .setPartition(entry.getKey().partition())
                        .setOffset(entry.getValue()))
                .toList();
    }

    private static Assignment assignment(StreamsTasks tasks) {
        return new Assignment()
                .setActiveTasks(taskIds(tasks.active()))
                .setStandbyTasks(taskIds(tasks.standby()))
                .setWarmupTasks(taskIds(tasks.warmup()));
    }

    private static List<TaskIds> taskIds(Set<StreamsTask> tasks) {
        return StreamsTask.bySubtopology(tasks).entrySet().stream()
                .map(entry -> new TaskIds().setSubtopologyId(entry.getKey()).setPartitions(entry.getValue()))
                .toList();
    }
}
