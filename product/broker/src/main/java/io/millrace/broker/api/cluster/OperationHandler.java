package io.millrace.broker.api.cluster;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.ForwardingHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.OperationDispatcher;
import io.millrace.protocol.operation.OperationCall;
import io.millrace.protocol.operation.OperationReply;
import io.millrace.security.admission.Charge;
import io.millrace.security.admission.OverBudgetException;
import io.millrace.security.admission.Requester;
import io.millrace.security.admission.SharedBudget;
import io.millrace.system.BlockingPool;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Passes the operations that arrive on the Kafka port to the {@link OperationDispatcher}, and all other requests to Kafka's handler. */
public final class OperationHandler<Q extends ApiMessage> extends ForwardingHandler<Q> {
    private static final int THREADS_PER_POOL = 2;
    /** A connection has one call at a time, and the number of connections is limited. */
    private static final int UNCHARGED_BYTES = 4 << 10;

    private final OperationDispatcher operations;
    private final Map<PoolKey, Executor> pools = new ConcurrentHashMap<>();

    /**
     * A slow operation delays only those of its class. Calls for the cluster wait for local ones, so they share no threads.
     * Administrators do not wait behind other users.
     */
    private record PoolKey(Class<?> operation, boolean local, boolean isAdministrator) {}

    private OperationHandler(ApiHandler<Q> handler, OperationDispatcher operations) {
        super(handler);
        this.operations = operations;
    }

    public static List<ApiHandler<?>> before(List<ApiHandler<?>> handlers, OperationDispatcher operations) {
        return handlers.stream()
                .<ApiHandler<?>>map(each -> each.key() == ApiKeys.INCREMENTAL_ALTER_CONFIGS
                        ? new OperationHandler<>(each, operations)
                        : each)
                .toList();
    }

    @Override
    public CompletionStage<? extends @Nullable ApiMessage> handle(RequestContext context, Q request) {
        var response = OperationCall.in(request).flatMap(call -> submit(context, call));
        return response.isPresent() ? response.get() : handler.handle(context, request);
    }

    /** Returns empty if this broker does not have the operation. */
    private Optional<CompletableFuture<ApiMessage>> submit(RequestContext request, OperationCall call) {
        var context = new OperationContext(
                operations, request.access(), request.mayBeBroker(), count -> request.mayChangePartitions(count, true));
        return operations
                .find(call.name())
                .map(operation -> admit(request, operation, context, call).thenApply(OperationReply::response));
    }

    /** Checks the permission on the cluster, and charges the memory of the call until it has ended. */
    private CompletableFuture<OperationReply> admit(
            RequestContext request, Operation<?, ?> operation, OperationContext context, OperationCall call) {
        Requester caller = Requester.of(request.access());
        var memory = new Charge(SharedBudget.REQUESTS, caller, UNCHARGED_BYTES);
        try {
            operation.permission().require(context);
            if (!request.access().isBroker()) {
                memory.use(operation.heapBytes(call.body()));
            }
        } catch (AuthorizationException e) {
            return refusal(Errors.forException(e), e);
        } catch (OverBudgetException e) {
            return refusal(e.isPermanent() ? Errors.INVALID_REQUEST : Errors.BROKER_NOT_AVAILABLE, e);
        }
        return CompletableFuture.completedFuture(call)
                .thenComposeAsync(
                        _ -> request.connected()
                                ? operations.dispatch(operation, context, call)
                                : CompletableFuture.completedFuture(
                                        OperationReply.failed(Errors.NETWORK_EXCEPTION, "The connection is closed.")),
                        pools.computeIfAbsent(
                                new PoolKey(operation.getClass(), call.local(), caller.isAdministrator()),
                                _ -> new BlockingPool("operation", THREADS_PER_POOL)))
                .whenComplete((_, _) -> memory.close());
    }

    private static CompletableFuture<OperationReply> refusal(Errors error, Exception cause) {
        return CompletableFuture.completedFuture(OperationReply.failed(error, String.valueOf(cause.getMessage())));
    }
}
