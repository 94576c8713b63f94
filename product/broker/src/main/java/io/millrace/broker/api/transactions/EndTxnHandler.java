package io.millrace.broker.api.transactions;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.transaction.TransactionCoordinator;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.ReadOnly;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * EndTxn, versions 0 to 5: commits or aborts a transaction (KIP-98). From version 5 on the producer gets a new epoch
 * (KIP-890).
 */
record EndTxnHandler(MetadataLog metadata, TransactionCoordinator transactions)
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

    /** A former primary must not acknowledge a commit, because the new primary has aborted that transaction. */
    private CompletableFuture<EndTxnResponseData> end(EndTxnRequestData request, short transactionVersion) {
        if (!request.committed() || !ReadOnly.followsAnotherCluster(metadata.image())) {
            return transactions.end(request, transactionVersion);
        }
        return transactions.describe(List.of(request.transactionalId())).thenCompose(found -> {
            Errors error = refusal(found.getFirst());
            return error == Errors.NONE
                    ? transactions.end(request, transactionVersion)
                    : CompletableFuture.completedFuture(new EndTxnResponseData().setErrorCode(error.code()));
        });
    }

    private Errors refusal(DescribeTransactionsResponseData.TransactionState transaction) {
        ClusterImage image = metadata.image();
        if (transaction.topics().stream().anyMatch(written -> ReadOnly.refusesCommits(image, written.topic()))) {
            return Errors.PRODUCER_FENCED;
        }
        Errors error = Errors.forCode(transaction.errorCode());
        return error == Errors.TRANSACTIONAL_ID_NOT_FOUND ? Errors.NONE : error;
    }
}
