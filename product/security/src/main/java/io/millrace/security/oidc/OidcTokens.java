package io.millrace.security.oidc;

import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import java.text.ParseException;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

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
     */
    static OidcTokens of(OIDCTokens issued, String clientId, String earlierRefreshToken) throws OidcRefusalException {
        String bearer = Stream.concat(
                        Stream.of(issued.getAccessToken().getValue()),
                        Stream.ofNullable(issued.getIDToken()).map(JWT::serialize))
                .filter(token -> claims(token)
                        .filter(claims -> claims.getAudience().contains(clientId)
                                && claims.getIssueTime() != null
                                && claims.getExpirationTime() != null)
                        .isPresent())
                .findFirst()
                .orElseThrow(() -> new OidcRefusalException(
                        "no_token",
                        "The identity provider has sent no signed token with the audience " + clientId
                                + ". Allow the scope openid for that client"));
        JWTClaimsSet claims = claims(bearer).orElseThrow();
        long lifetimeMs = Duration.between(
                        claims.getIssueTime().toInstant(),
                        claims.getExpirationTime().toInstant())
                .toMillis();
        // Some providers date their tokens back by minutes.
        long statedMs =
                Duration.ofSeconds(issued.getAccessToken().getLifetime()).toMillis();
        return new OidcTokens(
                bearer,
                issued.getRefreshToken() == null
                        ? earlierRefreshToken
                        : issued.getRefreshToken().getValue(),
                statedMs > 0 ? Math.min(statedMs, lifetimeMs) : lifetimeMs,
                Stream.of("preferred_username", "email", "name", "sub")
                        .flatMap(claim -> Stream.ofNullable(claims.getClaim(claim)))
                        .findFirst()
                        .map(Object::toString)
                        .orElse(""));
    }

    /** Does not verify the token. Empty if it is no signed JSON Web Token. */
    private static Optional<JWTClaimsSet> claims(String token) {
        try {
            return Optional.of(SignedJWT.parse(token).getJWTClaimsSet());
        } catch (ParseException opaque) {
            return Optional.empty();
        }
    }

    /** Without the tokens. */
    @Override
    public String toString() {
        return "tokens of " + name;
    }
}
