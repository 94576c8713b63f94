package io.millrace.broker.api.transactions;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.transaction.TransactionCoordinator;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.ReadOnly;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * EndTxn, versions 0 to 5: commits or aborts a transaction (KIP-98). From version 5 on the producer gets a new epoch
 * (KIP-890).
 */
record EndTxnHandler(MetadataLog metadata, TransactionCoordinator transactions, ReadOnlyCommits readOnly)
        implements ApiHandler<EndTxnRequestData> {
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
        return end(request, transactionVersion)
                .thenApply(response -> response.setErrorCode(FencedErrorMapping.forVersion(
                        response.errorCode(), version, FIRST_VERSION_WITH_PRODUCER_FENCED)));
    }

    private CompletableFuture<EndTxnResponseData> end(EndTxnRequestData request, short transactionVersion) {
        if (!request.committed() || !ReadOnly.followsAnotherCluster(metadata.image())) {
            return transactions.end(request, transactionVersion);
        }
        return readOnly.check(request.transactionalId()).thenCompose(error -> switch (error) {
            case NONE -> transactions.end(request, transactionVersion);
            // A fenced producer sends no abort, and its open transaction would hold up the readers of the other topics.
            case PRODUCER_FENCED ->
                transactions
                        .end(request.setCommitted(false), transactionVersion)
                        .thenApply(_ -> failed(error));
            default -> CompletableFuture.completedFuture(failed(error));
        });
    }

    private static EndTxnResponseData failed(Errors error) {
        return new EndTxnResponseData().setErrorCode(error.code());
    }
}
