package io.millrace.admin.key;

import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.broker.operation.Place;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import io.millrace.security.ClusterKey;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Gives one broker the new key of a rotation. */
public record StoreKeyOperation(LocalKeys keys) implements Operation<StoreKeyOperation.Request, Empty> {
    static final OperationType<Request, Empty> TYPE = OperationType.json("StoreClusterKey", Request.class, Empty.class);

    public record Request(int broker, String key) {
        /** Does not contain the key. */
        @Override
        public String toString() {
            return "the key for broker " + broker;
        }
    }

    @Override
    public OperationType<Request, Empty> type() {
        return TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.BROKERS_ONLY;
    }

    @Override
    public Place<Empty> place(OperationContext context, Request request) {
        return new Place.Broker<>(request.broker());
    }

    @Override
    public List<String> audited(Request request) {
        return List.of("cluster key of broker " + request.broker());
    }

    @Override
    public CompletableFuture<Empty> run(OperationContext context, Request request) throws IOException {
        keys.offer(ClusterKey.parse(request.key()));
        return CompletableFuture.completedFuture(new Empty());
    }
}
