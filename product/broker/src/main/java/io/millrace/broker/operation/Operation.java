package io.millrace.broker.operation;

import io.millrace.metadata.FeatureLevel;
import io.millrace.protocol.operation.OperationType;
import io.millrace.security.admission.JsonCost;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Something that Millrace can do, and for which Kafka's protocol has no request. {@link OperationDispatcher} calls the methods in the order
 * of their declaration. They may block, and report a refusal with the exception of a Kafka error code.
 *
 * @param <Q> the request
 * @param <R> the response
 */
public interface Operation<Q, R> {
    OperationType<Q, R> type();

    /** The permission that every call needs. It is checked before the request is decoded. */
    Permission permission();

    /** The heap that a request takes once it is decoded. The Kafka port charges it to the caller before it queues the call. */
    default long heapBytes(ByteBuffer request) {
        return request.remaining() + JsonCost.ofTree(request);
    }

    /** Requires the permissions on the topics or groups that a request names. */
    default void authorize(OperationContext context, Q request) {}

    /** The level from which all brokers of the cluster can apply what the operation changes. */
    default int featureLevel() {
        return FeatureLevel.OLDEST;
    }

    default Place<R> place(OperationContext context, Q request) {
        return new Place.Here<>();
    }

    /** The resources that the request changes, such as {@code topic orders}. Each gets a line in the audit log. Empty for a read. */
    List<String> audited(Q request);

    CompletableFuture<R> run(OperationContext context, Q request) throws IOException;
}
