package io.millrace.security.sasl;

import io.millrace.metadata.config.keys.BrokerBearerTokenKeys;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.protocol.TokenPrincipal;
import io.millrace.security.oidc.OidcClient;
import io.millrace.security.oidc.ProviderTrust;
import io.millrace.security.oidc.ScopeQuery;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.Key;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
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
 * Verifies the JSON Web Tokens of OAUTHBEARER clients (KIP-768): signature, issuer, audience and times. ACLs, not scopes,
 * decide what a user may do. Safe for any thread.
 */
public final class BearerTokens implements AutoCloseable {
    private static final String GOOGLE = "accounts.google.com";
    private static final Pattern FILE_URL = Pattern.compile("(?i)file:(?://[^/]*)?(?:/(?=[a-z]:/))?(.+)");

    /** Limits the requests to the identity provider that clients can cause. */
    private static final long PAUSE_MS = 1_000;

    /** Only selects the issuer, which then verifies the token. */
    private static final JwtConsumer UNVERIFIED = new JwtConsumerBuilder()
            .setSkipAllValidators()
            .setDisableRequireSignature()
            .setSkipSignatureVerification()
            .build();

    private final TokenSettings settings;
    private final TokenNames names;
    private final Issuer main;
    /** By the claim {@code iss}. */
    private final Map<String, Issuer> others = new LinkedHashMap<>();

    /**
     * An issuer has keys of its own, so it cannot sign for another.
     *
     * @param prefix of its users and groups
     */
    private record Issuer(String prefix, SigningKeys keys, JwtConsumer consumer) {}

    /** @param expiryMs in ms since 1970 */
    record Identity(TokenPrincipal principal, long expiryMs) {
        String user() {
            return principal.getName();
        }
    }

    /**
     * Reads the keys. Returns after some seconds if the identity provider does not answer.
     *
     * @param settings values of the keys {@code sasl.oauthbearer.*} and {@code oidc.*}. Without an audience or an issuer, any is accepted
     */
    public BearerTokens(Map<String, ?> settings) {
        this(new ConfigValues(settings::get), PAUSE_MS);
    }

    BearerTokens(ConfigValues values, long pauseMs) {
        this.settings = TokenSettings.of(values);
        this.names = new TokenNames(settings, new TokenClaims(settings.groupsClaim()));
        this.main = issuer("", settings.issuer(), settings.text(BrokerBearerTokenKeys.KEYS_URL), pauseMs);
        settings.otherIssuers().forEach((name, url) -> others.put(url, issuer(name + ':', url, "", pauseMs)));
    }

    /** Google's tokens can name their issuer without the scheme. */
    private static List<String> spellings(String issuer) {
        return issuer.equals("https://" + GOOGLE) ? List.of(issuer, GOOGLE) : List.of(issuer);
    }

    private Issuer issuer(String prefix, String issuer, String keysUrl, long pauseMs) {
        SigningKeys keys = keys(settings.values(), issuer, keysUrl, pauseMs);
        JwtConsumerBuilder builder = new JwtConsumerBuilder()
                .setVerificationKeyResolver((token, outer) -> key(keys, token, outer))
                .setSkipVerificationKeyResolutionOnNone()
                .setJwsAlgorithmConstraints(AlgorithmConstraints.DISALLOW_NONE)
                .setRequireExpirationTime()
                .setRequireIssuedAt()
                .setAllowedClockSkewInSeconds(settings.values().intValue(BrokerBearerTokenKeys.CLOCK_SKEW_SECONDS));
        if (settings.audiences().isEmpty()) {
            builder.setSkipDefaultAudienceValidation();
        } else {
            builder.setExpectedAudience(false, settings.audiences().toArray(String[]::new)); // see requireAudience
        }
        if (settings.values().find(BrokerBearerTokenKeys.ISSUER).isPresent()) {
            builder.setExpectedIssuers(true, spellings(issuer).toArray(String[]::new));
        }
        return new Issuer(prefix, keys, builder.build());
    }

    private static SigningKeys keys(ConfigValues values, String issuer, String url, long pauseMs) {
        Matcher file = FILE_URL.matcher(url);
        if (file.matches()) {
            return new SigningKeyFile(
                    Path.of(URLDecoder.decode(file.group(1).replace("+", "%2B"), StandardCharsets.UTF_8)));
        }
        var trust = ProviderTrust.of(values);
        return ProviderKeys.open(
                url.isEmpty() ? issuer : url,
                () -> url.isEmpty() ? OidcClient.keysUrl(issuer, trust) : url,
                trust,
                new ProviderKeys.Timing(
                        values.longValue(BrokerBearerTokenKeys.REFRESH_MS),
                        values.longValue(BrokerBearerTokenKeys.BACKOFF_MS),
                        values.longValue(BrokerBearerTokenKeys.BACKOFF_MS_MAX),
                        pauseMs));
    }

    /** Selects by id, type and algorithm, so a public key is never used as a secret one. If several fit, the signature decides. */
    private static Key key(SigningKeys keys, JsonWebSignature token, List<JsonWebStructure> outer)
            throws UnresolvableKeyException {
        JwksVerificationKeyResolver resolver = new JwksVerificationKeyResolver(keys.current());
        resolver.setDisambiguateWithVerifySignature(true);
        return resolver.resolveKey(token, outer);
    }

    /** The main issuer refuses what is malformed or of an unknown issuer. */
    private Issuer issuerOf(String token) {
        try {
            String named =
                    others.isEmpty() ? "" : UNVERIFIED.processToClaims(token).getIssuer();
            return others.getOrDefault(GOOGLE.equals(named) ? "https://" + GOOGLE : named, main);
        } catch (InvalidJwtException | MalformedClaimException _) {
            return main;
        }
    }

    /** Verifies a token with the keys that are known now. */
    Identity verify(String token) throws InvalidTokenException {
        if (token.equals(ScopeQuery.TOKEN) && settings.isSingleSignOn()) {
            throw InvalidTokenException.withAdvice(
                    "'millrace login' has asked for them",
                    ScopeQuery.answer(settings.issuer(), settings.values().list(BrokerBearerTokenKeys.OIDC_SCOPES)));
        }
        Issuer issuer = issuerOf(token);
        try {
            JwtClaims claims = issuer.consumer().processToClaims(token);
            requireAudience(claims);
            return new Identity(
                    names.principal(issuer.prefix(), claims.getClaimsMap()),
                    claims.getExpirationTime().getValueInMillis());
        } catch (InvalidJwtException e) {
            throw TokenRefusals.of(e);
        } catch (MalformedClaimException _) {
            throw TokenRefusals.malformed();
        } catch (ArithmeticException _) {
            throw new InvalidTokenException("The token has a malformed claim exp: the time is too large");
        }
    }

    /** A scope can stand in for a missing audience, but never for another one. */
    private void requireAudience(JwtClaims claims) throws InvalidTokenException {
        if (claims.hasAudience() || settings.audiences().isEmpty()) {
            return;
        }
        String scope = settings.audienceScope();
        if (scope.isEmpty() && !settings.acceptsAllWithoutAudience()) {
            throw new InvalidTokenException("The token's audience (none) is not in " + BrokerBearerTokenKeys.AUDIENCE
                    + ". If the identity provider cannot add one, set " + BrokerBearerTokenKeys.AUDIENCE_SCOPE);
        }
        if (!scope.isEmpty()
                && !(claims.getClaimValue("scope") instanceof String scopes
                        && List.of(scopes.split(" ", -1)).contains(scope))) {
            throw new InvalidTokenException("The token has neither an audience nor the scope " + scope + " of "
                    + BrokerBearerTokenKeys.AUDIENCE_SCOPE + ". Let the client ask for that scope");
        }
    }

    /** Whether a session has to end with its token, because the identity provider can take away a person's groups or account. */
    boolean limitsSessions() {
        return settings.isSingleSignOn() || !names.reader().groupsPath().isEmpty();
    }

    /** Whether the operator has decided how the names in tokens relate to those of other users. An empty prefix makes them the same. */
    boolean hasUserPrefix() {
        return settings.values().find(BrokerBearerTokenKeys.USER_PREFIX).isPresent();
    }

    /** Reads those of the token's issuer. See {@link SigningKeys#readAgain}. */
    CompletableFuture<Boolean> readKeysAgain(String token) {
        return issuerOf(token).keys().readAgain();
    }

    /** One for each issuer. It may wait for a disk. */
    public List<KeySetStatus> keySets() {
        return allKeys().map(SigningKeys::status).toList();
    }

    private Stream<SigningKeys> allKeys() {
        return Stream.concat(Stream.of(main), others.values().stream()).map(Issuer::keys);
    }

    @Override
    public void close() {
        allKeys().forEach(SigningKeys::close);
    }
}
