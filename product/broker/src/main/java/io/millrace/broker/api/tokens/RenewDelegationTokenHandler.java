package io.millrace.broker.api.tokens;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.api.RequestContext;
import io.millrace.metadata.MetadataCommand.SetDelegationToken;
import io.millrace.metadata.access.DelegationTokenImage;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenResponseData;
import org.apache.kafka.common.protocol.Errors;

/** RenewDelegationToken, versions 1 and 2 (KIP-48): postpones the time at which a token expires. */
record RenewDelegationTokenHandler(TokenRequests tokens) implements ApiHandler<RenewDelegationTokenRequestData> {
    @Override
    public Class<RenewDelegationTokenRequestData> requestType() {
        return RenewDelegationTokenRequestData.class;
    }

    @Override
    public CompletionStage<RenewDelegationTokenResponseData> handle(
            RequestContext context, RenewDelegationTokenRequestData request) {
        Optional<Errors> refusal = tokens.refusal(context);
        return refusal.isPresent()
                ? CompletableFuture.completedFuture(error(refusal.get()))
                : CompletableFuture.supplyAsync(() -> tokens.enabled().find(request.hmac()), context.blocking())
                        .thenCompose(token -> renew(context, request, token));
    }

    private CompletionStage<RenewDelegationTokenResponseData> renew(
            RequestContext context, RenewDelegationTokenRequestData request, Optional<DelegationTokenImage> found) {
        long now = System.currentTimeMillis();
        if (found.isEmpty()) {
            return CompletableFuture.completedFuture(error(Errors.DELEGATION_TOKEN_NOT_FOUND));
        }
        DelegationTokenImage token = found.get();
        if (TokenRequests.isExpired(token, now)) {
            return CompletableFuture.completedFuture(error(Errors.DELEGATION_TOKEN_EXPIRED));
        }
        if (!token.isManagedBy(context.principal())) {
            return CompletableFuture.completedFuture(error(Errors.DELEGATION_TOKEN_OWNER_MISMATCH));
        }
        long expiry = tokens.expiryMs(now, request.renewPeriodMs(), token.maxMs());
        return CommandResults.submit(tokens.metadata(), new SetDelegationToken(token.withExpiry(expiry)))
                .thenApply(result -> result.isFailure()
                        ? error(result.error())
                        : new RenewDelegationTokenResponseData().setExpiryTimestampMs(expiry));
    }

    private static RenewDelegationTokenResponseData error(Errors error) {
        return new RenewDelegationTokenResponseData().setErrorCode(error.code()).setExpiryTimestampMs(-1);
    }
}
