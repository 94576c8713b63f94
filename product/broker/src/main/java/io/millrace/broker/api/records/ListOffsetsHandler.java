package io.millrace.broker.api.records;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.DamagedReads;
import io.millrace.broker.api.Futures;
import io.millrace.broker.api.LogOpener;
import io.millrace.broker.api.RequestContext;
import io.millrace.replication.Replicas;
import io.millrace.replication.partition.Partition;
import io.millrace.security.admission.TaskShares;
import io.millrace.storage.LogPosition;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.PartitionLog.TimestampedOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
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
import org.apache.kafka.common.protocol.Errors;

/**
 * ListOffsets, versions 1 to 11. The special timestamps are -1 latest, -2 earliest, -3 the record with the largest
 * timestamp (KIP-734, version 7), -4 earliest local (KIP-405, version 8), -5 latest tiered (KIP-1005, version 9) and -6
 * earliest pending upload (KIP-1023, version 11). Leader epochs since version 4 (KIP-320).
 *
 * <p>Without tiered storage the last two return no offset, and earliest local is the same as earliest. A search in tiered storage occupies
 * no thread while it waits, and ends with REQUEST_TIMED_OUT after the time limit (KIP-1075, version 10).
 */
public record ListOffsetsHandler(Replicas replicas, TaskShares searchShares)
        implements ApiHandler<ListOffsetsRequestData> {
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

    public ListOffsetsHandler(Replicas replicas) {
        this(replicas, new TaskShares());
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
                searchThreads(context).execute(() -> complete(response, context, request));
            } else {
                complete(response, context, request);
            }
        });
        return response;
    }

    private Executor searchThreads(RequestContext context) {
        return searchShares.of(context.access(), context.blocking());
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
            List<CompletableFuture<?>> searches = new ArrayList<>();
            ListOffsetsResponseData response = response(context, request, searches);
            var _ = Futures.allOf(searches).whenComplete((_, failure) -> {
                var _ = failure == null ? future.complete(response) : future.completeExceptionally(failure);
            });
        } catch (RuntimeException e) {
            future.completeExceptionally(e);
        }
    }

    /** @param searches gets the searches that still have to fill in their results */
    private ListOffsetsResponseData response(
            RequestContext context, ListOffsetsRequestData request, List<CompletableFuture<?>> searches) {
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
                    ListOffsetsPartitionResponse result = error(requested, Errors.NONE);
                    topicResponse.partitions().add(result);
                    listOffset(context, request, topic, requested, result).ifPresent(searches::add);
                } else if (seen.remove(partition)) {
                    topicResponse.partitions().add(error(requested, Errors.INVALID_REQUEST));
                }
            }
            response.topics().add(topicResponse);
        }
        return response;
    }

    /** Fills in the result of a partition, now or at the end of the returned search. */
    private Optional<CompletableFuture<?>> listOffset(
            RequestContext context,
            ListOffsetsRequestData request,
            ListOffsetsTopic topic,
            ListOffsetsPartition requested,
            ListOffsetsPartitionResponse result) {
        short version = context.apiVersion();
        Partition partition = replicas.partition(topic.name(), requested.partitionIndex());
        Errors error = partition == null ? missing(topic, requested) : partition.check(requested.currentLeaderEpoch());
        if (requested.timestamp() < 0 && version < firstVersionOf(requested.timestamp())) {
            error = Errors.UNSUPPORTED_VERSION;
        }
        PartitionLog log = partition == null ? null : partition.logIfOpen();
        if (error != Errors.NONE || partition == null || log == null) {
            result.setErrorCode((error != Errors.NONE ? error : Errors.KAFKA_STORAGE_ERROR).code());
            return Optional.empty();
        }
        // A last stable offset that stays before damage would tell clients that the partition ends there.
        IsolationLevel isolation = log.hasUnknownTransactions()
                ? IsolationLevel.READ_UNCOMMITTED
                : IsolationLevel.forId(request.isolationLevel());
        LogPosition limit = request.replicaId() == CONSUMER ? partition.limit(isolation) : log.end();
        boolean mayBeIncomplete = request.replicaId() == CONSUMER && partition.isBehindEarlierLeader();
        var search = find(context, partition, log, requested.timestamp(), limit.offset());
        CompletableFuture<?> filled = withTimeout(context, request, search).handle((found, failure) -> {
            if (failure != null) {
                return result.setErrorCode(searchError(partition, failure).code());
            }
            boolean isUncertain = mayBeIncomplete
                    && (requested.timestamp() == LATEST || (requested.timestamp() >= 0 && found.isEmpty()));
            return isUncertain ? result.setErrorCode(offsetNotAvailable(version).code()) : fill(result, version, found);
        });
        return filled.state() == Future.State.SUCCESS ? Optional.empty() : Optional.of(filled);
    }

    private Errors missing(ListOffsetsTopic topic, ListOffsetsPartition requested) {
        var topicReplicas = replicas.topic(topic.name());
        return topicReplicas == null
                ? Errors.UNKNOWN_TOPIC_OR_PARTITION
                : topicReplicas.missing(requested.partitionIndex());
    }

    /** Only the result is given up. The downloads go on, and serve the client's next attempt. */
    private <T> CompletableFuture<T> withTimeout(
            RequestContext context, ListOffsetsRequestData request, CompletableFuture<T> search) {
        if (search.isDone()) {
            return search;
        }
        long timeoutMs =
                request.timeoutMs() > 0 ? request.timeoutMs() : replicas.reads().searchTimeoutMs();
        CompletableFuture<T> limited = search.copy();
        Future<?> timer = context.eventLoop()
                .schedule(
                        () -> limited.completeExceptionally(Errors.REQUEST_TIMED_OUT.exception()),
                        timeoutMs,
                        TimeUnit.MILLISECONDS);
        return limited.whenComplete((_, _) -> timer.cancel(false));
    }

    private static Errors searchError(Partition partition, Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof ApiException known) {
            return DamagedReads.error(partition, known);
        }
        throw new CompletionException(cause);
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

    private CompletableFuture<Optional<TimestampedOffset>> find(
            RequestContext context, Partition partition, PartitionLog log, long timestamp, long limitOffset) {
        try {
            if (timestamp == MAX_TIMESTAMP) {
                return replicas.reads().maxTimestamp(log, limitOffset, searchThreads(context));
            } else if (timestamp >= 0) {
                return replicas.reads().firstAtOrAfter(log, timestamp, limitOffset, searchThreads(context));
            }
            return CompletableFuture.completedFuture(
                    timestamp == LATEST
                            ? Optional.of(new TimestampedOffset(UNKNOWN, limitOffset, partition.leaderEpoch()))
                            : boundary(log, timestamp).map(offset -> withEpoch(partition, log, offset)));
        } catch (ApiException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private Optional<Long> boundary(PartitionLog log, long timestamp) {
        if (timestamp == EARLIEST) {
            return Optional.of(log.logStartOffset());
        } else if (timestamp == EARLIEST_LOCAL) {
            return Optional.of(log.localStartOffset());
        } else if (!replicas.reads().isTiered(log)) {
            return Optional.empty();
        }
        OptionalLong remoteEnd = replicas.reads().remoteEndOffset(log);
        if (timestamp == LATEST_TIERED) {
            return remoteEnd.isPresent() ? Optional.of(remoteEnd.getAsLong() - 1) : Optional.empty();
        }
        return Optional.of(Math.max(remoteEnd.orElse(0), log.logStartOffset()));
    }

    private static TimestampedOffset withEpoch(Partition partition, PartitionLog log, long offset) {
        // An empty log has no epochs yet. Its first record will have the current one.
        int epochIfUnknown = offset == log.end().offset() ? partition.leaderEpoch() : UNKNOWN;
        return new TimestampedOffset(UNKNOWN, offset, log.epochAt(offset).orElse(epochIfUnknown));
    }

    private static ListOffsetsPartitionResponse fill(
            ListOffsetsPartitionResponse result, short version, Optional<TimestampedOffset> found) {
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
