package io.millrace.broker.api.transactions;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.transaction.TransactionCoordinator;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;

/**
 * EndTxn, versions 0 to 5: commits or aborts a transaction (KIP-98). From version 5 on the producer gets a new epoch
 * (KIP-890).
 */
record EndTxnHandler(TransactionCoordinator transactions) implements ApiHandler<EndTxnRequestData> {
    private static final short FIRST_VERSION_WITH_PRODUCER_FENCED = 2;
    private static final short FIRST_VERSION_WITH_NEW_EPOCH = 5;
    private static final short TRANSACTION_VERSION_2 = 2;

    @Override
    public Class<EndTxnRequestData> requestType() {
        return EndTxnRequestData.class;
    }

    @Override
    public CompletionStage<EndTxnResponseData> handle(RequestContext context, EndTxnRequestData request) {
        short version = context.apiVersion();
        short transactionVersion = version >= FIRST_VERSION_WITH_NEW_EPOCH ? TRANSACTION_VERSION_2 : 0;
        return transactions
                .end(request, transactionVersion)
                .thenApply(response -> response.setErrorCode(FencedErrorMapping.forVersion(
                        response.errorCode(), version, FIRST_VERSION_WITH_PRODUCER_FENCED)));
    }
}
