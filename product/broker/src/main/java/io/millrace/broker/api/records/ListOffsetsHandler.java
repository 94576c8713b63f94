package io.millrace.broker.api.records;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.DamagedReads;
import io.millrace.broker.api.RequestContext;
import io.millrace.replication.Replicas;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.LogPosition;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.PartitionLog.TimestampedOffset;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * ListOffsets, versions 1 to 11. The special timestamps are -1 latest, -2 earliest, -3 the record with the largest
 * timestamp (KIP-734, version 7), -4 earliest local (KIP-405, version 8), -5 latest tiered (KIP-1005, version 9) and -6
 * earliest pending upload (KIP-1023, version 11). Leader epochs since version 4 (KIP-320).
 *
 * <p>Without tiered storage the last two return no offset, and earliest local is the same as earliest.
 */
public final class ListOffsetsHandler implements ApiHandler<ListOffsetsRequestData> {
    private static final long LATEST = -1;
    private static final long EARLIEST = -2;
    private static final long MAX_TIMESTAMP = -3;
    private static final long EARLIEST_LOCAL = -4;
    private static final long LATEST_TIERED = -5;
    private static final long EARLIEST_PENDING_UPLOAD = -6;
    private static final int CONSUMER = -1;
    private static final short FIRST_VERSION_WITH_LEADER_EPOCH = 4;
    private static final short FIRST_VERSION_WITH_OFFSET_NOT_AVAILABLE = 5;
    private static final int UNKNOWN = -1;

    private final Replicas replicas;

    public ListOffsetsHandler(Replicas replicas) {
        this.replicas = replicas;
    }

    @Override
    public ApiKeys key() {
        return ApiKeys.LIST_OFFSETS;
    }

    @Override
    public Class<ListOffsetsRequestData> requestType() {
        return ListOffsetsRequestData.class;
    }

    @Override
    public CompletionStage<ListOffsetsResponseData> handle(RequestContext context, ListOffsetsRequestData request) {
        if (request.isolationLevel() < 0 || request.isolationLevel() > IsolationLevel.READ_COMMITTED.id()) {
            throw new InvalidRequestException("Unknown isolation level " + request.isolationLevel() + ".");
        }
        CompletableFuture<ListOffsetsResponseData> response = new CompletableFuture<>();
        LogOpener logs = new LogOpener();
        for (ListOffsetsTopic topic : request.topics()) {
            topic.partitions()
                    .forEach(requested -> logs.add(replicas.partition(topic.name(), requested.partitionIndex())));
        }
        logs.whenReady(context, () -> {
            if (needsSearch(request)) {
                context.blocking().execute(() -> complete(response, context, request));
            } else {
                complete(response, context, request);
            }
        });
        return response;
    }

    /** Searching a log by timestamp reads its segments, which may block. */
    private static boolean needsSearch(ListOffsetsRequestData request) {
        return request.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .anyMatch(requested -> requested.timestamp() >= 0 || requested.timestamp() == MAX_TIMESTAMP);
    }

    private void complete(
            CompletableFuture<ListOffsetsResponseData> future, RequestContext context, ListOffsetsRequestData request) {
        try {
            future.complete(response(context.apiVersion(), request));
        } catch (RuntimeException e) {
            future.completeExceptionally(e);
        }
    }

    private ListOffsetsResponseData response(short version, ListOffsetsRequestData request) {
        Set<TopicPartition> seen = new HashSet<>();
        Set<TopicPartition> duplicates = new HashSet<>();
        request.topics()
                .forEach(topic -> topic.partitions().forEach(requested -> {
                    TopicPartition partition = new TopicPartition(topic.name(), requested.partitionIndex());
                    if (!seen.add(partition)) {
                        duplicates.add(partition);
                    }
                }));
        ListOffsetsResponseData response = new ListOffsetsResponseData();
        for (ListOffsetsTopic topic : request.topics()) {
            ListOffsetsTopicResponse topicResponse = new ListOffsetsTopicResponse().setName(topic.name());
            for (ListOffsetsPartition requested : topic.partitions()) {
                TopicPartition partition = new TopicPartition(topic.name(), requested.partitionIndex());
                if (!duplicates.contains(partition)) {
                    topicResponse.partitions().add(listOffset(version, request, topic, requested));
                } else if (seen.remove(partition)) {
                    topicResponse.partitions().add(error(requested, Errors.INVALID_REQUEST));
                }
            }
            response.topics().add(topicResponse);
        }
        return response;
    }

    private ListOffsetsPartitionResponse listOffset(
            short version, ListOffsetsRequestData request, ListOffsetsTopic topic, ListOffsetsPartition requested) {
        if (requested.timestamp() < 0 && version < firstVersionOf(requested.timestamp())) {
            return error(requested, Errors.UNSUPPORTED_VERSION);
        }
        var topicReplicas = replicas.topic(topic.name());
        if (topicReplicas == null) {
            return error(requested, Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
        Partition partition = topicReplicas.partition(requested.partitionIndex());
        if (partition == null) {
            return error(requested, topicReplicas.missing(requested.partitionIndex()));
        }
        Errors error = partition.check(requested.currentLeaderEpoch());
        PartitionLog log = partition.logIfOpen();
        if (error != Errors.NONE || log == null) {
            return error(requested, error != Errors.NONE ? error : Errors.KAFKA_STORAGE_ERROR);
        }
        LogPosition limit = request.replicaId() == CONSUMER
                ? partition.limit(IsolationLevel.forId(request.isolationLevel()))
                : log.end();
        boolean mayBeIncomplete = request.replicaId() == CONSUMER && partition.isBehindEarlierLeader();
        try {
            Optional<TimestampedOffset> found = find(partition, log, requested.timestamp(), limit.offset());
            boolean isUncertain = mayBeIncomplete
                    && (requested.timestamp() == LATEST || (requested.timestamp() >= 0 && found.isEmpty()));
            return isUncertain ? error(requested, offsetNotAvailable(version)) : toResponse(version, requested, found);
        } catch (ApiException e) {
            return error(requested, DamagedReads.error(partition, e));
        }
    }

    /** A new leader may not know the current high watermark yet (KIP-207). */
    private static Errors offsetNotAvailable(short version) {
        return version >= FIRST_VERSION_WITH_OFFSET_NOT_AVAILABLE
                ? Errors.OFFSET_NOT_AVAILABLE
                : Errors.LEADER_NOT_AVAILABLE;
    }

    private static int firstVersionOf(long timestamp) {
        if (timestamp == LATEST || timestamp == EARLIEST) {
            return 1;
        } else if (timestamp == MAX_TIMESTAMP) {
            return 7;
        } else if (timestamp == EARLIEST_LOCAL) {
            return 8;
        } else if (timestamp == LATEST_TIERED) {
            return 9;
        }
        return timestamp == EARLIEST_PENDING_UPLOAD ? 11 : Integer.MAX_VALUE;
    }

    private static Optional<TimestampedOffset> find(
            Partition partition, PartitionLog log, long timestamp, long limitOffset) {
        if (timestamp == LATEST) {
            return Optional.of(new TimestampedOffset(UNKNOWN, limitOffset, partition.leaderEpoch()));
        } else if (timestamp == EARLIEST || timestamp == EARLIEST_LOCAL) {
            long start = log.logStartOffset();
            // An empty log has no epochs yet. Its first record will have the current one.
            int epochIfUnknown = start == log.end().offset() ? partition.leaderEpoch() : UNKNOWN;
            return Optional.of(
                    new TimestampedOffset(UNKNOWN, start, log.epochAt(start).orElse(epochIfUnknown)));
        } else if (timestamp == MAX_TIMESTAMP) {
            return log.maxTimestamp(limitOffset);
        }
        return timestamp >= 0 ? log.firstAtOrAfter(timestamp, limitOffset) : Optional.empty();
    }

    private static ListOffsetsPartitionResponse toResponse(
            short version, ListOffsetsPartition requested, Optional<TimestampedOffset> found) {
        ListOffsetsPartitionResponse result = error(requested, Errors.NONE);
        found.ifPresent(foundOffset -> {
            result.setTimestamp(foundOffset.timestampMs()).setOffset(foundOffset.offset());
            if (version >= FIRST_VERSION_WITH_LEADER_EPOCH) {
                result.setLeaderEpoch(foundOffset.leaderEpoch());
            }
        });
        return result;
    }

    private static ListOffsetsPartitionResponse error(ListOffsetsPartition requested, Errors error) {
        return new ListOffsetsPartitionResponse()
                .setPartitionIndex(requested.partitionIndex())
                .setErrorCode(error.code())
                .setTimestamp(UNKNOWN)
                .setOffset(UNKNOWN);
    }
}
