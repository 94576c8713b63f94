package io.millrace.security.sasl;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.lang.JoseException;

/** The key set (JWKS) that verifies the signatures of tokens. Safe for any thread. */
interface SigningKeys extends AutoCloseable {
    /** The keys that were read last. Empty if no attempt has succeeded yet. */
    List<JsonWebKey> current();

    /** Asks for keys that are at least as new as this call. Completes within seconds, with whether they could be read. */
    CompletableFuture<Boolean> readAgain();

    KeySetStatus status();

    @Override
    void close();

    /** @throws IOException without any part of the text, which can contain secret keys */
    static List<JsonWebKey> parse(String json) throws IOException {
        try {
            return List.copyOf(new JsonWebKeySet(json).getJsonWebKeys());
        } catch (JoseException | RuntimeException _) {
            throw new IOException("the content is not a JSON Web Key Set, which has the form {\"keys\":[...]}");
        }
    }
}
