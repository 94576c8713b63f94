package io.millrace.security.oidc;

import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumer;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;

/**
 * The result of a login or of its renewal.
 *
 * @param bearer the token for brokers
 * @param refreshToken empty if the login cannot be renewed
 * @param lifetimeMs of the bearer token. It does not depend on the clock of this machine
 * @param name of the person, for messages
 */
public record OidcTokens(String bearer, String refreshToken, long lifetimeMs, String name) {
    /**
     * Takes the access token if it is for this client. Most providers issue it for another audience, or in a form that only they can read. The
     * ID token is always for the client.
     *
     * @param earlierRefreshToken stays in use if the provider sends no new one
     * @param answeredAt the time of the response by the provider's clock, if it has told that
     */
    static OidcTokens of(OIDCTokens issued, Optional<Instant> answeredAt, String clientId, String earlierRefreshToken)
            throws OidcRefusalException {
        String accessToken = issued.getAccessToken().getValue();
        Bearer bearer = Stream.concat(Stream.of(accessToken), Stream.ofNullable(issued.getIDTokenString()))
                .flatMap(token -> Bearer.of(token, clientId).stream())
                .findFirst()
                .orElseThrow(() -> new OidcRefusalException(
                        "no_token",
                        "The identity provider has sent no signed token with the audience " + clientId
                                + ". Allow the scope openid for that client"));
        return new OidcTokens(
                bearer.token(),
                issued.getRefreshToken() == null
                        ? earlierRefreshToken
                        : issued.getRefreshToken().getValue(),
                lifetimeMs(
                        bearer,
                        answeredAt,
                        issued.getAccessToken().getLifetime(),
                        bearer.token().equals(accessToken)),
                bearer.name());
    }

    /**
     * Some providers date their tokens back by minutes, so the time of the response counts.
     *
     * @param statedSeconds the lifetime of the access token, or 0. Without a better source, it also limits that of an ID token
     */
    private static long lifetimeMs(
            Bearer bearer, Optional<Instant> answeredAt, long statedSeconds, boolean isAccessToken) {
        Instant issuedAt = bearer.issuedAt();
        Instant end = bearer.end();
        Optional<Instant> start = answeredAt.filter(time -> !time.isBefore(issuedAt) && time.isBefore(end));
        long leftMs = Duration.between(start.orElse(issuedAt), end).toMillis();
        return statedSeconds > 0 && (isAccessToken || start.isEmpty())
                ? Math.min(Duration.ofSeconds(statedSeconds).toMillis(), leftMs)
                : leftMs;
    }

    private record Bearer(String token, Instant issuedAt, Instant end, String name) {
        /** Does not verify the token. Empty if it is no signed JSON Web Token for this client, or lacks its times. */
        static Optional<Bearer> of(String token, String clientId) {
            JwtConsumer reader = new JwtConsumerBuilder()
                    .setSkipAllValidators()
                    .setSkipSignatureVerification()
                    .build();
            try {
                JwtClaims claims = reader.processToClaims(token);
                if (!claims.getAudience().contains(clientId)
                        || claims.getIssuedAt() == null
                        || claims.getExpirationTime() == null) {
                    return Optional.empty();
                }
                return Optional.of(new Bearer(
                        token,
                        Instant.ofEpochSecond(claims.getIssuedAt().getValue()),
                        Instant.ofEpochSecond(claims.getExpirationTime().getValue()),
                        Stream.of("preferred_username", "email", "name", "sub")
                                .flatMap(claim -> Stream.ofNullable(claims.getClaimValue(claim)))
                                .findFirst()
                                .map(Object::toString)
                                .orElse("")));
            } catch (InvalidJwtException | MalformedClaimException | DateTimeException opaque) {
                return Optional.empty();
            }
        }
    }

    /** Without the tokens. */
    @Override
    public String toString() {
        return "tokens of " + name;
    }
}
