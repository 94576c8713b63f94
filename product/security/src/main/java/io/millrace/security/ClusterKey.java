package io.millrace.security;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Secret that the brokers of a cluster share, and authenticate each other with.
 *
 * <p>A broker proves that it knows the key without sending it: with an HMAC over the channel binding of the TLS
 * connection (RFC 9266). The proof is therefore invalid on every other connection, which rules out a man in the middle,
 * whatever certificates are used. Immutable.
 */
public final class ClusterKey {
    /** Size of a proof. */
    public static final int PROOF_BYTES = 32;

    private static final int KEY_BYTES = 32;
    private static final int FINGERPRINT_BYTES = 16;
    private static final String ALGORITHM = "HmacSHA256";
    /** Separates {@link #secret derived secrets} from proofs. */
    private static final byte SECRET_PREFIX = 'P';

    private final byte[] key;

    /** End of a connection. The two ends have different proofs, so a received proof cannot be sent back. */
    public enum End {
        /** The broker that has opened the connection. */
        CLIENT('C'),
        /** The broker that has accepted the connection. */
        SERVER('S');

        private final byte prefix;

        End(char prefix) {
            this.prefix = (byte) prefix;
        }
    }

    private ClusterKey(byte[] key) {
        this.key = key;
    }

    public static ClusterKey random() {
        byte[] key = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(key);
        return new ClusterKey(key);
    }

    /**
     * Parses the result of {@link #text()}. Ignores white space around it.
     *
     * @throws IllegalArgumentException if the text is no key. The message does not contain the text
     */
    public static ClusterKey parse(String text) {
        byte[] key;
        try {
            key = Base64.getUrlDecoder().decode(text.strip());
        } catch (IllegalArgumentException e) {
            key = new byte[0]; // the decoder's message would contain a part of the secret
        }
        if (key.length != KEY_BYTES) {
            throw new IllegalArgumentException(
                    "Invalid cluster key: it must have 43 characters, which are letters, digits, - or _");
        }
        return new ClusterKey(key);
    }

    /** The key in text form, for a file or environment variable that only the owner can read. */
    public String text() {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(key);
    }

    /** @param channelBinding keying material that TLS exports for the connection, and for no other */
    public byte[] proof(End end, byte[] channelBinding) {
        return hmac(end.prefix, channelBinding);
    }

    /** Derives another secret, which is the same on every broker and does not reveal the key. */
    public byte[] secret(String purpose) {
        return hmac(SECRET_PREFIX, purpose.getBytes(StandardCharsets.UTF_8));
    }

    /** Names the key in the metadata and in messages. It does not reveal the key, and no other key with the same one can be found. */
    public String fingerprint() {
        return HexFormat.of().formatHex(secret("fingerprint"), 0, FINGERPRINT_BYTES);
    }

    /** @param prefix different for each use of the key, so that a result for one use is invalid for the others */
    private byte[] hmac(byte prefix, byte[] text) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(key, ALGORITHM));
            mac.update(prefix);
            return mac.doFinal(text);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("The JDK must support " + ALGORITHM, e);
        }
    }

    /** Verifies the proof of the other end, in constant time. */
    public boolean isProof(byte[] proof, End end, byte[] channelBinding) {
        return MessageDigest.isEqual(proof, proof(end, channelBinding));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ClusterKey that && MessageDigest.isEqual(key, that.key);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(key);
    }

    /** Does not contain the key. */
    @Override
    public String toString() {
        return "ClusterKey";
    }
}
