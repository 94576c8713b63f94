package io.millrace.queues.handlers;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.Futures;
import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.group.record.ShareStateTopic;
import io.millrace.coordinator.group.share.ShareGroupPartitions;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareStateRequest;
import io.millrace.coordinator.share.ShareStateResult;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ReadOnly;
import io.millrace.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * AlterShareGroupOffsets, version 0: sets where a share group without members starts to read (KIP-932). Creates the
 * group if it does not exist.
 */
public record AlterShareGroupOffsetsHandler(ShareGroupOffsets offsets)
        implements ApiHandler<AlterShareGroupOffsetsRequestData> {
    @Override
    public Class<AlterShareGroupOffsetsRequestData> requestType() {
        return AlterShareGroupOffsetsRequestData.class;
    }

    @Override
    public CompletionStage<AlterShareGroupOffsetsResponseData> handle(
            RequestContext context, AlterShareGroupOffsetsRequestData request) {
        String groupId = request.groupId();
        ClusterImage image = offsets.image().get();
        List<ShareStateTopic> known = request.topics().stream()
                .map(topic -> known(image.topics().get(topic.topicName()), topic))
                .filter(topic -> !topic.partitions().isEmpty())
                .toList();
        if (groupId == null || groupId.isEmpty()) {
            return CompletableFuture.completedFuture(error(Errors.INVALID_GROUP_ID));
        }
        Optional<String> refusal =
                offsets.refusal(context, groupId, known.stream().map(ShareStateTopic::name));
        if (refusal.isPresent()) {
            return CompletableFuture.completedFuture(
                    error(Errors.POLICY_VIOLATION).setErrorMessage(refusal.get()));
        }
        return addPartitions(image, groupId, known)
                .thenCompose(failure -> failure == Errors.NONE || known.isEmpty()
                        ? Futures.collect(request.topics().stream()
                                        .map(topic ->
                                                alter(groupId, image.topics().get(topic.topicName()), topic))
                                        .toList())
                                .thenApply(AlterShareGroupOffsetsHandler::response)
                        : CompletableFuture.completedFuture(error(failure)));
    }

    /** A standby copies the offsets of a queue also while the queue has members. */
    private CompletableFuture<Errors> addPartitions(ClusterImage image, String groupId, List<ShareStateTopic> topics) {
        boolean areUnused = !topics.isEmpty()
                && topics.stream().allMatch(topic -> ReadOnly.copiesOffsets(image, groupId, topic.name()));
        List<CompletableFuture<ShareGroupPartitions>> changes = areUnused
                ? topics.stream()
                        .map(topic -> offsets.groups().addSharePartitions(groupId, topic))
                        .toList()
                : List.of(offsets.groups().changeSharePartitions(groupId, topics, Set.of()));
        return Futures.collect(changes)
                .thenApply(results -> results.stream()
                        .map(ShareGroupPartitions::error)
                        .filter(error -> error != Errors.NONE)
                        .findFirst()
                        .orElse(Errors.NONE));
    }

    private static AlterShareGroupOffsetsResponseData error(Errors error) {
        return new AlterShareGroupOffsetsResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(error.message());
    }

    private static AlterShareGroupOffsetsResponseData response(List<AlterShareGroupOffsetsResponseTopic> topics) {
        AlterShareGroupOffsetsResponseData response = new AlterShareGroupOffsetsResponseData();
        topics.forEach(response.responses()::add);
        return response;
    }

    private static boolean exists(@Nullable TopicImage topic, int partition) {
        return topic != null && topic.hasPartition(partition);
    }

    private static ShareStateTopic known(@Nullable TopicImage image, AlterShareGroupOffsetsRequestTopic topic) {
        return image == null
                ? new ShareStateTopic(Uuid.ZERO_UUID, topic.topicName(), List.of())
                : new ShareStateTopic(
                        image.id(),
                        topic.topicName(),
                        topic.partitions().stream()
                                .map(AlterShareGroupOffsetsRequestPartition::partitionIndex)
                                .filter(index -> exists(image, index))
                                .sorted()
                                .distinct()
                                .toList());
    }

    private CompletableFuture<AlterShareGroupOffsetsResponseTopic> alter(
            String groupId, @Nullable TopicImage image, AlterShareGroupOffsetsRequestTopic topic) {
        List<CompletableFuture<AlterShareGroupOffsetsResponsePartition>> partitions = new ArrayList<>();
        for (AlterShareGroupOffsetsRequestPartition partition : topic.partitions()) {
            int index = partition.partitionIndex();
            CompletableFuture<Errors> result = image != null && exists(image, index)
                    ? alter(new SharePartitionKey(groupId, image.id(), index), partition.startOffset())
                    : CompletableFuture.completedFuture(Errors.UNKNOWN_TOPIC_OR_PARTITION);
            partitions.add(result.thenApply(error -> new AlterShareGroupOffsetsResponsePartition()
                    .setPartitionIndex(index)
                    .setErrorCode(error.code())
                    .setErrorMessage(error.message())));
        }
        return Futures.collect(partitions)
                .thenApply(results -> new AlterShareGroupOffsetsResponseTopic()
                        .setTopicName(topic.topicName())
                        .setTopicId(image == null ? Uuid.ZERO_UUID : image.id())
                        .setPartitions(results));
    }

    /** The higher state epoch keeps a leader that still knows the earlier state from writing it. */
    private CompletableFuture<Errors> alter(SharePartitionKey key, long startOffset) {
        return offsets.states()
                .submit(new ShareStateRequest.Summarize(key))
                .thenCompose(before -> before.error() == Errors.NONE
                        ? offsets.states()
                                .submit(new ShareStateRequest.Initialize(
                                        key, before.state().stateEpoch() + 1, startOffset))
                        : CompletableFuture.completedFuture(before))
                .thenApply(ShareStateResult::error);
    }
}
