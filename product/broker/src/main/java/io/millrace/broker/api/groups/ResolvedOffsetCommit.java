package io.millrace.broker.api.groups;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ReadOnly;
import io.millrace.metadata.TopicImage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/**
 * The topics and partitions of an offset commit, looked up in the cluster image. Those that exist remain in the request
 * for the group coordinator, with both name and id of their topic. The others get their errors here.
 */
final class ResolvedOffsetCommit {
    private final ClusterImage image;
    private final boolean byId;
    private final Predicate<String> isRefused;
    private final List<OffsetCommitRequestTopic> existingTopics = new ArrayList<>();
    private final Map<Object, OffsetCommitResponseTopic> responseTopics = new LinkedHashMap<>();

    /**
     * @param request loses the topics and partitions that do not exist
     * @param isBroker whether a broker commits, as a standby does for the groups of its primary
     */
    ResolvedOffsetCommit(ClusterImage image, OffsetCommitRequestData request, boolean byId, boolean isBroker) {
        this.image = image;
        this.byId = byId;
        this.isRefused = topic -> isBroker
                ? ReadOnly.refusesOffsets(image, request.groupId(), topic)
                : ReadOnly.group(image, request.groupId(), topic).isPresent();
        request.topics().forEach(this::resolve);
        request.setTopics(existingTopics);
    }

    boolean isEmpty() {
        return existingTopics.isEmpty();
    }

    private void resolve(OffsetCommitRequestTopic topic) {
        Optional<TopicImage> topicImage = byId ? image.topic(topic.topicId()) : image.topic(topic.name());
        if (topicImage.isEmpty()) {
            Errors error = byId ? Errors.UNKNOWN_TOPIC_ID : Errors.UNKNOWN_TOPIC_OR_PARTITION;
            topic.partitions().forEach(partition -> reject(topic, partition, error));
        } else if (isRefused.test(topicImage.get().name())) {
            topic.setName(topicImage.get().name()).setTopicId(topicImage.get().id());
            topic.partitions().forEach(partition -> reject(topic, partition, Errors.POLICY_VIOLATION));
        } else {
            resolve(topic, topicImage.get());
        }
    }

    private void resolve(OffsetCommitRequestTopic topic, TopicImage topicImage) {
        topic.setName(topicImage.name()).setTopicId(topicImage.id());
        List<OffsetCommitRequestPartition> existingPartitions = new ArrayList<>();
        for (OffsetCommitRequestPartition partition : topic.partitions()) {
            if (topicImage.hasPartition(partition.partitionIndex())) {
                existingPartitions.add(partition);
            } else {
                reject(topic, partition, Errors.UNKNOWN_TOPIC_OR_PARTITION);
            }
        }
        if (!existingPartitions.isEmpty()) {
            existingTopics.add(topic.setPartitions(existingPartitions));
        }
    }

    private void reject(OffsetCommitRequestTopic topic, OffsetCommitRequestPartition partition, Errors error) {
        responseTopic(topic.name(), topic.topicId())
                .partitions()
                .add(new OffsetCommitResponsePartition()
                        .setPartitionIndex(partition.partitionIndex())
                        .setErrorCode(error.code()));
    }

    private OffsetCommitResponseTopic responseTopic(String name, Uuid id) {
        return responseTopics.computeIfAbsent(
                byId ? id : name,
                key -> new OffsetCommitResponseTopic().setName(name).setTopicId(id));
    }

    /** Combines the coordinator's results with the errors of this class. */
    OffsetCommitResponseData merge(OffsetCommitResponseData committed) {
        for (OffsetCommitResponseTopic topic : committed.topics()) {
            Uuid id = image.topic(topic.name()).map(TopicImage::id).orElse(Uuid.ZERO_UUID);
            responseTopic(topic.name(), id).partitions().addAll(topic.partitions());
        }
        return response();
    }

    OffsetCommitResponseData response() {
        return new OffsetCommitResponseData().setTopics(List.copyOf(responseTopics.values()));
    }
}
