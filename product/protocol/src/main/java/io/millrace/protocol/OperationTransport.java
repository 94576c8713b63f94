package io.millrace.protocol;

import io.millrace.protocol.operation.OperationCall;
import io.millrace.protocol.operation.OperationReply;
import io.millrace.protocol.operation.OperationType;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Carries operations to one broker. */
@FunctionalInterface
public interface OperationTransport {
    /** See {@link BrokerRequests#send}. */
    CompletableFuture<? extends ApiMessage> send(ApiKeys key, short version, ApiMessage request, ApiMessage response);

    /** Completes with empty if the broker does not know the operation. */
    default CompletableFuture<Optional<OperationReply>> exchange(OperationCall call) {
        // Version 1 is the first with tagged fields.
        return send(
                        ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                        (short) 1,
                        call.request(),
                        new IncrementalAlterConfigsResponseData())
                .thenApply(OperationReply::in);
    }

    /** Runs the operation on that broker alone. */
    default <Q, R> CompletableFuture<Optional<R>> find(OperationType<Q, R> type, Q request) {
        return exchange(type.call(request, true))
                .thenApply(reply -> reply.map(OperationReply::bodyOrThrow).map(type.response()::decode));
    }
}
