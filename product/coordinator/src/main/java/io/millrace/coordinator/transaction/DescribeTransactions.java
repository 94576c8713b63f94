package io.millrace.coordinator.transaction;

import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Builds the entries of DescribeTransactions responses. */
final class DescribeTransactions {
    private DescribeTransactions() {}

    static TransactionState describe(String id, @Nullable Transaction transaction) {
        if (transaction == null) {
            return error(id, Errors.TRANSACTIONAL_ID_NOT_FOUND);
        }
        TransactionState state = new TransactionState()
                .setTransactionalId(id)
                .setTransactionState(transaction.status().text())
                .setTransactionTimeoutMs(transaction.timeoutMs())
                .setTransactionStartTimeMs(transaction.startMs())
                .setProducerId(transaction.producer().id())
                .setProducerEpoch(transaction.producer().epoch());
        transaction
                .partitions()
                .forEach((topic, indexes) ->
                        state.topics().add(new TopicData().setTopic(topic).setPartitions(indexes)));
        return state;
    }

    static TransactionState error(String id, Errors error) {
        return new TransactionState().setTransactionalId(id).setErrorCode(error.code());
    }
}
