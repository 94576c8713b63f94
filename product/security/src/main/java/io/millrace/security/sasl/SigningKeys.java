package io.millrace.security.sasl;

import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.util.JSONObjectUtils;
import java.io.IOException;
import java.text.ParseException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The key set (JWKS) that verifies the signatures of tokens. Safe for any thread. */
interface SigningKeys extends AutoCloseable {
    /** The keys that were read last. Empty if no attempt has succeeded yet. */
    List<JWK> current();

    /** Asks for keys that are at least as new as this call. Completes within seconds, with whether they could be read. */
    CompletableFuture<Boolean> readAgain();

    KeySetStatus status();

    @Override
    void close();

    /**
     * Leaves out the keys that are not for verifying. It ignores those that are malformed or of an unknown type, as RFC 7517 recommends.
     *
     * @throws IOException without any part of the text, which can contain secret keys
     */
    static List<JWK> parse(String json) throws IOException {
        try {
            return Stream.of(JSONObjectUtils.getJSONObjectArray(JSONObjectUtils.parse(json), "keys"))
                    .filter(key -> key.get("use") == null || key.get("use").equals("sig"))
                    .filter(key -> !(key.get("key_ops") instanceof List<?> uses) || uses.contains("verify"))
                    .flatMap(SigningKeys::parseKey)
                    .toList();
        } catch (ParseException | RuntimeException _) {
            throw new IOException("the content is not a JSON Web Key Set, which has the form {\"keys\":[...]}");
        }
    }

    /** Nimbus would refuse a key for fields that verification does not need. */
    private static Stream<JWK> parseKey(Map<String, Object> fields) {
        fields.keySet()
                .retainAll(Set.of("kty", "kid", "alg", "n", "e", "crv", "x", "y", "k", "x5c", "x5t", "x5t#S256"));
        try {
            return Stream.of(JWK.parse(fields));
        } catch (ParseException | RuntimeException unusable) {
            return Stream.empty();
        }
    }
}
