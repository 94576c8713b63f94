package io.millrace.broker.api.tokens;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.access.DelegationTokenImage;
import io.millrace.security.sasl.DelegationTokens;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/**
 * What the handlers for delegation tokens share. A token can be used by its owner, by the principal that has requested
 * it, and by its renewers.
 *
 * @param secrets null if delegation tokens are disabled
 * @param lifetimeMsMax {@code delegation.token.max.lifetime.ms}
 * @param expiryMs {@code delegation.token.expiry.time.ms}
 */
public record TokenRequests(
        MetadataLog metadata, @Nullable DelegationTokens secrets, long lifetimeMsMax, long expiryMs) {
    static final short FIRST_VERSION_WITH_REQUESTER = 3;

    public List<ApiHandler<?>> handlers() {
        return List.of(
                new CreateDelegationTokenHandler(this),
                new RenewDelegationTokenHandler(this),
                new ExpireDelegationTokenHandler(this),
                new DescribeDelegationTokenHandler(this));
    }

    /**
     * Returns why a client may not send requests about tokens, or nothing if it may. It must have authenticated, and not
     * with a token: otherwise tokens could prolong themselves.
     */
    Optional<Errors> refusal(RequestContext context) {
        KafkaPrincipal principal = context.principal();
        if (principal.equals(KafkaPrincipal.ANONYMOUS) || principal.tokenAuthenticated()) {
            return Optional.of(Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED);
        }
        return secrets == null ? Optional.of(Errors.DELEGATION_TOKEN_AUTH_DISABLED) : Optional.empty();
    }

    /** Only after {@link #refusal}. */
    DelegationTokens enabled() {
        return Objects.requireNonNull(secrets, "delegation tokens are disabled");
    }

    /** The time at which a token expires that is created or renewed now. */
    long expiryMs(long nowMs, long requestedMs, long maxMs) {
        return Math.min(maxMs, nowMs + (requestedMs > 0 ? Math.min(requestedMs, expiryMs) : expiryMs));
    }

    static boolean isExpired(DelegationTokenImage token, long nowMs) {
        return token.maxMs() < nowMs || token.expiryMs() < nowMs;
    }
}
