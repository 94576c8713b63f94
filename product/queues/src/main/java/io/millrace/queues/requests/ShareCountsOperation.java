package io.millrace.queues.requests;

import io.millrace.api.queues.ShareCounts;
import io.millrace.api.queues.ShareCounts.Request;
import io.millrace.api.queues.ShareCounts.Row;
import io.millrace.api.queues.ShareWaits;
import io.millrace.broker.api.Futures;
import io.millrace.broker.api.LatestOffsets;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.broker.operation.Place;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareState;
import io.millrace.coordinator.share.ShareStateRequest;
import io.millrace.coordinator.share.ShareStateStore;
import io.millrace.coordinator.share.StateBatch;
import io.millrace.protocol.operation.OperationType;
import io.millrace.replication.partition.Partition;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/** Counts the locked, delivered and waiting records of a share group. Each broker answers for the partitions that it leads. */
public record ShareCountsOperation(ShareStateStore states, ShareRequests requests, LatestOffsets ends)
        implements Operation<Request, ShareCounts> {
    @Override
    public OperationType<Request, ShareCounts> type() {
        return ShareCounts.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.PER_RESOURCE;
    }

    @Override
    public void authorize(OperationContext context, Request request) {
        context.requireOnGroup(AclOperation.DESCRIBE, request.group());
        request.partitions().forEach(id -> context.requireOnTopic(AclOperation.DESCRIBE, id.topic()));
    }

    @Override
    public Place<ShareCounts> place(OperationContext context, Request request) {
        return new Place.AllBrokers<>((parts, missing) -> new ShareCounts(
                parts.stream()
                        .flatMap(part -> part.rows().stream())
                        .map(row -> visible(context, row))
                        .toList(),
                missing));
    }

    @Override
    public List<String> audited(Request request) {
        return List.of();
    }

    @Override
    public CompletableFuture<ShareCounts> run(OperationContext context, Request request) {
        List<TopicIdPartition> led = request.partitions().stream()
                .distinct()
                .map(id -> requests.replicas().partition(id.topic(), id.partition()))
                .filter(Objects::nonNull)
                .filter(partition -> partition.check(-1) == Errors.NONE)
                .map(Partition::id)
                .toList();
        return ends.of(led.stream().map(TopicIdPartition::topicPartition).toList())
                .thenCompose(latest -> Futures.collect(led.stream()
                        .map(id -> row(request.group(), id, Objects.requireNonNull(latest.get(id.topicPartition()))))
                        .toList()))
                .thenApply(rows -> new ShareCounts(
                        rows.stream()
                                .flatMap(Optional::stream)
                                .map(row -> visible(context, row))
                                .toList(),
                        List.of()));
    }

    /** Keys are contents of records. */
    private static Row visible(OperationContext context, Row row) {
        boolean isHidden = row.waits().filter(waits -> !waits.keys().isEmpty()).isPresent()
                && !context.access()
                        .allows(
                                AclOperation.READ,
                                ResourceType.TOPIC,
                                row.partition().topic());
        return isHidden ? new Row(row.partition(), row.counts(), row.waits().map(ShareWaits::withoutKeyTexts)) : row;
    }

    private CompletableFuture<Optional<Row>> row(String group, TopicIdPartition id, LatestOffsets.Latest end) {
        var key = new SharePartitionKey(group, id.topicId(), id.partition());
        Partition partition = requests.led(key).partition();
        return partition == null
                ? CompletableFuture.completedFuture(Optional.empty())
                : partition
                        .log()
                        .thenCompose(log -> count(key, log.logStartOffset(), end))
                        .thenCombine(
                                requests.partitions().waits(key, partition),
                                (counts, waits) -> counts.map(found -> new Row(id.topicPartition(), found, waits)));
    }

    private CompletableFuture<Optional<ShareCounts.Counts>> count(
            SharePartitionKey key, long logStart, LatestOffsets.Latest end) {
        return states.submit(new ShareStateRequest.Summarize(key))
                .thenCombine(requests.partitions().lockedCount(key), (result, locked) -> {
                    ShareState state = result.state();
                    if (end.error() != Errors.NONE
                            || result.error() != Errors.NONE
                            || state.startOffset() == ShareState.NO_OFFSET
                            || state.finishedCount() < 0) {
                        return Optional.empty();
                    }
                    // The stored start follows the log start only at the next fetch.
                    long waiting =
                            end.offset() - Math.max(logStart, state.startOffset() + state.finishedCount()) - locked;
                    long givenUp = state.batches().stream()
                            .filter(batch -> batch.deliveryState() == StateBatch.ARCHIVING)
                            .mapToLong(batch ->
                                    Math.max(0, batch.lastOffset() + 1 - Math.max(logStart, batch.firstOffset())))
                            .sum();
                    return Optional.of(
                            new ShareCounts.Counts(locked, state.finishedCount(), Math.max(0, waiting), givenUp));
                });
    }
}
