package io.millrace.broker.api.transactions;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.transaction.TransactionCoordinator;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;

/** ListTransactions, versions 0 to 2: lists transactions that this broker coordinates (KIP-664, 994, 1152). */
record ListTransactionsHandler(TransactionCoordinator transactions) implements ApiHandler<ListTransactionsRequestData> {
    @Override
    public Class<ListTransactionsRequestData> requestType() {
        return ListTransactionsRequestData.class;
    }

    @Override
    public CompletionStage<ListTransactionsResponseData> handle(
            RequestContext context, ListTransactionsRequestData request) {
        return transactions.list(request);
    }
}
