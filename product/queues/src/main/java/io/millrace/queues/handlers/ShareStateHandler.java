package io.millrace.queues.handlers;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.Futures;
import io.millrace.broker.api.RequestContext;
import io.millrace.broker.audit.AuditLog;
import io.millrace.coordinator.share.ShareStateRequest;
import io.millrace.coordinator.share.ShareStateResult;
import io.millrace.coordinator.share.ShareStateStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.protocol.ApiMessage;

/** The base of the handlers for requests of brokers to the share coordinator. */
abstract class ShareStateHandler<Q extends ApiMessage> implements ApiHandler<Q> {

    private final Class<Q> requestType;
    private final ShareStateStore states;

    /** @param states the share coordinator on this broker */
    ShareStateHandler(Class<Q> requestType, ShareStateStore states) {

        this.requestType = requestType;
        this.states = states;
    }

    @Override
    public final Class<Q> requestType() {
        return requestType;
    }

    /** The result for one partition of a topic. */
    record Result(int partition, ShareStateResult result) {}

    /** A client that writes the state could let records be lost or repeated. */
    @Override
    public final void authorize(RequestContext context, Q request) {
        if (!context.mayBeBroker()) {
            AuditLog.deniedToClients(context.access(), key().name);
            throw new ClusterAuthorizationException(
                    "Only brokers of this cluster may access the state of share groups.");
        }
    }

    /**
     * Submits one request for each partition. Completes with one result for each topic.
     *
     * @param requests the requests of a topic
     * @param result combines the results of its partitions
     */
    final <T, R> CompletableFuture<List<R>> submit(
            List<T> topics, Function<T, List<ShareStateRequest>> requests, BiFunction<T, List<Result>, R> result) {
        return Futures.collect(topics.stream()
                .map(topic -> Futures.collect(requests.apply(topic).stream()
                                .map(request -> states.submit(request)
                                        .thenApply(done ->
                                                new Result(request.partition().partition(), done)))
                                .toList())
                        .thenApply(results -> result.apply(topic, results)))
                .toList());
    }
}
