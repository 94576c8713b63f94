package io.millrace.broker.api.records;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.Futures;
import io.millrace.broker.api.RequestContext;
import io.millrace.metadata.InternalTopics;
import io.millrace.protocol.ErrorMapping;
import io.millrace.replication.Replicas;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.LogConfig.Cleanup;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * DeleteRecords, versions 0 to 2 (KIP-107): advances the log start offset of partitions. The response is sent when no
 * replica can bring the records back.
 */
public record DeleteRecordsHandler(Replicas replicas) implements ApiHandler<DeleteRecordsRequestData> {
    private static final long TO_HIGH_WATERMARK = -1;
    private static final long UNKNOWN = -1;

    /** As in Kafka, the request's timeout is for followers. Without any, this limits the wait for a stalled disk. */
    private static final int DISK_TIMEOUT_MS = 60_000;

    @Override
    public Class<DeleteRecordsRequestData> requestType() {
        return DeleteRecordsRequestData.class;
    }

    @Override
    public CompletionStage<DeleteRecordsResponseData> handle(RequestContext context, DeleteRecordsRequestData request) {
        DeleteRecordsResponseData response = new DeleteRecordsResponseData();
        List<CompletableFuture<?>> deletions = new ArrayList<>();
        for (DeleteRecordsTopic topic : request.topics()) {
            DeleteRecordsTopicResult results = new DeleteRecordsTopicResult().setName(topic.name());
            response.topics().add(results);
            for (DeleteRecordsPartition requested : topic.partitions()) {
                DeleteRecordsPartitionResult result = new DeleteRecordsPartitionResult()
                        .setPartitionIndex(requested.partitionIndex())
                        .setLowWatermark(UNKNOWN);
                results.partitions().add(result);
                deletions.add(delete(context, request.timeoutMs(), topic.name(), requested)
                        .handle((logStartOffset, failure) -> setOutcome(result, logStartOffset, failure)));
            }
        }
        return Futures.allOf(deletions).thenApply(_ -> response);
    }

    private static DeleteRecordsPartitionResult setOutcome(
            DeleteRecordsPartitionResult result, @Nullable Long logStartOffset, @Nullable Throwable failure) {
        return failure == null && logStartOffset != null
                ? result.setLowWatermark(logStartOffset)
                : result.setErrorCode(
                        failure == null
                                ? Errors.NONE.code()
                                : ErrorMapping.error(failure).code());
    }

    private static CompletableFuture<Long> withTimeout(
            RequestContext context, int timeoutMs, CompletableFuture<Long> deletion) {
        if (deletion.isDone()) {
            return deletion;
        }
        Future<?> timer = context.eventLoop()
                .schedule(
                        () -> deletion.completeExceptionally(new TimeoutException(
                                "Records were not deleted on all replicas within " + timeoutMs + " ms")),
                        Math.max(0, timeoutMs),
                        TimeUnit.MILLISECONDS);
        return deletion.whenComplete((_, _) -> timer.cancel(false));
    }

    private CompletableFuture<Long> delete(
            RequestContext context, int timeoutMs, String topic, DeleteRecordsPartition requested) {
        boolean hasFollowers = Optional.ofNullable(replicas.topic(topic))
                .map(found -> found.partition(requested.partitionIndex()))
                .filter(partition ->
                        partition.leaderAndEpoch().image().replicas().size() > 1)
                .isPresent();
        return withTimeout(
                context,
                hasFollowers ? timeoutMs : Math.max(timeoutMs, DISK_TIMEOUT_MS),
                deleteBefore(new TopicPartition(topic, requested.partitionIndex()), requested.offset(), false));
    }

    /**
     * Completes with the new log start offset. The caller checks the permissions and limits the time.
     *
     * @param isReadOnly the state in which the topic must be. Clients purge writable topics, and a standby purges its copies
     */
    public CompletableFuture<Long> deleteBefore(TopicPartition id, long requested, boolean isReadOnly) {
        var topicReplicas = replicas.topic(id.topic());
        if (topicReplicas == null) {
            return failed(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
        if (InternalTopics.contains(id.topic(), topicReplicas.topicId())) {
            return failed(Errors.INVALID_TOPIC_EXCEPTION);
        }
        Partition partition = topicReplicas.partition(id.partition());
        if (partition == null) {
            return failed(topicReplicas.missing(id.partition()));
        }
        Errors error = partition.check(-1);
        if (error != Errors.NONE) {
            return failed(error);
        }
        if (partition.isReadOnly() != isReadOnly) {
            return failed(Errors.POLICY_VIOLATION);
        }
        Cleanup cleanup = partition.settings().log().cleanup();
        if (cleanup.compacts() && !cleanup.deletes()) {
            return failed(Errors.POLICY_VIOLATION);
        }
        CompletableFuture<Long> deletion = new CompletableFuture<>();
        var _ = partition.log().whenComplete((_, failure) -> {
            long highWatermark = partition.highWatermark().offset();
            long offset = requested == TO_HIGH_WATERMARK ? highWatermark : requested;
            if (failure != null) {
                deletion.completeExceptionally(failure);
            } else if (offset < 0 || offset > highWatermark) {
                deletion.completeExceptionally(Errors.OFFSET_OUT_OF_RANGE.exception());
            } else {
                partition.deleteBefore(offset, deletion);
            }
        });
        return deletion;
    }

    private static CompletableFuture<Long> failed(Errors error) {
        return CompletableFuture.failedFuture(error.exception());
    }
}
