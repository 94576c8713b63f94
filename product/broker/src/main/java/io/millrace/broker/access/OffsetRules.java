package io.millrace.broker.access;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponsePartition;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.jspecify.annotations.Nullable;

/** Access rules of requests for the committed offsets of groups. */
final class OffsetRules {
    private static final short REFUSED = Errors.TOPIC_AUTHORIZATION_FAILED.code();
    private static final short FIRST_FETCH_VERSION_WITH_GROUPS = 8;
    private static final int NO_OFFSET = -1;

    private OffsetRules() {}

    static void addTo(AccessRules rules) {
        rules.add(OffsetCommitRequestData.class, OffsetCommitResponseData.class, OffsetRules::commit);
        rules.add(OffsetFetchRequestData.class, OffsetFetchResponseData.class, OffsetRules::fetch);
        rules.add(OffsetDeleteRequestData.class, OffsetDeleteResponseData.class, OffsetRules::delete);
    }

    private static Restriction<OffsetCommitResponseData> commit(Caller caller, OffsetCommitRequestData request) {
        caller.requireGroup(AclOperation.READ, request.groupId());
        List<OffsetCommitRequestTopic> allowed = new ArrayList<>(request.topics());
        List<OffsetCommitRequestTopic> refused = caller.removeRefused(
                allowed, AclOperation.READ, topic -> caller.topicName(topic.name(), topic.topicId()));
        request.setTopics(allowed);
        return Restriction.complete(response -> {
            List<OffsetCommitResponseTopic> topics = new ArrayList<>(response.topics());
            refused.forEach(topic -> topics.add(new OffsetCommitResponseTopic()
                    .setName(topic.name())
                    .setTopicId(topic.topicId())
                    .setPartitions(topic.partitions().stream()
                            .map(partition -> new OffsetCommitResponsePartition()
                                    .setPartitionIndex(partition.partitionIndex())
                                    .setErrorCode(REFUSED))
                            .toList())));
            response.setTopics(topics);
        });
    }

    private static Restriction<OffsetFetchResponseData> fetch(Caller caller, OffsetFetchRequestData request) {
        if (caller.version() < FIRST_FETCH_VERSION_WITH_GROUPS) {
            return fetchOfOneGroup(caller, request);
        }
        List<OffsetFetchResponseGroup> refusedGroups = new ArrayList<>();
        Map<String, List<OffsetFetchResponseTopics>> refusedTopics = new HashMap<>();
        List<OffsetFetchRequestGroup> allowed = new ArrayList<>();
        for (OffsetFetchRequestGroup group : request.groups()) {
            if (!caller.permitsGroup(AclOperation.DESCRIBE, group.groupId())) {
                refusedGroups.add(
                        OffsetFetchResponse.groupError(group, Errors.GROUP_AUTHORIZATION_FAILED, caller.version()));
                continue;
            }
            allowed.add(group);
            if (group.topics() != null) {
                List<OffsetFetchRequestTopics> topics = new ArrayList<>(group.topics());
                List<OffsetFetchRequestTopics> refused = caller.removeRefused(
                        topics, AclOperation.DESCRIBE, topic -> caller.topicName(topic.name(), topic.topicId()));
                group.setTopics(topics);
                refusedTopics.put(
                        group.groupId(),
                        refused.stream().map(OffsetRules::refused).toList());
            }
        }
        request.setGroups(allowed);
        return Restriction.complete(response -> {
            List<OffsetFetchResponseGroup> groups = new ArrayList<>(response.groups());
            groups.forEach(group -> addRefused(caller, group, refusedTopics.get(group.groupId())));
            groups.addAll(refusedGroups);
            response.setGroups(groups);
        });
    }

    /** @param refused null if the request was for all topics: then those that the client may not describe are left out */
    private static void addRefused(
            Caller caller, OffsetFetchResponseGroup group, @Nullable List<OffsetFetchResponseTopics> refused) {
        if (group.errorCode() == Errors.NONE.code()) {
            List<OffsetFetchResponseTopics> topics = new ArrayList<>(group.topics());
            if (refused == null) {
                topics.removeIf(topic -> !caller.allowsTopic(AclOperation.DESCRIBE, topic.name()));
            } else {
                topics.addAll(refused);
            }
            group.setTopics(topics);
        }
    }

    private static OffsetFetchResponseTopics refused(OffsetFetchRequestTopics topic) {
        return new OffsetFetchResponseTopics()
                .setName(topic.name())
                .setTopicId(topic.topicId())
                .setPartitions(topic.partitionIndexes().stream()
                        .map(index -> new OffsetFetchResponsePartitions()
                                .setPartitionIndex(index)
                                .setCommittedOffset(NO_OFFSET)
                                .setErrorCode(REFUSED))
                        .toList());
    }

    private static Restriction<OffsetFetchResponseData> fetchOfOneGroup(Caller caller, OffsetFetchRequestData request) {
        caller.requireGroup(AclOperation.DESCRIBE, request.groupId());
        if (request.topics() == null) {
            return Restriction.complete(response -> response.setTopics(response.topics().stream()
                    .filter(topic -> caller.allowsTopic(AclOperation.DESCRIBE, topic.name()))
                    .toList()));
        }
        List<OffsetFetchRequestTopic> allowed = new ArrayList<>(request.topics());
        List<OffsetFetchRequestTopic> refused =
                caller.removeRefused(allowed, AclOperation.DESCRIBE, OffsetFetchRequestTopic::name);
        request.setTopics(allowed);
        return Restriction.complete(response -> {
            if (response.errorCode() != Errors.NONE.code()) {
                return;
            }
            List<OffsetFetchResponseTopic> topics = new ArrayList<>(response.topics());
            refused.forEach(topic -> topics.add(new OffsetFetchResponseTopic()
                    .setName(topic.name())
                    .setPartitions(topic.partitionIndexes().stream()
                            .map(index -> new OffsetFetchResponsePartition()
                                    .setPartitionIndex(index)
                                    .setCommittedOffset(NO_OFFSET)
                                    .setErrorCode(REFUSED))
                            .toList())));
            response.setTopics(topics);
        });
    }

    private static Restriction<OffsetDeleteResponseData> delete(Caller caller, OffsetDeleteRequestData request) {
        caller.requireGroup(AclOperation.DELETE, request.groupId());
        List<OffsetDeleteRequestTopic> refused =
                caller.removeRefused(request.topics(), AclOperation.READ, OffsetDeleteRequestTopic::name);
        return Restriction.complete(response -> {
            if (response.errorCode() != Errors.NONE.code()) {
                return;
            }
            for (OffsetDeleteRequestTopic topic : refused) {
                OffsetDeleteResponseTopic result = new OffsetDeleteResponseTopic().setName(topic.name());
                topic.partitions()
                        .forEach(partition -> result.partitions()
                                .add(new OffsetDeleteResponsePartition()
                                        .setPartitionIndex(partition.partitionIndex())
                                        .setErrorCode(REFUSED)));
                response.topics().add(result);
            }
        });
    }
}
