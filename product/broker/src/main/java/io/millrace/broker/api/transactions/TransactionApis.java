package io.millrace.broker.api.transactions;

import io.millrace.broker.api.ApiHandler;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.transaction.TransactionCoordinator;
import io.millrace.metadata.MetadataLog;
import io.millrace.protocol.BrokerRequests;
import java.util.List;

/** Creates the handlers for producer ids and the transaction coordinator. */
public final class TransactionApis {
    private TransactionApis() {}

    public static List<ApiHandler<?>> handlers(
            MetadataLog metadata,
            ProducerIds ids,
            TransactionCoordinator transactions,
            GroupCoordinator groups,
            BrokerRequests brokers) {
        return List.of(
                new InitProducerIdHandler(ids, transactions::initProducerId),
                new AddPartitionsToTxnHandler(metadata, transactions),
                new AddOffsetsToTxnHandler(groups, transactions),
                new EndTxnHandler(metadata, transactions, new ReadOnlyCommits(metadata, transactions, brokers)),
                new DescribeTransactionsHandler(transactions),
                new ListTransactionsHandler(transactions));
    }
}
