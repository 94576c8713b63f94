package io.millrace.coordinator.group.offsets;

import io.millrace.coordinator.group.record.OffsetCommitValue;
import io.millrace.coordinator.group.state.GroupStore;
import io.millrace.metadata.ClusterImage;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.jspecify.annotations.Nullable;

/**
 * Serves one group of an OffsetFetch request. A group that does not exist, and a partition without a committed offset,
 * return offset -1 without an error. If the client requires stable offsets (KIP-447), an offset that an open
 * transaction can still change returns UNSTABLE_OFFSET_COMMIT.
 */
public record OffsetFetch(GroupStore store, OffsetRequestValidation validation, Supplier<ClusterImage> image) {

    public OffsetFetchResponseGroup fetch(OffsetFetchRequestGroup request, boolean requireStable) {
        String groupId = request.groupId();
        OffsetFetchResponseGroup response = new OffsetFetchResponseGroup().setGroupId(groupId);
        Errors error = validation.validateFetch(store.group(groupId), request);
        if (error != Errors.NONE) {
            return response.setErrorCode(error.code());
        }
        List<OffsetFetchRequestTopics> topics = request.topics();
        return response.setTopics(
                topics == null
                        ? allOffsets(groupId, requireStable)
                        : topics.stream()
                                .map(topic -> offsets(groupId, topic, requireStable))
                                .toList());
    }

    private List<OffsetFetchResponseTopics> allOffsets(String groupId, boolean requireStable) {
        Map<String, OffsetFetchResponseTopics> topics = new TreeMap<>();
        new VisibleOffsets(store, image.get())
                .forEach(
                        groupId,
                        (partition, value) -> topics.computeIfAbsent(
                                        partition.topic(), name -> new OffsetFetchResponseTopics().setName(name))
                                .partitions()
                                .add(response(groupId, partition, value, requireStable)));
        topics.values()
                .forEach(topic -> topic.partitions()
                        .sort(Comparator.comparingInt(OffsetFetchResponsePartitions::partitionIndex)));
        return List.copyOf(topics.values());
    }

    private OffsetFetchResponseTopics offsets(String groupId, OffsetFetchRequestTopics topic, boolean requireStable) {
        VisibleOffsets visible = new VisibleOffsets(store, image.get());
        return new OffsetFetchResponseTopics()
                .setTopicId(topic.topicId())
                .setName(topic.name())
                .setPartitions(topic.partitionIndexes().stream()
                        .map(index -> new TopicPartition(topic.name(), index))
                        .map(partition -> response(
                                groupId,
                                partition,
                                ofTopic(visible.get(groupId, partition), topic.topicId()),
                                requireStable))
                        .toList());
    }

    /** Null if there is no offset, or if it was committed for a deleted topic of the same name. */
    private static @Nullable OffsetCommitValue ofTopic(@Nullable OffsetCommitValue value, Uuid topicId) {
        return value != null && VisibleOffsets.isOtherTopic(value.topicId(), topicId) ? null : value;
    }

    private OffsetFetchResponsePartitions response(
            String groupId, TopicPartition partition, @Nullable OffsetCommitValue value, boolean requireStable) {
        OffsetFetchResponsePartitions response =
                new OffsetFetchResponsePartitions().setPartitionIndex(partition.partition());
        boolean isUnstable = requireStable && store.hasPendingOffset(groupId, partition);
        return value == null || isUnstable
                ? response.setCommittedOffset(OffsetFetchResponse.INVALID_OFFSET)
                        .setCommittedLeaderEpoch(OffsetCommitValue.NONE)
                        .setMetadata(OffsetFetchResponse.NO_METADATA)
                        .setErrorCode((isUnstable ? Errors.UNSTABLE_OFFSET_COMMIT : Errors.NONE).code())
                : response.setCommittedOffset(value.offset())
                        .setCommittedLeaderEpoch(value.leaderEpoch())
                        .setMetadata(value.metadata());
    }
}
