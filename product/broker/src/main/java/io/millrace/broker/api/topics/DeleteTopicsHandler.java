package io.millrace.broker.api.topics;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.api.Futures;
import io.millrace.broker.api.RequestContext;
import io.millrace.broker.topics.DeletedTopicRetention;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/**
 * DeleteTopics, versions 1 to 6: deletes topics by name, from version 6 on also by id (KIP-4, 516, 599). They can be
 * restored for a while; then their files are deleted in the background.
 *
 * @param enabled delete.topic.enable
 */
public record DeleteTopicsHandler(MetadataLog metadata, boolean enabled, DeletedTopicRetention retention)
        implements ApiHandler<DeleteTopicsRequestData> {
    private static final short FIRST_VERSION_WITH_TOPIC_STATES = 6;
    private static final int FIRST_VERSION_WITH_QUOTA_ERROR = 5;
    private static final short FIRST_VERSION_WITH_DELETION_DISABLED = 3;

    @Override
    public Class<DeleteTopicsRequestData> requestType() {
        return DeleteTopicsRequestData.class;
    }

    @Override
    public CompletionStage<DeleteTopicsResponseData> handle(RequestContext context, DeleteTopicsRequestData request) {
        return CommandResults.latestImage(metadata).thenCompose(image -> delete(context, request, image));
    }

    private CompletableFuture<DeleteTopicsResponseData> delete(
            RequestContext context, DeleteTopicsRequestData request, ClusterImage image) {
        List<DeleteTopicState> topics = topics(context.apiVersion(), request);
        Map<Object, List<DeleteTopicState>> occurrences =
                topics.stream().collect(Collectors.groupingBy(topic -> identity(topic, image)));
        List<CompletableFuture<DeletableTopicResult>> results = new ArrayList<>();
        for (DeleteTopicState topic : topics) {
            List<DeleteTopicState> duplicates = occurrences.remove(identity(topic, image));
            if (duplicates != null) {
                results.add(delete(duplicates, image, new RequestOptions(context, request.timeoutMs())));
            }
        }
        return Futures.collect(results).thenApply(DeleteTopicsHandler::response);
    }

    private static List<DeleteTopicState> topics(short version, DeleteTopicsRequestData request) {
        return version >= FIRST_VERSION_WITH_TOPIC_STATES
                ? request.topics()
                : request.topicNames().stream()
                        .map(name -> new DeleteTopicState().setName(name))
                        .toList();
    }

    /**
     * The id of the topic, or its name if it does not exist. A name and an id of the same topic are recognised as
     * duplicates.
     */
    private static Object identity(DeleteTopicState topic, ClusterImage image) {
        if (topic.name() == null) {
            return topic.topicId();
        }
        return image.topic(topic.name()).<Object>map(TopicImage::id).orElse(topic.name());
    }

    private CompletableFuture<DeletableTopicResult> delete(
            List<DeleteTopicState> duplicates, ClusterImage image, RequestOptions options) {
        DeleteTopicState topic = duplicates.getFirst();
        Optional<TopicImage> topicImage =
                topic.name() == null ? image.topic(topic.topicId()) : image.topic(topic.name());
        Optional<ApiError> invalid = requestError(duplicates, topicImage, options);
        if (invalid.isPresent()) {
            String name =
                    duplicates.size() > 1 ? topicImage.map(TopicImage::name).orElse(topic.name()) : topic.name();
            return CompletableFuture.completedFuture(result(name, topic.topicId(), invalid.get()));
        }
        TopicImage existing = topicImage.orElseThrow();
        if (!new PartitionChangeQuota(options.context(), FIRST_VERSION_WITH_QUOTA_ERROR)
                .allows(existing.partitions().size())) {
            return CompletableFuture.completedFuture(result(
                    existing.name(),
                    existing.id(),
                    new ApiError(Errors.THROTTLING_QUOTA_EXCEEDED, PartitionLimits.QUOTA_MESSAGE)));
        }
        return CommandResults.submit(
                        metadata,
                        retention.deletion(image, existing, metadata.clock().millis()),
                        options.timeoutMs())
                .thenApply(error -> result(existing.name(), existing.id(), error));
    }

    private Optional<ApiError> requestError(
            List<DeleteTopicState> duplicates, Optional<TopicImage> topicImage, RequestOptions options) {
        DeleteTopicState topic = duplicates.getFirst();
        boolean byId = !topic.topicId().equals(Uuid.ZERO_UUID);
        if (!enabled) {
            return options.version() >= FIRST_VERSION_WITH_DELETION_DISABLED
                    ? Optional.of(new ApiError(Errors.TOPIC_DELETION_DISABLED))
                    : invalid("This version does not support topic deletion.");
        }
        if (byId == (topic.name() != null)) {
            return invalid(
                    byId
                            ? "You may not specify both topic name and topic id."
                            : "Neither topic name nor id were specified.");
        }
        if (duplicates.size() > 1) {
            return invalid(duplicateMessage(duplicates));
        }
        if (topicImage.isPresent() && InternalTopics.isSchemas(topicImage.get().id())) {
            return invalid(InternalTopics.SCHEMAS + " holds the schema registry and cannot be deleted."
                    + " Delete subjects with: millrace schema delete SUBJECT");
        }
        return topicImage.isPresent()
                ? Optional.empty()
                : Optional.of(new ApiError(byId ? Errors.UNKNOWN_TOPIC_ID : Errors.UNKNOWN_TOPIC_OR_PARTITION));
    }

    private static String duplicateMessage(List<DeleteTopicState> duplicates) {
        long byName = duplicates.stream().filter(topic -> topic.name() != null).count();
        if (byName == 0) {
            return "Duplicate topic id.";
        }
        return byName == duplicates.size()
                ? "Duplicate topic name."
                : "The provided topic name maps to an ID that was already supplied.";
    }

    private static Optional<ApiError> invalid(String message) {
        return Optional.of(new ApiError(Errors.INVALID_REQUEST, message));
    }

    private static DeletableTopicResult result(@Nullable String name, Uuid id, ApiError error) {
        return new DeletableTopicResult()
                .setName(name)
                .setTopicId(id)
                .setErrorCode(error.error().code())
                .setErrorMessage(CommandResults.errorMessage(error));
    }

    private static DeleteTopicsResponseData response(List<DeletableTopicResult> results) {
        DeleteTopicsResponseData response = new DeleteTopicsResponseData();
        results.forEach(response.responses()::add);
        return response;
    }

    private record RequestOptions(RequestContext context, int timeoutMs) {
        short version() {
            return context.apiVersion();
        }
    }
}
