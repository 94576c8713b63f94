package io.millrace.broker.access;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Access rules of requests for share groups. The handlers of fetches and acknowledgements check the topics. */
final class ShareRules {
    private ShareRules() {}

    static void addTo(AccessRules rules) {
        rules.addForMembers(ShareFetchRequestData.class, request -> String.valueOf(request.groupId()));
        rules.addForMembers(ShareAcknowledgeRequestData.class, request -> String.valueOf(request.groupId()));
        rules.add(ShareGroupHeartbeatRequestData.class, ShareGroupHeartbeatResponseData.class, ShareRules::heartbeat);
        rules.add(ShareGroupDescribeRequestData.class, ShareGroupDescribeResponseData.class, ShareRules::describe);
        rules.add(
                DescribeShareGroupOffsetsRequestData.class,
                DescribeShareGroupOffsetsResponseData.class,
                ShareRules::describeOffsets);
        rules.add(
                AlterShareGroupOffsetsRequestData.class,
                AlterShareGroupOffsetsResponseData.class,
                ShareRules::alterOffsets);
        rules.add(
                DeleteShareGroupOffsetsRequestData.class,
                DeleteShareGroupOffsetsResponseData.class,
                ShareRules::deleteOffsets);
    }

    private static Restriction<ShareGroupHeartbeatResponseData> heartbeat(
            Caller caller, ShareGroupHeartbeatRequestData request) {
        caller.requireGroup(AclOperation.READ, request.groupId());
        @Nullable List<String> topics = request.subscribedTopicNames();
        return topics == null || topics.stream().allMatch(name -> caller.permitsTopic(AclOperation.DESCRIBE, name))
                ? Restriction.none()
                : Restriction.answer(
                        new ShareGroupHeartbeatResponseData().setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code()));
    }

    private static Restriction<ShareGroupDescribeResponseData> describe(
            Caller caller, ShareGroupDescribeRequestData request) {
        List<String> refused =
                GroupRules.removeRefused(caller, AclOperation.DESCRIBE, request.groupIds(), request::setGroupIds);
        return Restriction.complete(response -> {
            List<DescribedGroup> groups = new ArrayList<>();
            response.groups().forEach(group -> groups.add(visible(caller, group)));
            refused.forEach(id -> groups.add(
                    new DescribedGroup().setGroupId(id).setErrorCode(Errors.GROUP_AUTHORIZATION_FAILED.code())));
            response.setGroups(groups);
        });
    }

    private static DescribedGroup visible(Caller caller, DescribedGroup group) {
        boolean areTopicsVisible = group.members().stream()
                .flatMap(member -> member.assignment().topicPartitions().stream())
                .allMatch(topic -> caller.allowsTopic(AclOperation.DESCRIBE, topic.topicName()));
        return areTopicsVisible
                ? group
                : new DescribedGroup()
                        .setGroupId(group.groupId())
                        .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                        .setErrorMessage(
                                "The group has described topic(s) that the client is not authorized to describe.");
    }

    private static Restriction<DescribeShareGroupOffsetsResponseData> describeOffsets(
            Caller caller, DescribeShareGroupOffsetsRequestData request) {
        List<DescribeShareGroupOffsetsRequestGroup> allowed = new ArrayList<>();
        List<DescribeShareGroupOffsetsResponseGroup> refused = new ArrayList<>();
        Map<String, List<DescribeShareGroupOffsetsRequestTopic>> refusedTopics = new HashMap<>();
        for (DescribeShareGroupOffsetsRequestGroup group : request.groups()) {
            if (!caller.permitsGroup(AclOperation.DESCRIBE, group.groupId())) {
                refused.add(new DescribeShareGroupOffsetsResponseGroup()
                        .setGroupId(group.groupId())
                        .setErrorCode(Errors.GROUP_AUTHORIZATION_FAILED.code())
                        .setErrorMessage(Errors.GROUP_AUTHORIZATION_FAILED.message()));
                continue;
            }
            @Nullable List<DescribeShareGroupOffsetsRequestTopic> topics = group.topics();
            if (topics != null) {
                List<DescribeShareGroupOffsetsRequestTopic> visible = new ArrayList<>(topics);
                refusedTopics.put(
                        group.groupId(),
                        caller.removeRefused(
                                visible, AclOperation.DESCRIBE, DescribeShareGroupOffsetsRequestTopic::topicName));
                group.setTopics(visible);
            }
            allowed.add(group);
        }
        request.setGroups(allowed);
        return Restriction.complete(response -> {
            response.groups().forEach(group -> {
                List<DescribeShareGroupOffsetsResponseTopic> topics = new ArrayList<>(group.topics());
                topics.removeIf(topic -> !caller.allowsTopic(AclOperation.DESCRIBE, topic.topicName()));
                refusedTopics.getOrDefault(group.groupId(), List.of()).forEach(topic -> topics.add(refused(topic)));
                group.setTopics(topics);
            });
            List<DescribeShareGroupOffsetsResponseGroup> groups = new ArrayList<>(response.groups());
            groups.addAll(refused);
            response.setGroups(groups);
        });
    }

    private static DescribeShareGroupOffsetsResponseTopic refused(DescribeShareGroupOffsetsRequestTopic topic) {
        return new DescribeShareGroupOffsetsResponseTopic()
                .setTopicName(topic.topicName())
                .setPartitions(topic.partitions().stream()
                        .map(index -> new DescribeShareGroupOffsetsResponsePartition()
                                .setPartitionIndex(index)
                                .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                                .setErrorMessage(Errors.TOPIC_AUTHORIZATION_FAILED.message()))
                        .toList());
    }

    private static Restriction<AlterShareGroupOffsetsResponseData> alterOffsets(
            Caller caller, AlterShareGroupOffsetsRequestData request) {
        caller.requireGroup(AclOperation.READ, request.groupId());
        List<AlterShareGroupOffsetsRequestTopic> refused = caller.removeRefused(
                request.topics(), AclOperation.READ, AlterShareGroupOffsetsRequestTopic::topicName);
        return Restriction.complete(response -> refused.forEach(topic -> response.responses()
                .add(new AlterShareGroupOffsetsResponseTopic()
                        .setTopicName(topic.topicName())
                        .setPartitions(topic.partitions().stream()
                                .map(partition -> new AlterShareGroupOffsetsResponsePartition()
                                        .setPartitionIndex(partition.partitionIndex())
                                        .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                                        .setErrorMessage(Errors.TOPIC_AUTHORIZATION_FAILED.message()))
                                .toList()))));
    }

    private static Restriction<DeleteShareGroupOffsetsResponseData> deleteOffsets(
            Caller caller, DeleteShareGroupOffsetsRequestData request) {
        caller.requireGroup(AclOperation.DELETE, request.groupId());
        List<DeleteShareGroupOffsetsRequestTopic> allowed = new ArrayList<>(request.topics());
        List<DeleteShareGroupOffsetsRequestTopic> refused =
                caller.removeRefused(allowed, AclOperation.READ, DeleteShareGroupOffsetsRequestTopic::topicName);
        request.setTopics(allowed);
        return Restriction.complete(response -> {
            List<DeleteShareGroupOffsetsResponseTopic> topics = new ArrayList<>(response.responses());
            refused.forEach(topic -> topics.add(new DeleteShareGroupOffsetsResponseTopic()
                    .setTopicName(topic.topicName())
                    .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                    .setErrorMessage(Errors.TOPIC_AUTHORIZATION_FAILED.message())));
            response.setResponses(topics);
        });
    }
}
