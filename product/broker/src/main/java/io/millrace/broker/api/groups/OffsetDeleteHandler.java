package io.millrace.broker.api.groups;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.ReadOnly;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopicCollection;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponsePartition;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopicCollection;
import org.apache.kafka.common.protocol.Errors;

/**
 * OffsetDelete, version 0 (KIP-496). The group coordinator is called even if none of the partitions exists: an error of
 * the group, such as GROUP_ID_NOT_FOUND, replaces the results of the partitions.
 */
public record OffsetDeleteHandler(MetadataLog metadata, GroupCoordinator groups)
        implements ApiHandler<OffsetDeleteRequestData> {
    @Override
    public Class<OffsetDeleteRequestData> requestType() {
        return OffsetDeleteRequestData.class;
    }

    @Override
    public CompletionStage<OffsetDeleteResponseData> handle(RequestContext context, OffsetDeleteRequestData request) {
        ClusterImage image = metadata.image();
        if (!context.access().isBroker()
                && request.topics().stream()
                        .anyMatch(topic -> ReadOnly.group(image, request.groupId(), topic.name())
                                .isPresent())) {
            return CompletableFuture.completedFuture(
                    new OffsetDeleteResponseData().setErrorCode(Errors.POLICY_VIOLATION.code()));
        }
        OffsetDeleteRequestTopicCollection known = new OffsetDeleteRequestTopicCollection();
        OffsetDeleteResponseTopicCollection rejected = new OffsetDeleteResponseTopicCollection();
        request.topics().forEach(topic -> split(image, topic, known, rejected));
        request.setTopics(known);
        return groups.deleteOffsets(ClientInfo.of(context), request).thenApply(response -> merge(response, rejected));
    }

    private static void split(
            ClusterImage image,
            OffsetDeleteRequestTopic topic,
            OffsetDeleteRequestTopicCollection known,
            OffsetDeleteResponseTopicCollection rejected) {
        int partitionCount = image.topic(topic.name())
                .map(found -> found.partitions().size())
                .orElse(0);
        OffsetDeleteRequestTopic knownPartitions = new OffsetDeleteRequestTopic().setName(topic.name());
        for (OffsetDeleteRequestPartition partition : topic.partitions()) {
            if (partition.partitionIndex() >= 0 && partition.partitionIndex() < partitionCount) {
                knownPartitions.partitions().add(partition);
            } else {
                responseTopic(rejected, topic.name())
                        .partitions()
                        .add(new OffsetDeleteResponsePartition()
                                .setPartitionIndex(partition.partitionIndex())
                                .setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code()));
            }
        }
        if (!knownPartitions.partitions().isEmpty()) {
            known.add(knownPartitions);
        }
    }

    private static OffsetDeleteResponseTopic responseTopic(OffsetDeleteResponseTopicCollection topics, String name) {
        OffsetDeleteResponseTopic topic = topics.find(name);
        if (topic == null) {
            topic = new OffsetDeleteResponseTopic().setName(name);
            topics.add(topic);
        }
        return topic;
    }

    private static OffsetDeleteResponseData merge(
            OffsetDeleteResponseData response, OffsetDeleteResponseTopicCollection rejected) {
        if (response.errorCode() != Errors.NONE.code()) {
            return response;
        }
        for (OffsetDeleteResponseTopic topic : rejected) {
            topic.partitions()
                    .forEach(partition -> responseTopic(response.topics(), topic.name())
                            .partitions()
                            .add(partition.duplicate()));
        }
        return response;
    }
}
