package io.millrace.teams;

import io.millrace.api.teams.ExpireTransactionalIdsCall;
import io.millrace.api.teams.ExpireTransactionalIdsCall.Request;
import io.millrace.api.teams.ExpireTransactionalIdsCall.Response;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.broker.operation.Place;
import io.millrace.coordinator.transaction.TransactionCoordinator;
import io.millrace.protocol.operation.OperationType;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;

/** Removes idle transactional ids from the coordinator of one broker, before they expire by themselves. */
public record ExpireTransactionalIdsOperation(TransactionCoordinator transactions)
        implements Operation<Request, ExpireTransactionalIdsCall.Response> {
    @Override
    public OperationType<Request, Response> type() {
        return ExpireTransactionalIdsCall.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER);
    }

    @Override
    public Place<Response> place(OperationContext context, Request request) {
        return new Place.Broker<>(request.broker());
    }

    @Override
    public List<String> audited(Request request) {
        return request.onlyCounts() ? List.of() : List.of("transactional ids with the prefix " + request.prefix());
    }

    @Override
    public CompletableFuture<Response> run(OperationContext context, Request request) {
        if (request.prefix().isEmpty() || request.idleMs() < 0) {
            throw new InvalidRequestException("The request needs a prefix, and an idle time of 0 or more.");
        }
        return transactions
                .expire(request.prefix(), request.idleMs(), request.onlyCounts())
                .thenApply(Response::new);
    }
}
