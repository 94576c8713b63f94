package io.millrace.security.sasl;

import io.millrace.metadata.config.keys.BrokerBearerTokenKeys;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.protocol.TokenPrincipal;
import io.millrace.security.oidc.OidcClient;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.Key;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumer;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.jwx.JsonWebStructure;
import org.jose4j.keys.resolvers.JwksVerificationKeyResolver;
import org.jose4j.lang.UnresolvableKeyException;

/**
 * Verifies the JSON Web Tokens of OAUTHBEARER clients (KIP-768): signature, issuer, audience and times. Scopes are not read, because ACLs
 * decide what a user may do. Safe for any thread.
 */
public final class BearerTokens implements AutoCloseable {
    private static final Pattern FILE_URL = Pattern.compile("(?i)file:(?://[^/]*)?(?:/(?=[a-z]:/))?(.+)");

    /** Limits the requests to the identity provider that clients can cause. */
    private static final long PAUSE_MS = 1_000;

    private final SigningKeys keys;
    private final JwtConsumer consumer;
    private final String userClaim;
    private final String userPrefix;
    private final TokenClaims userClaims;
    private final boolean isSingleSignOn;

    /** @param expiryMs in ms since 1970 */
    record Identity(TokenPrincipal principal, long expiryMs) {
        String user() {
            return principal.getName();
        }
    }

    /**
     * Reads the keys. Returns after some seconds if the identity provider does not answer.
     *
     * @param settings values of the keys {@code sasl.oauthbearer.*} and {@code oidc.issuer}. Without an audience or an issuer, any is accepted
     */
    public BearerTokens(Map<String, ?> settings) {
        this(new ConfigValues(settings::get), PAUSE_MS);
    }

    BearerTokens(ConfigValues values, long pauseMs) {
        JwtConsumerBuilder builder = new JwtConsumerBuilder()
                .setVerificationKeyResolver(this::key)
                .setSkipVerificationKeyResolutionOnNone()
                .setJwsAlgorithmConstraints(AlgorithmConstraints.DISALLOW_NONE)
                .setRequireExpirationTime()
                .setRequireIssuedAt()
                .setAllowedClockSkewInSeconds(values.intValue(BrokerBearerTokenKeys.CLOCK_SKEW_SECONDS));
        List<String> audiences = values.list(BrokerBearerTokenKeys.AUDIENCE);
        if (audiences.isEmpty()) {
            builder.setSkipDefaultAudienceValidation();
        } else {
            builder.setExpectedAudience(audiences.toArray(String[]::new));
        }
        values.find(BrokerBearerTokenKeys.ISSUER).ifPresent(issuer -> builder.setExpectedIssuer(issuer.toString()));
        this.consumer = builder.build();
        this.userClaim = values.string(BrokerBearerTokenKeys.USER_CLAIM);
        this.userPrefix = text(values, BrokerBearerTokenKeys.USER_PREFIX);
        this.userClaims = new TokenClaims(text(values, BrokerBearerTokenKeys.GROUPS_CLAIM));
        this.isSingleSignOn = !text(values, BrokerBearerTokenKeys.OIDC_ISSUER).isEmpty();
        this.keys = keys(values, pauseMs);
    }

    private static String text(ConfigValues values, String key) {
        return values.find(key).map(Object::toString).orElse("");
    }

    private static SigningKeys keys(ConfigValues values, long pauseMs) {
        String url = text(values, BrokerBearerTokenKeys.KEYS_URL);
        String issuer = text(values, BrokerBearerTokenKeys.ISSUER);
        Matcher file = FILE_URL.matcher(url);
        if (file.matches()) {
            return new SigningKeyFile(
                    Path.of(URLDecoder.decode(file.group(1).replace("+", "%2B"), StandardCharsets.UTF_8)));
        }
        return ProviderKeys.open(
                url.isEmpty() ? issuer : url,
                () -> url.isEmpty() ? OidcClient.keysUrl(issuer) : url,
                new ProviderKeys.Timing(
                        values.longValue(BrokerBearerTokenKeys.REFRESH_MS),
                        values.longValue(BrokerBearerTokenKeys.BACKOFF_MS),
                        values.longValue(BrokerBearerTokenKeys.BACKOFF_MS_MAX),
                        pauseMs));
    }

    /** Selects by id, type and algorithm, so a public key is never used as a secret one. If several fit, the signature decides. */
    private Key key(JsonWebSignature token, List<JsonWebStructure> outer) throws UnresolvableKeyException {
        JwksVerificationKeyResolver resolver = new JwksVerificationKeyResolver(keys.current());
        resolver.setDisambiguateWithVerifySignature(true);
        return resolver.resolveKey(token, outer);
    }

    /** Verifies a token with the keys that are known now. */
    Identity verify(String token) throws InvalidTokenException {
        try {
            JwtClaims claims = consumer.processToClaims(token);
            if (!(claims.getClaimValue(userClaim) instanceof String user)
                    || user.trim().isEmpty()) {
                throw new InvalidTokenException("The token has no user name in its claim " + userClaim + ". Set "
                        + BrokerBearerTokenKeys.USER_CLAIM + " to a claim that has one");
            }
            if (isSingleSignOn
                    && userClaim.equals("email")
                    && String.valueOf(claims.getClaimValue("email_verified")).equals("false")) {
                throw new InvalidTokenException(
                        "The email address in the token is not verified. Confirm it at the identity provider");
            }
            return new Identity(
                    userClaims.principal(userPrefix + user.trim(), claims.getClaimsMap()),
                    claims.getExpirationTime().getValueInMillis());
        } catch (InvalidJwtException e) {
            throw TokenRefusals.of(e);
        } catch (MalformedClaimException _) {
            throw TokenRefusals.malformed();
        }
    }

    /** Whether a session has to end with its token, because the identity provider can take away a person's groups or account. */
    boolean limitsSessions() {
        return isSingleSignOn || !userClaims.groupsPath().isEmpty();
    }

    /** See {@link SigningKeys#readAgain}. */
    CompletableFuture<Boolean> readKeysAgain() {
        return keys.readAgain();
    }

    @Override
    public void close() {
        keys.close();
    }
}
