package io.millrace.security.sasl;

import io.millrace.metadata.config.keys.BrokerBearerTokenKeys;
import io.millrace.security.sasl.BearerTokens.Identity;
import io.millrace.security.sasl.InvalidTokenException.Problem;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerClientInitialResponse;
import org.jspecify.annotations.Nullable;

/**
 * Server side of OAUTHBEARER (RFC 7628, KIP-255). The client sends one message with its token. The name of the user comes
 * from the token.
 */
final class BearerTokenServer implements SaslMechanismServer {
    private final BearerTokens tokens;
    private final Predicate<String> isOtherLogin;
    /** Set when no known key verifies the token. The keys are read once for a login. */
    private @Nullable CompletableFuture<Boolean> keysRead;

    private @Nullable Identity verified;

    /** @param isOtherLogin tells whether a name belongs to a user who does not log in with a token */
    BearerTokenServer(BearerTokens tokens, Predicate<String> isOtherLogin) {
        this.isOtherLogin = isOtherLogin;
        this.tokens = tokens;
    }

    /** @throws AwaitingKeysException at most once */
    @Override
    public byte[] evaluate(byte[] message) throws InvalidTokenException {
        OAuthBearerClientInitialResponse response = parse(message);
        Identity identity = verify(response.tokenValue());
        if (!response.authorizationId().isEmpty() && !response.authorizationId().equals(identity.user())) {
            throw new InvalidTokenException("One user cannot act for another");
        }
        if (!tokens.hasUserPrefix() && isOtherLogin.test(identity.user())) {
            throw InvalidTokenException.withAdvice(
                    "The token has the name " + TokenRefusals.quote(identity.user())
                            + ", and would get the permissions of the cluster's own user of that name. Set "
                            + BrokerBearerTokenKeys.USER_PREFIX
                            + "=sso: to keep the names apart, or to an empty value if equal names are the same user",
                    "the name in the token is not available. Ask an administrator to set "
                            + BrokerBearerTokenKeys.USER_PREFIX);
        }
        verified = identity;
        return new byte[0];
    }

    private static OAuthBearerClientInitialResponse parse(byte[] message) throws InvalidTokenException {
        try {
            return new OAuthBearerClientInitialResponse(message);
        } catch (SaslException _) {
            // Its message quotes the client's.
            throw new InvalidTokenException("The message does not have the form 'n,,^Aauth=Bearer TOKEN^A^A'");
        }
    }

    private Identity verify(String token) throws InvalidTokenException {
        try {
            return tokens.verify(token);
        } catch (InvalidTokenException e) {
            if (e.problem() == Problem.CONTENT) {
                throw e;
            }
            if (keysRead == null) {
                keysRead = tokens.readKeysAgain(token);
                if (!keysRead.isDone()) {
                    throw new AwaitingKeysException(keysRead);
                }
                return verify(token);
            }
            if (e.problem() == Problem.UNKNOWN_KEY && !keysRead.getNow(false)) {
                throw new NetworkException("the token needs a key of the identity provider, which cannot be read now");
            }
            throw e;
        }
    }

    @Override
    public @Nullable String user() {
        return verified == null ? null : verified.user();
    }

    @Override
    public KafkaPrincipal principal(String user) {
        return Objects.requireNonNull(verified).principal();
    }

    @Override
    public boolean endsWithCredential() {
        return tokens.limitsSessions();
    }

    /** The identity provider decides who exists. */
    @Override
    public boolean isUserKnown() {
        return verified != null;
    }

    @Override
    public long expiryMs() {
        return verified == null ? Long.MAX_VALUE : verified.expiryMs();
    }
}
