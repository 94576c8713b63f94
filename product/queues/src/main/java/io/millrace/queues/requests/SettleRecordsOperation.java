package io.millrace.queues.requests;

import io.millrace.api.queues.SettleRecordsCall;
import io.millrace.api.queues.SettleRecordsCall.Request;
import io.millrace.api.queues.SettleRecordsCall.Response;
import io.millrace.api.queues.SettleRecordsCall.Settlement;
import io.millrace.broker.api.Futures;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.broker.operation.Place;
import io.millrace.coordinator.group.share.HttpMembers;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.protocol.operation.OperationType;
import io.millrace.queues.share.SharePartition;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/** Acknowledges the records of HTTP workers at their leader. Unlike ShareAcknowledge, it needs no session, and has a result for each lock. */
public record SettleRecordsOperation(ShareRequests shares) implements Operation<Request, SettleRecordsCall.Response> {
    @Override
    public OperationType<Request, Response> type() {
        return SettleRecordsCall.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.PER_RESOURCE;
    }

    @Override
    public void authorize(OperationContext context, Request request) {
        context.requireOnGroup(AclOperation.READ, request.group());
    }

    @Override
    public Place<Response> place(OperationContext context, Request request) {
        return new Place.Broker<>(request.leader());
    }

    @Override
    public List<String> audited(Request request) {
        return List.of();
    }

    @Override
    public CompletableFuture<Response> run(OperationContext context, Request request) {
        return Futures.collect(request.settlements().stream()
                        .map(each -> settle(context, request, each))
                        .toList())
                .thenApply(Response::new);
    }

    private CompletableFuture<Errors> settle(OperationContext context, Request request, Settlement each) {
        var key = new SharePartitionKey(request.group(), Uuid.fromString(each.topicId()), each.partition());
        Errors error = shares.led(context.access(), key).error();
        SharePartition partition = shares.partitions().find(key);

        if (error != Errors.NONE || partition == null) {
            return CompletableFuture.completedFuture(error == Errors.NONE ? Errors.INVALID_RECORD_STATE : error);
        }
        return partition.settle(HttpMembers.id(each.delivery()), each.offset(), (byte) each.type(), request.reason());
    }
}
