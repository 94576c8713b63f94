package io.millrace.admin;

import io.millrace.api.admin.GiveUpCall;
import io.millrace.api.admin.GiveUpCall.Offsets;
import io.millrace.api.admin.GiveUpCall.Request;
import io.millrace.api.admin.GiveUpCall.Result;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.broker.operation.Place;
import io.millrace.protocol.operation.OperationType;
import io.millrace.replication.Replication;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.repair.LossConsent;
import io.millrace.storage.LogRepairs;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Gives up damaged offsets of one replica. It fails with RESOURCE_NOT_FOUND if no damaged range lies within the offsets, for example
 * because a last attempt has repaired them.
 */
public record GiveUpOperation(Replication replication) implements Operation<Request, GiveUpCall.Result> {
    @Override
    public OperationType<Request, Result> type() {
        return GiveUpCall.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER);
    }

    @Override
    public void authorize(OperationContext context, Request request) {
        context.requireOnTopic(AclOperation.DELETE, request.topic());
    }

    @Override
    public Place<Result> place(OperationContext context, Request request) {
        return new Place.Broker<>(request.broker());
    }

    @Override
    public List<String> audited(Request request) {
        return List.of("offsets " + request.offsets() + " of partition " + request.id());
    }

    @Override
    public CompletableFuture<Result> run(OperationContext context, Request request) {
        Partition replica = replication.replicas().partition(request.topic(), request.partition());
        if (replica == null) {
            throw new UnknownTopicOrPartitionException(
                    "Broker " + request.broker() + " has no replica of " + request.id() + ".");
        }
        return replication
                .repairs()
                .giveUp(
                        replica,
                        new LogRepairs.Offsets(request.firstOffset(), request.lastOffset()),
                        new LossConsent(request.force(), request.abortTransactions()))
                .thenApply(loss -> {
                    List<LogRepairs.Offsets> ranges = loss.replaced();
                    if (ranges.isEmpty()) {
                        throw new ResourceNotFoundException("No damaged range of " + request.id()
                                + " lies within the offsets " + request.offsets() + ".");
                    }
                    String reason = request.force() ? "forced" : "no replica has an intact copy";
                    ranges.forEach(range -> context.changed(
                            "topic",
                            request.topic(),
                            "partition " + request.partition() + ": damaged offsets " + range + " given up on broker "
                                    + request.broker() + ": " + reason));
                    return new Result(reported(ranges), reported(loss.aborted()));
                });
    }

    private static List<Offsets> reported(List<LogRepairs.Offsets> ranges) {
        return ranges.stream()
                .map(range -> new Offsets(range.first(), range.last()))
                .toList();
    }
}
