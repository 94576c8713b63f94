package io.millrace.queues.requests;

import io.millrace.api.queues.StartQueueCall;
import io.millrace.api.queues.StartQueueCall.Request;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.api.Futures;
import io.millrace.broker.groups.CoordinatorLookup;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.broker.operation.Place;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.group.record.ShareStateTopic;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareState;
import io.millrace.coordinator.share.ShareStateRequest;
import io.millrace.coordinator.share.ShareStateStore;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.ReadOnly;
import io.millrace.metadata.TopicImage;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/**
 * Gives a share group a start offset in the partitions of a topic that have none, so that retention spares its jobs, and its backlog
 * is known, before the first worker. Unlike AlterShareGroupOffsets, it never moves an offset, so the group may have members.
 */
public record StartQueueOperation(GroupCoordinator groups, ShareStateStore states)
        implements Operation<Request, Empty> {
    @Override
    public OperationType<Request, Empty> type() {
        return StartQueueCall.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.PER_RESOURCE;
    }

    @Override
    public void authorize(OperationContext context, Request request) {
        context.requireOnGroup(AclOperation.READ, request.group());
        context.requireOnTopic(AclOperation.READ, request.topic());
    }

    @Override
    public Place<Empty> place(OperationContext context, Request request) {
        int coordinator = CoordinatorLookup.coordinator(latestImage(context), request.group());
        return coordinator == PartitionImage.NO_LEADER ? new Place.Here<>() : new Place.Broker<>(coordinator);
    }

    /** The topic and that of the coordinators may just have been created. */
    private static ClusterImage latestImage(OperationContext context) {
        return CommandResults.latestImage(context.dispatcher().metadata()).join();
    }

    @Override
    public List<String> audited(Request request) {
        return List.of("group " + request.group());
    }

    @Override
    public CompletableFuture<Empty> run(OperationContext context, Request request) {
        if (request.group().isEmpty() || request.starts().values().stream().anyMatch(start -> start < 0)) {
            throw Errors.INVALID_REQUEST.exception("The group needs a name, and start offsets must not be negative.");
        }
        TopicImage topic = latestImage(context)
                .topic(request.topic())
                .orElseThrow(() ->
                        Errors.UNKNOWN_TOPIC_OR_PARTITION.exception("There is no topic " + request.topic() + '.'));
        ReadOnly.group(latestImage(context), request.group(), topic.name()).ifPresent(reason -> {
            throw Errors.POLICY_VIOLATION.exception(reason);
        });
        List<Integer> partitions =
                IntStream.range(0, topic.partitions().size()).boxed().toList();
        return groups.addSharePartitions(request.group(), new ShareStateTopic(topic.id(), topic.name(), partitions))
                .thenCompose(changed -> {
                    changed.error().maybeThrow();
                    return Futures.allOf(partitions.stream()
                                    .map(index -> start(
                                            new SharePartitionKey(request.group(), topic.id(), index),
                                            request.starts().getOrDefault(index, 0L)))
                                    .toList())
                            .thenApply(_ -> new Empty());
                });
    }

    /** The coordinator refuses a second start offset in the same state epoch. */
    private CompletableFuture<Void> start(SharePartitionKey key, long offset) {
        return states.submit(new ShareStateRequest.Summarize(key))
                .thenCompose(before ->
                        before.error() == Errors.NONE && before.state().startOffset() == ShareState.NO_OFFSET
                                ? states.submit(new ShareStateRequest.Initialize(
                                        key, before.state().stateEpoch(), offset))
                                : CompletableFuture.completedFuture(before))
                .thenAccept(result -> {
                    if (result.error() != Errors.FENCED_STATE_EPOCH) {
                        result.error().maybeThrow();
                    }
                });
    }
}
