package io.millrace.security.sasl;

import static io.millrace.security.sasl.InvalidTokenException.quote;

import io.millrace.metadata.config.keys.BrokerBearerTokenKeys;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the issuer, the audience and the times of a token as Kafka's brokers do. Pure.
 *
 * @param issuers empty for any
 * @param audiences empty for any. The caller decides about a token without an audience
 */
record ExpectedClaims(List<String> issuers, Collection<String> audiences, int skewSeconds) {
    private static final String CLOCKS = ". Compare the clocks of the broker and the identity provider";

    /** Returns the time at which the token expires, in ms since 1970. */
    long check(Map<String, Object> claims, long nowMs) throws InvalidTokenException {
        Object issuer = claims.get("iss");
        if (Stream.of("iss", "sub", "jti")
                .map(claims::get)
                .anyMatch(value -> value != null && !(value instanceof String))) {
            throw InvalidTokenException.malformed();
        }
        if (!issuers.isEmpty() && (issuer == null || !issuers.contains(issuer))) {
            throw new InvalidTokenException("The token's issuer " + quote(issuer) + " is not "
                    + BrokerBearerTokenKeys.ISSUER + ", and not in " + BrokerBearerTokenKeys.OTHER_ISSUERS);
        }
        Object audience = claims.get("aud");
        if (audience != null && !audiences.isEmpty()) {
            List<?> named = audience instanceof List<?> list ? list : List.of(audience);
            if (!named.stream().allMatch(String.class::isInstance)) {
                throw InvalidTokenException.malformed();
            }
            if (named.stream().noneMatch(audiences::contains)) {
                throw new InvalidTokenException(
                        "The token's audience " + quote(audience) + " is not in " + BrokerBearerTokenKeys.AUDIENCE);
            }
        }
        long expiry = seconds(claims.get("exp"));
        long issuedAt = seconds(claims.get("iat"));
        long notBefore = claims.get("nbf") == null ? Long.MIN_VALUE : seconds(claims.get("nbf"));
        if (nowMs / 1000 - skewSeconds >= expiry) {
            throw new InvalidTokenException(
                    "The token has expired: its claim exp is " + quote(claims.get("exp")) + CLOCKS);
        }
        if (expiry < Math.max(issuedAt, notBefore)) {
            throw InvalidTokenException.malformed();
        }
        if (nowMs / 1000 + skewSeconds < notBefore) {
            throw new InvalidTokenException(
                    "The token is not valid yet: its claim nbf is " + quote(claims.get("nbf")) + CLOCKS);
        }
        return expiry * 1000;
    }

    private static long seconds(@Nullable Object claim) throws InvalidTokenException {
        if (claim instanceof Number time && time.longValue() <= Long.MAX_VALUE / 1000) {
            return time.longValue();
        }
        throw claim == null
                ? new InvalidTokenException("The token lacks the claim exp or iat")
                : InvalidTokenException.malformed();
    }
}
