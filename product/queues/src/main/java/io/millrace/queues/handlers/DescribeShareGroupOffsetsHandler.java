package io.millrace.queues.handlers;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.Futures;
import io.millrace.broker.api.LatestOffsets.Latest;
import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.group.record.ShareStateTopic;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareState;
import io.millrace.coordinator.share.ShareStateRequest;
import io.millrace.coordinator.share.ShareStateResult;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * DescribeShareGroupOffsets, versions 0 and 1 (KIP-932, KIP-1226): returns where share groups are in their partitions,
 * and how many records wait for them. Partitions without state have no offset, which is not an error.
 */
public record DescribeShareGroupOffsetsHandler(ShareGroupOffsets offsets)
        implements ApiHandler<DescribeShareGroupOffsetsRequestData> {
    private static final long UNKNOWN_LAG = -1;

    @Override
    public Class<DescribeShareGroupOffsetsRequestData> requestType() {
        return DescribeShareGroupOffsetsRequestData.class;
    }

    @Override
    public CompletionStage<DescribeShareGroupOffsetsResponseData> handle(
            RequestContext context, DescribeShareGroupOffsetsRequestData request) {
        return Futures.collect(request.groups().stream().map(this::describe).toList())
                .thenApply(new DescribeShareGroupOffsetsResponseData()::setGroups);
    }

    private CompletableFuture<DescribeShareGroupOffsetsResponseGroup> describe(
            DescribeShareGroupOffsetsRequestGroup group) {
        String groupId = group.groupId();
        List<DescribeShareGroupOffsetsRequestTopic> requested = group.topics();
        if (requested != null) {
            return describe(group, requested);
        }
        return offsets.groups().sharePartitions(groupId).thenCompose(found -> {
            if (found.error() != Errors.NONE && found.error() != Errors.GROUP_ID_NOT_FOUND) {
                return CompletableFuture.completedFuture(new DescribeShareGroupOffsetsResponseGroup()
                        .setGroupId(groupId)
                        .setErrorCode(found.error().code())
                        .setErrorMessage(found.error().message()));
            }
            ClusterImage image = offsets.image().get();
            return describe(
                    group,
                    found.topics().stream()
                            .filter(topic -> image.topicNames().containsKey(topic.id()))
                            .map(DescribeShareGroupOffsetsHandler::request)
                            .toList());
        });
    }

    private static DescribeShareGroupOffsetsRequestTopic request(ShareStateTopic topic) {
        return new DescribeShareGroupOffsetsRequestTopic()
                .setTopicName(topic.name())
                .setPartitions(topic.partitions());
    }

    /** The state of one partition; that of an unknown topic is {@link ShareState#NONE}. */
    private record Found(TopicPartition partition, ShareStateResult result) {
        /** Whether the number of waiting records can be computed. */
        boolean hasLag() {
            return result.error() == Errors.NONE
                    && result.state().startOffset() != ShareState.NO_OFFSET
                    && result.state().finishedCount() >= 0;
        }
    }

    private CompletableFuture<DescribeShareGroupOffsetsResponseGroup> describe(
            DescribeShareGroupOffsetsRequestGroup group, List<DescribeShareGroupOffsetsRequestTopic> topics) {
        String groupId = group.groupId();
        ClusterImage image = offsets.image().get();
        List<CompletableFuture<Found>> reads = new ArrayList<>();
        for (DescribeShareGroupOffsetsRequestTopic topic : topics) {
            TopicImage known = image.topics().get(topic.topicName());
            for (int index : topic.partitions()) {
                TopicPartition partition = new TopicPartition(topic.topicName(), index);
                reads.add(
                        known == null
                                ? CompletableFuture.completedFuture(
                                        new Found(partition, ShareStateResult.of(ShareState.NONE)))
                                : read(partition, new SharePartitionKey(groupId, known.id(), index)));
            }
        }
        return Futures.collect(reads)
                .thenCompose(found -> offsets.latest()
                        .of(found.stream()
                                .filter(Found::hasLag)
                                .map(Found::partition)
                                .toList())
                        .thenApply(latest -> response(groupId, image, topics, found, latest)));
    }

    private CompletableFuture<Found> read(TopicPartition partition, SharePartitionKey key) {
        return offsets.states()
                .submit(new ShareStateRequest.Summarize(key))
                .thenApply(result -> new Found(partition, result));
    }

    private static DescribeShareGroupOffsetsResponseGroup response(
            String groupId,
            ClusterImage image,
            List<DescribeShareGroupOffsetsRequestTopic> topics,
            List<Found> found,
            Map<TopicPartition, Latest> latest) {
        List<DescribeShareGroupOffsetsResponseTopic> results = new ArrayList<>();
        int next = 0;
        for (DescribeShareGroupOffsetsRequestTopic topic : topics) {
            TopicImage known = image.topics().get(topic.topicName());
            int end = next + topic.partitions().size();
            results.add(new DescribeShareGroupOffsetsResponseTopic()
                    .setTopicName(topic.topicName())
                    .setTopicId(known == null ? Uuid.ZERO_UUID : known.id())
                    .setPartitions(found.subList(next, end).stream()
                            .map(state -> response(state, latest.get(state.partition())))
                            .toList()));
            next = end;
        }
        return new DescribeShareGroupOffsetsResponseGroup().setGroupId(groupId).setTopics(results);
    }

    /** @param latest null if the partition has no lag */
    private static DescribeShareGroupOffsetsResponsePartition response(Found found, @Nullable Latest latest) {
        DescribeShareGroupOffsetsResponsePartition response = new DescribeShareGroupOffsetsResponsePartition()
                .setPartitionIndex(found.partition().partition());
        Errors error = latest == null ? found.result().error() : latest.error();
        if (error != Errors.NONE) {
            return response.setErrorCode(error.code()).setErrorMessage(error.message());
        }
        ShareState state = found.result().state();
        long lag = latest == null ? UNKNOWN_LAG : latest.offset() - state.startOffset() - state.finishedCount();
        return response.setStartOffset(state.startOffset())
                .setLeaderEpoch(state.leaderEpoch())
                .setLag(lag);
    }
}
