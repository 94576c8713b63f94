package io.millrace.security.sasl;

import javax.security.sasl.SaslException;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerClientInitialResponse;
import org.jspecify.annotations.Nullable;

/**
 * Server side of OAUTHBEARER (RFC 7628, KIP-255). The client sends one message with its token. The name of the user comes
 * from the token.
 */
final class BearerTokenServer implements SaslMechanismServer {
    private final BearerTokens tokens;
    private @Nullable OAuthBearerToken verified;

    BearerTokenServer(BearerTokens tokens) {
        this.tokens = tokens;
    }

    @Override
    public byte[] evaluate(byte[] message) throws SaslException {
        OAuthBearerClientInitialResponse response = new OAuthBearerClientInitialResponse(message);
        OAuthBearerToken token = tokens.verify(response.tokenValue());
        if (!response.authorizationId().isEmpty() && !response.authorizationId().equals(token.principalName())) {
            throw new SaslException("One user cannot act for another");
        }
        verified = token;
        return new byte[0];
    }

    @Override
    public @Nullable String user() {
        return verified == null ? null : verified.principalName();
    }

    /** The identity provider decides who exists. */
    @Override
    public boolean isUserKnown() {
        return verified != null;
    }

    @Override
    public long expiryMs() {
        return verified == null ? Long.MAX_VALUE : verified.lifetimeMs();
    }
}
