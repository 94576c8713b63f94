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
import io.millrace.metadata.TopicImage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * DeleteShareGroupOffsets, version 0: deletes what a share group without members has read of topics (KIP-932). When it
 * reads them again, it starts as for the first time.
 */
public record DeleteShareGroupOffsetsHandler(ShareGroupOffsets offsets)
        implements ApiHandler<DeleteShareGroupOffsetsRequestData> {
    @Override
    public Class<DeleteShareGroupOffsetsRequestData> requestType() {
        return DeleteShareGroupOffsetsRequestData.class;
    }

    @Override
    public CompletionStage<DeleteShareGroupOffsetsResponseData> handle(
            RequestContext context, DeleteShareGroupOffsetsRequestData request) {
        String groupId = request.groupId();
        if (groupId == null || groupId.isEmpty()) {
            return CompletableFuture.completedFuture(error("", Errors.INVALID_GROUP_ID));
        }
        Optional<String> refusal =
                offsets.refusal(context, groupId, request.topics().stream().map(topic -> topic.topicName()));
        if (refusal.isPresent()) {
            return CompletableFuture.completedFuture(
                    error(groupId, Errors.POLICY_VIOLATION).setErrorMessage(refusal.get()));
        }
        return offsets.groups().sharePartitions(groupId).thenCompose(group -> {
            if (group.error() != Errors.NONE || group.hasMembers()) {
                return CompletableFuture.completedFuture(
                        error(groupId, group.error() == Errors.NONE ? Errors.NON_EMPTY_GROUP : group.error()));
            }
            ClusterImage image = offsets.image().get();
            return Futures.collect(request.topics().stream()
                            .map(topic ->
                                    delete(groupId, group, image.topics().get(topic.topicName()), topic.topicName()))
                            .toList())
                    .thenCompose(results -> forget(groupId, results));
        });
    }

    private static DeleteShareGroupOffsetsResponseData error(String groupId, Errors error) {
        return new DeleteShareGroupOffsetsResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(
                        error == Errors.GROUP_ID_NOT_FOUND ? "Group " + groupId + " not found." : error.message());
    }

    private CompletableFuture<DeleteShareGroupOffsetsResponseTopic> delete(
            String groupId, ShareGroupPartitions group, @Nullable TopicImage image, String name) {
        DeleteShareGroupOffsetsResponseTopic response = new DeleteShareGroupOffsetsResponseTopic().setTopicName(name);
        if (image == null) {
            return CompletableFuture.completedFuture(response.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code())
                    .setErrorMessage(Errors.UNKNOWN_TOPIC_OR_PARTITION.message()));
        }
        List<ShareStateTopic> known = group.topics().stream()
                .filter(topic -> topic.id().equals(image.id()))
                .toList();
        if (known.isEmpty()) {
            return CompletableFuture.completedFuture(response.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code())
                    .setErrorMessage("There is no offset information to delete."));
        }
        return Futures.collect(known.getFirst().partitions().stream()
                        .map(index -> offsets.states()
                                .submit(new ShareStateRequest.Delete(
                                        new SharePartitionKey(groupId, image.id(), index))))
                        .toList())
                .thenApply(results -> {
                    Errors error = results.stream()
                            .map(ShareStateResult::error)
                            .filter(each -> each != Errors.NONE)
                            .findFirst()
                            .orElse(Errors.NONE);
                    return response.setTopicId(image.id())
                            .setErrorCode(error.code())
                            .setErrorMessage(error.message());
                });
    }

    /** Removes the topics from the group after their state, so that a failed request can be repeated. */
    private CompletableFuture<DeleteShareGroupOffsetsResponseData> forget(
            String groupId, List<DeleteShareGroupOffsetsResponseTopic> results) {
        Set<Uuid> deleted = results.stream()
                .filter(topic -> topic.errorCode() == Errors.NONE.code())
                .map(DeleteShareGroupOffsetsResponseTopic::topicId)
                .collect(Collectors.toSet());
        DeleteShareGroupOffsetsResponseData response = new DeleteShareGroupOffsetsResponseData().setResponses(results);
        return deleted.isEmpty()
                ? CompletableFuture.completedFuture(response)
                : offsets.groups()
                        .changeSharePartitions(groupId, List.of(), deleted)
                        .thenApply(
                                changed -> changed.error() == Errors.NONE ? response : error(groupId, changed.error()));
    }
}
