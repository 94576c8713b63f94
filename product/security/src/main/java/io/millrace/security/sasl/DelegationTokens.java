package io.millrace.security.sasl;

import io.millrace.metadata.StoredScramCredential;
import io.millrace.metadata.access.DelegationTokenImage;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The secrets of the cluster's delegation tokens (KIP-48). A client that knows the id and the secret of a token can log
 * in as its owner, with SCRAM. No secret is stored: it is an HMAC of the id with {@code delegation.token.secret.key},
 * which all brokers share. Safe for any thread.
 */
public final class DelegationTokens {
    private static final String ALGORITHM = "HmacSHA512";

    private final SecretKeySpec key;
    private final Supplier<? extends Map<String, DelegationTokenImage>> tokens;

    /** @param tokens returns the current tokens by id */
    public DelegationTokens(String secretKey, Supplier<? extends Map<String, DelegationTokenImage>> tokens) {
        this.key = new SecretKeySpec(secretKey.getBytes(StandardCharsets.UTF_8), ALGORITHM);
        this.tokens = tokens;
    }

    public byte[] secret(String id) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            return mac.doFinal(id.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("The JDK must support " + ALGORITHM, e);
        }
    }

    /** Finds the token with a secret. Computes the secrets of all tokens, which can take some milliseconds. */
    public Optional<DelegationTokenImage> find(byte[] secret) {
        return tokens.get().values().stream()
                .filter(token -> MessageDigest.isEqual(secret, secret(token.id())))
                .findFirst();
    }

    boolean contains(DelegationTokenImage token) {
        return tokens.get().containsKey(token.id());
    }

    /** The token with an id; null if there is none or if it has expired. */
    @Nullable
    DelegationTokenImage valid(String id) {
        @Nullable DelegationTokenImage token = tokens.get().get(id);
        return token == null || token.expiryMs() < System.currentTimeMillis() ? null : token;
    }

    /** Returns a new credential for the token's secret. Without a token it is one that no client can know. */
    StoredScramCredential verifier(@Nullable DelegationTokenImage token, ScramMechanism mechanism) {
        String password = token == null
                ? Uuid.randomUuid().toString()
                : Base64.getEncoder().encodeToString(secret(token.id()));
        return Passwords.verifier(mechanism, password);
    }
}
