package io.millrace.security.sasl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.Key;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jose4j.base64url.Base64Url;
import org.jose4j.jca.ProviderContext;
import org.jose4j.json.JsonUtil;
import org.jose4j.jwa.AlgorithmFactoryFactory;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jws.JsonWebSignatureAlgorithm;
import org.jose4j.lang.JoseException;

/** Signs tokens whose header and claims are exactly the given texts. */
final class TokenIssuer {
    private TokenIssuer() {}

    /** The settings of a broker that accepts the audience {@code streams} of the issuer {@code https://login.test}. */
    static Map<String, Object> settings(String keysUrl) {
        Map<String, Object> settings = new HashMap<>();
        Map.of(
                        "jwks.endpoint.url",
                        keysUrl,
                        "jwks.endpoint.refresh.ms",
                        3_600_000L,
                        "jwks.endpoint.retry.backoff.ms",
                        3_600_000L,
                        "jwks.endpoint.retry.backoff.max.ms",
                        3_600_000L,
                        "expected.audience",
                        List.of("streams"),
                        "expected.issuer",
                        "https://login.test",
                        "clock.skew.seconds",
                        600,
                        "scope.claim.name",
                        "scope",
                        "sub.claim.name",
                        "sub")
                .forEach((name, value) -> settings.put("sasl.oauthbearer." + name, value));
        return settings;
    }

    /**
     * Valid claims of the user ann, with changes.
     *
     * @param changes names and JSON values in turn. An empty value removes the claim
     */
    static String claims(String... changes) {
        Map<String, String> claims = new HashMap<>(Map.of(
                "sub", "\"ann\"",
                "iss", "\"https://login.test\"",
                "aud", "\"streams\"",
                "iat", seconds(-7200),
                "exp", seconds(3600)));
        for (int i = 0; i < changes.length; i += 2) {
            claims.put(changes[i], changes[i + 1]);
        }
        claims.values().removeIf(String::isEmpty);
        List<String> members = claims.entrySet().stream()
                .map(claim -> '"' + claim.getKey() + "\":" + claim.getValue())
                .toList();
        return '{' + String.join(",", members) + '}';
    }

    static String seconds(long fromNow) {
        return Long.toString(System.currentTimeMillis() / 1000 + fromNow);
    }

    static String token(JsonWebKey key, String algorithm, String claims) throws JoseException {
        String id = key.getKeyId() == null ? "" : ",\"kid\":\"" + key.getKeyId() + '"';
        return signed(signingKey(key), "{\"alg\":\"" + algorithm + '"' + id + '}', claims);
    }

    static Key signingKey(JsonWebKey key) {
        return key instanceof PublicJsonWebKey pair ? pair.getPrivateKey() : key.getKey();
    }

    static String signed(Key key, String header, String claims) throws JoseException {
        String content = Base64Url.encode(header.getBytes(UTF_8)) + '.' + Base64Url.encode(claims.getBytes(UTF_8));
        JsonWebSignatureAlgorithm algorithm = AlgorithmFactoryFactory.getInstance()
                .getJwsAlgorithmFactory()
                .getAlgorithm(String.valueOf(JsonUtil.parseJson(header).get("alg")));
        byte[] signature =
                algorithm.sign(algorithm.prepareForSign(key, new ProviderContext()), content.getBytes(UTF_8));
        return content + '.' + Base64Url.encode(signature);
    }

    static String keySet(JsonWebKey... keys) {
        return new JsonWebKeySet(keys).toJson(JsonWebKey.OutputControlLevel.INCLUDE_SYMMETRIC);
    }

    static <K extends JsonWebKey> K named(String id, K key) {
        key.setKeyId(id);
        return key;
    }

    static byte[] message(String token) {
        return ("n,,\u0001auth=Bearer " + token + "\u0001\u0001").getBytes(UTF_8);
    }
}
