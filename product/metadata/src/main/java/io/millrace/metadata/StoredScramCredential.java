package io.millrace.metadata;

import java.security.MessageDigest;
import java.util.Arrays;

/**
 * The stored SCRAM credential of a user (RFC 5802). It verifies a password, and cannot be used to log in. Immutable; never shown to
 * clients.
 */
public final class StoredScramCredential {
    private final int iterations;
    private final byte[] salt;
    private final byte[] storedKey;
    private final byte[] serverKey;

    /** @param iterations number of hash iterations: more of them make guessing a password slower */
    public StoredScramCredential(int iterations, byte[] salt, byte[] storedKey, byte[] serverKey) {
        this.iterations = iterations;
        this.salt = salt.clone();
        this.storedKey = storedKey.clone();
        this.serverKey = serverKey.clone();
    }

    public int iterations() {
        return iterations;
    }

    public byte[] salt() {
        return salt.clone();
    }

    public byte[] storedKey() {
        return storedKey.clone();
    }

    public byte[] serverKey() {
        return serverKey.clone();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof StoredScramCredential same
                && iterations == same.iterations
                && Arrays.equals(salt, same.salt)
                && MessageDigest.isEqual(storedKey, same.storedKey)
                && MessageDigest.isEqual(serverKey, same.serverKey);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(salt);
    }

    @Override
    public String toString() {
        return "StoredScramCredential";
    }
}
