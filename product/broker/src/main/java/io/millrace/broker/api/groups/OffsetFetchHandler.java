package io.millrace.broker.api.groups;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.Futures;
import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.Errors;

/**
 * OffsetFetch, versions 1 to 10: committed offsets of one group, from version 8 on of several groups (KIP-447, 709,
 * 848). From version 10 on requests and responses contain topic ids; the group coordinator uses names.
 */
public record OffsetFetchHandler(MetadataLog metadata, GroupCoordinator groups)
        implements ApiHandler<OffsetFetchRequestData> {
    private static final short FIRST_VERSION_WITH_GROUPS = 8;
    private static final short FIRST_VERSION_WITH_TOPIC_IDS = 10;
    private static final long CATCH_UP_MS = 1_000;

    @Override
    public Class<OffsetFetchRequestData> requestType() {
        return OffsetFetchRequestData.class;
    }

    @Override
    public CompletionStage<OffsetFetchResponseData> handle(RequestContext context, OffsetFetchRequestData request) {
        ClusterImage image = metadata.image();
        List<String> unknown = image.deleted().kept().isEmpty() ? List.of() : unknownTopics(request, image);
        if (unknown.isEmpty()) {
            return fetchAll(context, request, Errors.NONE);
        }
        // Another broker may have told the client that a topic is restored. Without its offsets it would skip or repeat
        // records. Every unknown name waits, because a topic can be restored under another name.
        boolean hasDeleted =
                unknown.stream().anyMatch(name -> !image.deleted().named(name).isEmpty());
        return catchUp(context)
                .thenCompose(isCurrent -> fetchAll(
                        context, request, isCurrent || !hasDeleted ? Errors.NONE : Errors.COORDINATOR_NOT_AVAILABLE));
    }

    private static List<String> unknownTopics(OffsetFetchRequestData request, ClusterImage image) {
        Stream<String> names = Stream.concat(
                Stream.ofNullable(request.topics())
                        .flatMap(List::stream)
                        .map(OffsetFetchRequestData.OffsetFetchRequestTopic::name),
                request.groups().stream()
                        .flatMap(group -> Stream.ofNullable(group.topics()))
                        .flatMap(List::stream)
                        .map(OffsetFetchRequestTopics::name));
        return names.filter(name -> !name.isEmpty() && !image.topics().containsKey(name))
                .toList();
    }

    /** Completes with false if this broker cannot learn the latest metadata in time. */
    private CompletableFuture<Boolean> catchUp(RequestContext context) {
        CompletableFuture<Boolean> result = metadata.latest().handle((_, failure) -> failure == null);
        if (!result.isDone()) {
            var timeout =
                    context.eventLoop().schedule(() -> result.complete(false), CATCH_UP_MS, TimeUnit.MILLISECONDS);
            var _ = result.thenRun(() -> timeout.cancel(false));
        }
        return result;
    }

    private CompletableFuture<OffsetFetchResponseData> fetchAll(
            RequestContext context, OffsetFetchRequestData request, Errors refusal) {
        Function<OffsetFetchRequestGroup, CompletableFuture<OffsetFetchResponseGroup>> fetch =
                group -> refusal == Errors.NONE
                        ? fetch(context, group, request)
                        : CompletableFuture.completedFuture(new OffsetFetchResponseGroup()
                                .setGroupId(group.groupId())
                                .setErrorCode(refusal.code()));
        if (context.apiVersion() < FIRST_VERSION_WITH_GROUPS) {
            LegacyOffsetFetch single = new LegacyOffsetFetch(context.apiVersion(), request);
            return fetch.apply(single.group()).thenApply(single::response);
        }
        List<CompletableFuture<OffsetFetchResponseGroup>> results =
                request.groups().stream().map(fetch).toList();
        return Futures.collect(results).thenApply(new OffsetFetchResponseData()::setGroups);
    }

    private CompletableFuture<OffsetFetchResponseGroup> fetch(
            RequestContext context, OffsetFetchRequestGroup group, OffsetFetchRequestData request) {
        if (context.apiVersion() < FIRST_VERSION_WITH_TOPIC_IDS) {
            return groups.fetchOffsets(ClientInfo.of(context), group, request.requireStable());
        }
        ClusterImage image = metadata.image();
        List<OffsetFetchResponseTopics> unknown = new ArrayList<>();
        if (group.topics() != null) {
            group.setTopics(resolveNames(image, group.topics(), unknown));
        }
        return groups.fetchOffsets(ClientInfo.of(context), group, request.requireStable())
                .thenApply(fetched -> withIds(image, fetched, unknown));
    }

    private static List<OffsetFetchRequestTopics> resolveNames(
            ClusterImage image, List<OffsetFetchRequestTopics> topics, List<OffsetFetchResponseTopics> unknown) {
        List<OffsetFetchRequestTopics> known = new ArrayList<>();
        for (OffsetFetchRequestTopics topic : topics) {
            Optional<TopicImage> found = image.topic(topic.topicId());
            if (found.isPresent()) {
                known.add(topic.setName(found.get().name()));
            } else {
                unknown.add(unknownTopic(topic));
            }
        }
        return known;
    }

    private static OffsetFetchResponseTopics unknownTopic(OffsetFetchRequestTopics topic) {
        return new OffsetFetchResponseTopics()
                .setTopicId(topic.topicId())
                .setPartitions(topic.partitionIndexes().stream()
                        .map(index -> new OffsetFetchResponsePartitions()
                                .setPartitionIndex(index)
                                .setCommittedOffset(LegacyOffsetFetch.NO_OFFSET)
                                .setMetadata("")
                                .setErrorCode(Errors.UNKNOWN_TOPIC_ID.code()))
                        .toList());
    }

    /**
     * Adds topic ids to the response. Offsets of topics that have been deleted are left out, since these have no id.
     */
    private static OffsetFetchResponseGroup withIds(
            ClusterImage image, OffsetFetchResponseGroup fetched, List<OffsetFetchResponseTopics> unknown) {
        if (fetched.errorCode() != Errors.NONE.code()) {
            return fetched;
        }
        List<OffsetFetchResponseTopics> topics = new ArrayList<>();
        for (OffsetFetchResponseTopics topic : fetched.topics()) {
            Uuid id = image.topic(topic.name()).map(TopicImage::id).orElse(Uuid.ZERO_UUID);
            if (!id.equals(Uuid.ZERO_UUID)) {
                topics.add(topic.setTopicId(id));
            }
        }
        topics.addAll(unknown);
        return fetched.setTopics(topics);
    }
}
