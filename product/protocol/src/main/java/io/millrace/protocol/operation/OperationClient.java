package io.millrace.protocol.operation;

import java.util.Optional;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** Calls operations in the name of one user, and waits for them. A failure is the exception of its Kafka error code. */
public interface OperationClient {
    /** Returns empty if the broker does not know the operation. */
    Optional<OperationReply> exchange(OperationCall call);

    /** Returns empty if the broker does not know the operation, as with Apache Kafka. */
    default <Q, R> Optional<R> find(OperationType<Q, R> type, Q request) {
        return exchange(type.call(request, false))
                .map(OperationReply::bodyOrThrow)
                .map(type.response()::decode);
    }

    /** @throws UnsupportedVersionException if the broker does not know the operation */
    default <Q, R> R call(OperationType<Q, R> type, Q request) {
        return find(type, request)
                .orElseThrow(() -> new UnsupportedVersionException(type.name()
                        + " is unknown to the broker that answered. It is Apache Kafka, or an older Millrace"));
    }
}
