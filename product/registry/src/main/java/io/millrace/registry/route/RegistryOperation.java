package io.millrace.registry.route;

import io.millrace.api.registry.RegistryCall;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.formats.registry.RegistryRequest;
import io.millrace.protocol.operation.OperationType;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Serves the REST API on the Kafka port. As for HTTP, the router finds the leader, which checks the permissions and audits the changes of
 * each subject.
 */
public record RegistryOperation(RegistryRouter router) implements Operation<RegistryCall, RegistryCall.Reply> {
    @Override
    public OperationType<RegistryCall, RegistryCall.Reply> type() {
        return RegistryCall.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.PER_RESOURCE;
    }

    /** The registry charges the tree of the body when it has checked the permission. */
    @Override
    public long heapBytes(ByteBuffer request) {
        return (long) RegistryRouter.BODY_COPIES * request.remaining();
    }

    @Override
    public List<String> audited(RegistryCall request) {
        return List.of();
    }

    @Override
    public CompletableFuture<RegistryCall.Reply> run(OperationContext context, RegistryCall request) {
        var rest = new RegistryRequest(request.method(), request.target(), request.body());
        var response = request.forwardedFor().isEmpty()
                ? router.submit(context.access(), rest)
                : router.submitForwarded(request.forwardedFor(), context.access(), rest);
        return response.thenApply(answer -> new RegistryCall.Reply(answer.status(), answer.body()));
    }
}
