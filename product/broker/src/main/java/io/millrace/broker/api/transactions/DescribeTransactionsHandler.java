package io.millrace.broker.api.transactions;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.transaction.TransactionCoordinator;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;

/** DescribeTransactions, version 0: describes transactions that this broker coordinates (KIP-664). */
record DescribeTransactionsHandler(TransactionCoordinator transactions)
        implements ApiHandler<DescribeTransactionsRequestData> {
    @Override
    public Class<DescribeTransactionsRequestData> requestType() {
        return DescribeTransactionsRequestData.class;
    }

    @Override
    public CompletionStage<DescribeTransactionsResponseData> handle(
            RequestContext context, DescribeTransactionsRequestData request) {
        return transactions
                .describe(request.transactionalIds())
                .thenApply(states -> new DescribeTransactionsResponseData().setTransactionStates(states));
    }
}
