package io.millrace.protocol;

import io.millrace.protocol.operation.OperationCall;
import io.millrace.protocol.operation.OperationReply;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.released.ReleasedEncoding;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Carries operations to one broker. If that broker does not know a call, it gets it again in its {@link ReleasedEncoding}. */
@FunctionalInterface
public interface OperationTransport {
    /** See {@link BrokerRequests#send}. */
    CompletableFuture<? extends ApiMessage> send(ApiKeys key, short version, ApiMessage request, ApiMessage response);

    /** Completes with empty if the broker does not know the operation. */
    default CompletableFuture<Optional<OperationReply>> exchange(OperationCall call) {
        return transmit(call.request())
                .thenApply(OperationReply::in)
                .thenCompose(
                        reply -> reply.isPresent() ? CompletableFuture.completedFuture(reply) : exchangeReleased(call));
    }

    /** Runs the operation on that broker alone. */
    default <Q, R> CompletableFuture<Optional<R>> find(OperationType<Q, R> type, Q request) {
        return exchange(type.call(request, true))
                .thenApply(reply -> reply.map(OperationReply::bodyOrThrow).map(type.response()::decode));
    }

    private CompletableFuture<Optional<OperationReply>> exchangeReleased(OperationCall call) {
        for (ReleasedEncoding encoding : ReleasedEncoding.all()) {
            Optional<ApiMessage> request = encoding.request(call);
            if (request.isPresent()) {
                return transmit(request.get()).thenApply(encoding::reply);
            }
        }
        return CompletableFuture.completedFuture(Optional.empty());
    }

    /** Uses a version that has tagged fields, and that all released brokers support. */
    private CompletableFuture<? extends ApiMessage> transmit(ApiMessage request) {
        ApiKeys key = ApiKeys.forId(request.apiKey());
        return send(key, (short) (key == ApiKeys.DESCRIBE_CONFIGS ? 4 : 1), request, key.messageType.newResponse());
    }
}
