package io.millrace.admin.key;

import io.millrace.broker.api.CommandResults;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.broker.operation.Place;
import io.millrace.protocol.operation.OperationType;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Tells the controller the fingerprints of one broker's valid keys, after that broker has caught up with the rotation. */
public record CheckKeysOperation(LocalKeys keys)
        implements Operation<CheckKeysOperation.Request, CheckKeysOperation.Held> {
    static final OperationType<Request, Held> TYPE = OperationType.json("CheckClusterKeys", Request.class, Held.class);

    public record Request(int broker) {}

    public record Held(List<String> fingerprints) {}

    @Override
    public OperationType<Request, Held> type() {
        return TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.BROKERS_ONLY;
    }

    @Override
    public Place<Held> place(OperationContext context, Request request) {
        return new Place.Broker<>(request.broker());
    }

    @Override
    public List<String> audited(Request request) {
        return List.of();
    }

    @Override
    public CompletableFuture<Held> run(OperationContext context, Request request) throws IOException {
        var _ = CommandResults.latestImage(keys.metadata()).join();
        return CompletableFuture.completedFuture(new Held(keys.follow()));
    }
}
