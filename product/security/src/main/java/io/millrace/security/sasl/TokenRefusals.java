package io.millrace.security.sasl;

import io.millrace.metadata.config.keys.BrokerBearerTokenKeys;
import io.millrace.security.sasl.InvalidTokenException.Problem;
import java.util.List;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.consumer.ErrorCodes;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtContext;
import org.jose4j.jwx.JsonWebStructure;
import org.jose4j.lang.InvalidAlgorithmException;
import org.jose4j.lang.InvalidKeyException;
import org.jose4j.lang.UnresolvableKeyException;
import org.jspecify.annotations.Nullable;

/**
 * Explains why a token is invalid. The exceptions of jose4j contain the whole token, which may be valid a moment later or for another
 * service. So nothing of them is passed on but single header fields and claims. Pure.
 */
final class TokenRefusals {
    private static final int VALUE_CHARS_MAX = 100;
    private static final String CLOCKS = ". Compare the clocks of the broker and the identity provider";

    private TokenRefusals() {}

    static InvalidTokenException of(InvalidJwtException failure) {
        @Nullable JwtContext context = failure.getJwtContext();
        List<JsonWebStructure> parts = context == null ? List.of() : context.getJoseObjects();
        if (context == null || context.getJwtClaims() == null || parts.isEmpty()) {
            return malformed();
        }
        String key = "key id " + quote(parts.getFirst().getKeyIdHeaderValue()) + " and algorithm "
                + quote(parts.getFirst().getAlgorithmHeaderValue());
        if (failure.getCause() instanceof UnresolvableKeyException) {
            return new InvalidTokenException(
                    Problem.UNKNOWN_KEY,
                    "No key at " + BrokerBearerTokenKeys.KEYS_URL + " verifies a token with " + key);
        }
        if (failure.hasErrorCode(ErrorCodes.SIGNATURE_INVALID)) {
            return new InvalidTokenException(
                    Problem.WRONG_SIGNATURE, "The token with " + key + " has a wrong signature");
        }
        if (failure.getCause() instanceof InvalidAlgorithmException
                || failure.getCause() instanceof InvalidKeyException) {
            return new InvalidTokenException(
                    "The token with " + key + " is unsigned, or its algorithm is unsupported, or its key is too short");
        }
        return new InvalidTokenException(claimProblem(failure, context.getJwtClaims()));
    }

    static InvalidTokenException malformed() {
        return new InvalidTokenException("The token is not a signed JSON Web Token");
    }

    private static String claimProblem(InvalidJwtException failure, JwtClaims claims) {
        if (failure.hasErrorCode(ErrorCodes.ISSUER_MISSING) || failure.hasErrorCode(ErrorCodes.ISSUER_INVALID)) {
            return "The token's issuer " + quote(claims.getClaimValue("iss")) + " is not "
                    + BrokerBearerTokenKeys.ISSUER + ", and not in " + BrokerBearerTokenKeys.OTHER_ISSUERS;
        }
        if (failure.hasErrorCode(ErrorCodes.AUDIENCE_MISSING) || failure.hasErrorCode(ErrorCodes.AUDIENCE_INVALID)) {
            return "The token's audience " + quote(claims.getClaimValue("aud")) + " is not in "
                    + BrokerBearerTokenKeys.AUDIENCE;
        }
        if (failure.hasExpired()) {
            return "The token has expired: its claim exp is " + quote(claims.getClaimValue("exp")) + CLOCKS;
        }
        if (failure.hasErrorCode(ErrorCodes.NOT_YET_VALID)) {
            return "The token is not valid yet: its claim nbf is " + quote(claims.getClaimValue("nbf")) + CLOCKS;
        }
        if (failure.hasErrorCode(ErrorCodes.EXPIRATION_MISSING) || failure.hasErrorCode(ErrorCodes.ISSUED_AT_MISSING)) {
            return "The token lacks the claim exp or iat";
        }
        return "The token has a malformed header field or claim, or its times contradict each other";
    }

    /** The client chooses the value, so it is shortened and cannot begin a new line. */
    static String quote(@Nullable Object value) {
        if (value == null) {
            return "(none)";
        }
        String text = value.toString();
        String shortened = text.length() > VALUE_CHARS_MAX ? text.substring(0, VALUE_CHARS_MAX) + "..." : text;
        return '\'' + shortened.replaceAll("\\P{Print}", "?") + '\'';
    }
}
