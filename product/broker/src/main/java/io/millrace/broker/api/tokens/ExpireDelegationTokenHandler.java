package io.millrace.broker.api.tokens;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.api.RequestContext;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.DeleteDelegationTokens;
import io.millrace.metadata.MetadataCommand.SetDelegationToken;
import io.millrace.metadata.access.DelegationTokenImage;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * ExpireDelegationToken, versions 1 and 2 (KIP-48): changes the time at which a token expires, or deletes it at once.
 * Clients that have logged in with a deleted token are disconnected.
 */
record ExpireDelegationTokenHandler(TokenRequests tokens) implements ApiHandler<ExpireDelegationTokenRequestData> {
    @Override
    public Class<ExpireDelegationTokenRequestData> requestType() {
        return ExpireDelegationTokenRequestData.class;
    }

    @Override
    public CompletionStage<ExpireDelegationTokenResponseData> handle(
            RequestContext context, ExpireDelegationTokenRequestData request) {
        Optional<Errors> refusal = tokens.refusal(context);
        return refusal.isPresent()
                ? CompletableFuture.completedFuture(error(refusal.get()))
                : CompletableFuture.supplyAsync(() -> tokens.enabled().find(request.hmac()), context.blocking())
                        .thenCompose(token -> expire(context, request, token));
    }

    private CompletionStage<ExpireDelegationTokenResponseData> expire(
            RequestContext context, ExpireDelegationTokenRequestData request, Optional<DelegationTokenImage> found) {
        long now = System.currentTimeMillis();
        if (found.isEmpty()) {
            return CompletableFuture.completedFuture(error(Errors.DELEGATION_TOKEN_NOT_FOUND));
        }
        DelegationTokenImage token = found.get();
        if (!token.isManagedBy(context.principal())) {
            return CompletableFuture.completedFuture(error(Errors.DELEGATION_TOKEN_OWNER_MISMATCH));
        }
        if (request.expiryTimePeriodMs() < 0) {
            return submit(new DeleteDelegationTokens(List.of(token.id())), now);
        }
        if (TokenRequests.isExpired(token, now)) {
            return CompletableFuture.completedFuture(error(Errors.DELEGATION_TOKEN_EXPIRED));
        }
        long period = Math.min(request.expiryTimePeriodMs(), token.maxMs() - now); // the sum cannot overflow
        return submit(new SetDelegationToken(token.withExpiry(now + period)), now + period);
    }

    private CompletionStage<ExpireDelegationTokenResponseData> submit(MetadataCommand command, long expiryMs) {
        return CommandResults.submit(tokens.metadata(), command)
                .thenApply(result -> result.isFailure()
                        ? error(result.error())
                        : new ExpireDelegationTokenResponseData().setExpiryTimestampMs(expiryMs));
    }

    private static ExpireDelegationTokenResponseData error(Errors error) {
        return new ExpireDelegationTokenResponseData()
                .setErrorCode(error.code())
                .setExpiryTimestampMs(-1);
    }
}
