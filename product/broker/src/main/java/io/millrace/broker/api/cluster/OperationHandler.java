package io.millrace.broker.api.cluster;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.ForwardingHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.OperationDispatcher;
import io.millrace.protocol.operation.OperationCall;
import io.millrace.protocol.operation.OperationReply;
import io.millrace.protocol.released.ReleasedEncoding;
import io.millrace.system.BlockingPool;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/** Passes the operations that arrive on the Kafka port to the {@link OperationDispatcher}, and all other requests to Kafka's handler. */
public final class OperationHandler<Q extends ApiMessage> extends ForwardingHandler<Q> {
    private static final int THREADS_PER_POOL = 2;

    private final OperationDispatcher operations;
    private final Map<PoolKey, Executor> pools = new ConcurrentHashMap<>();

    /** A slow operation delays only those of its class. Calls for the cluster wait for local ones, so they share no threads. */
    private record PoolKey(Class<?> operation, boolean local) {}

    private OperationHandler(ApiHandler<Q> handler, OperationDispatcher operations) {
        super(handler);
        this.operations = operations;
    }

    public static List<ApiHandler<?>> before(List<ApiHandler<?>> handlers, OperationDispatcher operations) {
        return handlers.stream()
                .<ApiHandler<?>>map(each ->
                        ReleasedEncoding.KEYS.contains(each.key()) ? new OperationHandler<>(each, operations) : each)
                .toList();
    }

    @Override
    public CompletionStage<? extends @Nullable ApiMessage> handle(RequestContext context, Q request) {
        var response = OperationCall.in(request).flatMap(call -> submit(context, call, OperationReply::response));
        for (ReleasedEncoding released : ReleasedEncoding.all()) {
            response = response.or(() -> released.call(request)
                    .flatMap(call -> submit(context, call, reply -> released.response(request, reply))));
        }
        return response.isPresent() ? response.get() : handler.handle(context, request);
    }

    /** Returns empty if this broker does not have the operation. */
    private Optional<CompletableFuture<ApiMessage>> submit(
            RequestContext request, OperationCall call, Function<OperationReply, ApiMessage> encoding) {
        var context = new OperationContext(
                operations, request.access(), request.mayBeBroker(), count -> request.mayChangePartitions(count, true));
        return operations
                .find(call.name())
                .map(operation -> CompletableFuture.completedFuture(call)
                        .thenComposeAsync(
                                _ -> request.connected()
                                        ? operations
                                                .dispatch(operation, context, call)
                                                .thenApply(encoding)
                                        : CompletableFuture.completedFuture(
                                                key().messageType.newResponse()),
                                pools.computeIfAbsent(
                                        new PoolKey(operation.getClass(), call.local()),
                                        _ -> new BlockingPool("operation", THREADS_PER_POOL))));
    }
}
