package io.millrace.broker.api.topics;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.api.RequestContext;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingPartitionReassignment;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingTopicReassignment;

/**
 * ListPartitionReassignments, version 0 (KIP-455). The response contains only partitions that exist and are being
 * reassigned.
 */
public record ListPartitionReassignmentsHandler(MetadataLog metadata)
        implements ApiHandler<ListPartitionReassignmentsRequestData> {
    @Override
    public Class<ListPartitionReassignmentsRequestData> requestType() {
        return ListPartitionReassignmentsRequestData.class;
    }

    @Override
    public CompletionStage<ListPartitionReassignmentsResponseData> handle(
            RequestContext context, ListPartitionReassignmentsRequestData request) {
        return CommandResults.latestImage(metadata).thenApply(image -> response(image, request));
    }

    private static ListPartitionReassignmentsResponseData response(
            ClusterImage image, ListPartitionReassignmentsRequestData request) {
        Stream<OngoingTopicReassignment> topics = request.topics() == null
                ? image.topics().values().stream()
                        .map(topic -> ongoing(
                                topic, IntStream.range(0, topic.partitions().size())))
                : request.topics().stream()
                        .flatMap(requested -> image.topic(requested.name()).stream()
                                .map(topic -> ongoing(
                                        topic,
                                        requested.partitionIndexes().stream()
                                                .mapToInt(Integer::intValue)
                                                .filter(index -> topic.hasPartition(index)))));
        return new ListPartitionReassignmentsResponseData()
                .setErrorMessage(null)
                .setTopics(topics.filter(topic -> !topic.partitions().isEmpty()).toList());
    }

    private static OngoingTopicReassignment ongoing(TopicImage topic, IntStream indexes) {
        List<OngoingPartitionReassignment> partitions = indexes.filter(
                        index -> topic.partitions().get(index).isReassigning())
                .mapToObj(index -> ongoing(index, topic.partitions().get(index)))
                .toList();
        return new OngoingTopicReassignment().setName(topic.name()).setPartitions(partitions);
    }

    private static OngoingPartitionReassignment ongoing(int index, PartitionImage partition) {
        return new OngoingPartitionReassignment()
                .setPartitionIndex(index)
                .setReplicas(partition.replicas())
                .setAddingReplicas(partition.reassignment().newTargets())
                .setRemovingReplicas(partition.reassignment().removing());
    }
}
