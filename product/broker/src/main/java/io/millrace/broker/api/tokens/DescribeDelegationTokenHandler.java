package io.millrace.broker.api.tokens;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.metadata.access.DelegationTokenImage;
import io.millrace.security.acl.ClientAccess;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData.DescribeDelegationTokenOwner;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData.DescribedDelegationToken;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData.DescribedDelegationTokenRenewer;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/**
 * DescribeDelegationToken, versions 1 to 3 (KIP-48): lists the tokens that the client may use, with their secrets.
 * Those of others need the operation DESCRIBE on the token, or DESCRIBE_TOKENS on its owner.
 */
record DescribeDelegationTokenHandler(TokenRequests tokens) implements ApiHandler<DescribeDelegationTokenRequestData> {
    @Override
    public Class<DescribeDelegationTokenRequestData> requestType() {
        return DescribeDelegationTokenRequestData.class;
    }

    @Override
    public CompletionStage<DescribeDelegationTokenResponseData> handle(
            RequestContext context, DescribeDelegationTokenRequestData request) {
        DescribeDelegationTokenResponseData response = new DescribeDelegationTokenResponseData();
        Optional<Errors> refusal = tokens.refusal(context);
        if (refusal.isPresent()) {
            return CompletableFuture.completedFuture(
                    response.setErrorCode(refusal.get().code()));
        }
        long now = System.currentTimeMillis();
        tokens.metadata().image().access().tokens().values().stream()
                .filter(token -> !TokenRequests.isExpired(token, now)
                        && isRequested(request.owners(), token)
                        && (token.isManagedBy(context.principal()) || mayDescribe(context.access(), token)))
                .forEach(token -> response.tokens().add(describe(token, context.apiVersion())));
        return CompletableFuture.completedFuture(response);
    }

    /** @param owners null for all. As in Kafka, also those who have requested or may renew a token */
    private static boolean isRequested(
            @Nullable List<DescribeDelegationTokenOwner> owners, DelegationTokenImage token) {
        return owners == null
                || owners.stream()
                        .anyMatch(owner ->
                                token.isManagedBy(new KafkaPrincipal(owner.principalType(), owner.principalName())));
    }

    private static boolean mayDescribe(ClientAccess client, DelegationTokenImage token) {
        return client.allows(AclOperation.DESCRIBE, ResourceType.DELEGATION_TOKEN, token.id())
                || client.allows(
                        AclOperation.DESCRIBE_TOKENS,
                        ResourceType.USER,
                        token.owner().toString());
    }

    private DescribedDelegationToken describe(DelegationTokenImage token, short version) {
        boolean hasRequester = version >= TokenRequests.FIRST_VERSION_WITH_REQUESTER;
        return new DescribedDelegationToken()
                .setPrincipalType(token.owner().getPrincipalType())
                .setPrincipalName(token.owner().getName())
                .setTokenRequesterPrincipalType(hasRequester ? token.requester().getPrincipalType() : "")
                .setTokenRequesterPrincipalName(hasRequester ? token.requester().getName() : "")
                .setIssueTimestamp(token.issuedMs())
                .setExpiryTimestamp(token.expiryMs())
                .setMaxTimestamp(token.maxMs())
                .setTokenId(token.id())
                .setHmac(tokens.enabled().secret(token.id()))
                .setRenewers(token.renewers().stream()
                        .map(renewer -> new DescribedDelegationTokenRenewer()
                                .setPrincipalType(renewer.getPrincipalType())
                                .setPrincipalName(renewer.getName()))
                        .toList());
    }
}
