package io.millrace.coordinator.transaction;

import io.millrace.coordinator.transaction.record.TransactionValue.Producer;
import org.apache.kafka.common.protocol.Errors;

/** The producer with which a client continues, or an error. */
record InitProducerIdResult(Errors error, Producer producer) {
    /** Not sent to clients: the service submits the command again, with a new producer id. */
    static final InitProducerIdResult ID_NEEDED = error(Errors.NONE);

    static InitProducerIdResult error(Errors error) {
        return new InitProducerIdResult(error, Transaction.NO_PRODUCER);
    }

    static InitProducerIdResult of(Producer producer) {
        return new InitProducerIdResult(Errors.NONE, producer);
    }

    boolean needsId() {
        return equals(ID_NEEDED);
    }
}
