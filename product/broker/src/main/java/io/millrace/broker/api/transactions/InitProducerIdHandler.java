package io.millrace.broker.api.transactions;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * InitProducerId, versions 0 to 5 (KIP-98, 360, 588): assigns a new producer id to an idempotent producer. A
 * transactional producer gets the id of its transactional id, with an epoch that fences its predecessors.
 *
 * <p>Gap: version 6, which Kafka does not enable yet (two-phase commit, KIP-939).
 *
 * @param transactions handles requests with a transactional id
 */
record InitProducerIdHandler(
        ProducerIds ids,
        Function<InitProducerIdRequestData, CompletableFuture<InitProducerIdResponseData>> transactions)
        implements ApiHandler<InitProducerIdRequestData> {
    private static final long NO_PRODUCER_ID = -1;
    private static final short NO_PRODUCER_EPOCH = -1;
    private static final short FIRST_EPOCH = 0;
    private static final short FIRST_VERSION_WITH_PRODUCER_FENCED = 4;

    @Override
    public Class<InitProducerIdRequestData> requestType() {
        return InitProducerIdRequestData.class;
    }

    @Override
    public CompletionStage<InitProducerIdResponseData> handle(
            RequestContext context, InitProducerIdRequestData request) {
        if ((request.producerId() == NO_PRODUCER_ID) != (request.producerEpoch() == NO_PRODUCER_EPOCH)) {
            return CompletableFuture.completedFuture(new InitProducerIdResponseData()
                    .setErrorCode(Errors.INVALID_REQUEST.code())
                    .setProducerId(NO_PRODUCER_ID)
                    .setProducerEpoch(NO_PRODUCER_EPOCH));
        }
        if (request.transactionalId() != null) {
            return transactions
                    .apply(request)
                    .thenApply(response -> response.setErrorCode(FencedErrorMapping.forVersion(
                            response.errorCode(), context.apiVersion(), FIRST_VERSION_WITH_PRODUCER_FENCED)));
        }
        return ids.next()
                .thenApply(
                        id -> new InitProducerIdResponseData().setProducerId(id).setProducerEpoch(FIRST_EPOCH));
    }
}
