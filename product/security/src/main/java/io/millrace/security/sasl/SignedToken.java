package io.millrace.security.sasl;

import static io.millrace.security.sasl.InvalidTokenException.quote;

import com.google.common.primitives.Bytes;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.KeyLengthException;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.MACVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.CurveBasedJWK;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.KeyType;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.jwk.OctetSequenceKey;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.millrace.metadata.config.keys.BrokerBearerTokenKeys;
import io.millrace.security.sasl.InvalidTokenException.Problem;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Signature;
import java.security.SignatureException;
import java.security.spec.X509EncodedKeySpec;
import java.text.ParseException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A JSON Web Token that has been parsed, but not verified. It accepts the same signatures as Kafka's brokers. The exceptions of Nimbus can quote
 * the token, which may be valid for another service, so none of them is passed on. Pure.
 *
 * @param inner the token that this one has signed again, or null
 */
record SignedToken(
        Map<String, Object> header,
        String signedText,
        Base64URL signature,
        @Nullable SignedToken inner,
        Map<String, Object> claims) {
    private static final int RSA_BITS_MIN = 2048;
    private static final Pattern ALGORITHMS = Pattern.compile("[RPEH]S(256|384|512)|EdDSA");
    private static final Pattern NESTED = Pattern.compile("(?i)(application/)?jwt");

    /** The start of the X.509 form of a public key (RFC 8410). */
    private static final Map<Curve, String> EDDSA_PREFIXES =
            Map.of(Curve.Ed25519, "302a300506032b6570032100", Curve.Ed448, "3043300506032b6571033a00");

    /** Does not use the parser of headers in Nimbus, which refuses a token for fields that verification ignores. */
    static SignedToken parse(String token) throws InvalidTokenException {
        String[] parts = token.split("\\.", 4);
        if (parts.length != 3) {
            throw notAToken();
        }
        Map<String, Object> header = object(new Base64URL(parts[0]).decodeToString());
        String payload = new Base64URL(parts[1]).decodeToString();
        SignedToken inner = NESTED.matcher(String.valueOf(header.get("cty"))).matches() ? parse(payload) : null;
        return new SignedToken(
                header,
                parts[0] + '.' + parts[1],
                new Base64URL(parts[2]),
                inner,
                inner == null ? object(payload) : inner.claims);
    }

    private static Map<String, Object> object(String json) throws InvalidTokenException {
        try {
            return Optional.ofNullable(JSONObjectUtils.parse(json)).orElseThrow(SignedToken::notAToken);
        } catch (ParseException _) {
            throw notAToken();
        }
    }

    private static InvalidTokenException notAToken() {
        return new InvalidTokenException("The token is not a signed JSON Web Token");
    }

    /** If several keys fit the header, the signature decides. */
    void verifySignature(List<JWK> keys) throws InvalidTokenException {
        if (inner != null) {
            inner.verifySignature(keys);
        }
        String key = "key id " + quote(header.get("kid")) + " and algorithm " + quote(header.get("alg"));
        String unusable =
                "The token with " + key + " is unsigned, or its algorithm is unsupported, or its key is too short";
        if (!(header.get("alg") instanceof String name)
                || !ALGORITHMS.matcher(name).matches()) {
            throw new InvalidTokenException(unusable);
        }
        if (header.get("crit") != null && !List.of().equals(header.get("crit"))) {
            throw InvalidTokenException.malformed();
        }
        JWSAlgorithm algorithm = JWSAlgorithm.parse(name);
        List<JWK> fitting = keys.stream().filter(each -> fits(each, algorithm)).toList();
        if (fitting.size() > 1) {
            fitting = fitting.stream()
                    .filter(each -> each.getAlgorithm() == null || algorithm.equals(each.getAlgorithm()))
                    .toList();
        }
        for (JWK each : fitting) {
            try {
                if (isSignedWith(each, algorithm)) {
                    return;
                }
            } catch (JOSEException | GeneralSecurityException _) {
                if (fitting.size() == 1) {
                    throw new InvalidTokenException(unusable);
                }
            }
        }
        throw fitting.size() == 1
                ? new InvalidTokenException(Problem.WRONG_SIGNATURE, "The token with " + key + " has a wrong signature")
                : new InvalidTokenException(
                        Problem.UNKNOWN_KEY,
                        "No key at " + BrokerBearerTokenKeys.KEYS_URL + " verifies a token with " + key);
    }

    /** Compares the type too, so a public key is never used as a secret one. */
    private boolean fits(JWK key, JWSAlgorithm algorithm) {
        Map<String, Object> fields = key.toJSONObject();
        return key.getKeyType().equals(KeyType.forAlgorithm(algorithm))
                && (header.get("kid") == null || header.get("kid").equals(key.getKeyID()))
                && (!(key instanceof CurveBasedJWK curved)
                        || Curve.forJWSAlgorithm(algorithm).contains(curved.getCurve()))
                && Stream.of("x5t", "x5t#S256")
                        .allMatch(name -> header.get(name) == null
                                || fields.get(name) == null
                                || header.get(name).equals(fields.get(name)));
    }

    private boolean isSignedWith(JWK key, JWSAlgorithm algorithm) throws JOSEException, GeneralSecurityException {
        byte[] content = signedText.getBytes(StandardCharsets.UTF_8);
        if (key instanceof OctetKeyPair pair) {
            return isSignedWithEdDsa(pair, content);
        }
        JWSVerifier verifier = switch (key) {
            case RSAKey rsa
            when rsa.getModulus().decodeToBigInteger().bitLength() >= RSA_BITS_MIN -> new RSASSAVerifier(rsa);
            case ECKey curved -> new ECDSAVerifier(curved);
            case OctetSequenceKey secret -> new MACVerifier(secret);
            default -> throw new KeyLengthException("too short");
        };
        return verifier.verify(new JWSHeader(algorithm), content, signature);
    }

    /** Nimbus needs a further library for Ed25519, and lacks Ed448. The JDK has both. */
    private boolean isSignedWithEdDsa(OctetKeyPair key, byte[] content) throws GeneralSecurityException {
        byte[] prefix = HexFormat.of().parseHex(EDDSA_PREFIXES.getOrDefault(key.getCurve(), ""));
        Signature verifier = Signature.getInstance("EdDSA");
        verifier.initVerify(KeyFactory.getInstance("EdDSA")
                .generatePublic(new X509EncodedKeySpec(Bytes.concat(prefix, key.getDecodedX()))));
        verifier.update(content);
        try {
            return verifier.verify(signature.decode());
        } catch (SignatureException malformedSignature) {
            return false;
        }
    }

    /** Without the token. */
    @Override
    public String toString() {
        return "a signed token";
    }
}
