package io.millrace.security.sasl;

import io.millrace.metadata.StoredScramCredential;
import io.millrace.security.ClusterKey;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * Credentials of the cluster's users. Does not reveal which users exist: an unknown user also gets a credential, which
 * no password matches, and which is the same at each attempt and on every broker. Safe for any thread.
 */
public final class UserCredentials {
    /**
     * Size of a salt. Salts of unknown users look like those that Kafka's clients create: a random number in base 36.
     */
    private static final int SALT_BITS = 130;

    private static final int SALT_RADIX = Character.MAX_RADIX;

    /** Must not change: brokers of different versions have to derive the same salts. */
    private static final String SECRET_PURPOSE = "salts of strangers";

    private final Supplier<PMap<String, PMap<ScramMechanism, StoredScramCredential>>> users;
    private final Supplier<ClusterKey> key;

    /**
     * @param users returns the current users
     * @param key source of the unknown users' credentials. If a client could compute them, it could recognize unknown
     *     users
     */
    public UserCredentials(Supplier<PMap<String, PMap<ScramMechanism, StoredScramCredential>>> users, ClusterKey key) {
        this(users, () -> key);
    }

    /** The same with a key that a rotation can replace. */
    public UserCredentials(
            Supplier<PMap<String, PMap<ScramMechanism, StoredScramCredential>>> users, Supplier<ClusterKey> key) {
        this.users = users;
        this.key = key;
    }

    public boolean contains(String name) {
        return users.get().containsKey(name);
    }

    /** Returns the credential of the user, or one that no password matches. Takes the same time for both. */
    StoredScramCredential verifier(String name, ScramMechanism mechanism) {
        PMap<String, PMap<ScramMechanism, StoredScramCredential>> current = users.get();
        StoredScramCredential unknownUser = unknownUser(name, mechanism);
        return current.getOrDefault(name, HashTreePMap.empty()).getOrDefault(mechanism, unknownUser);
    }

    /** Hashes the password, which takes some milliseconds, also for unknown users. */
    boolean isPassword(String name, String password) {
        Map<ScramMechanism, StoredScramCredential> passwords = users.get().getOrDefault(name, HashTreePMap.empty());
        ScramMechanism mechanism = passwords.containsKey(ScramMechanism.SCRAM_SHA_256) || passwords.isEmpty()
                ? ScramMechanism.SCRAM_SHA_256
                : ScramMechanism.SCRAM_SHA_512;
        return Passwords.isPassword(mechanism, verifier(name, mechanism), password) && contains(name);
    }

    /**
     * Derived from the name and the secret only. Data of real users would allow an attacker to guess their passwords
     * offline.
     */
    private StoredScramCredential unknownUser(String name, ScramMechanism mechanism) {
        try {
            ScramFormatter formatter = Passwords.formatter(mechanism);
            byte[] secret = key.get().secret(SECRET_PURPOSE);
            byte[] nameHash = formatter.hmac(secret, name.getBytes(StandardCharsets.UTF_8));
            String salt = new BigInteger(1, nameHash)
                    .mod(BigInteger.ONE.shiftLeft(SALT_BITS))
                    .toString(SALT_RADIX);
            byte[] stored = formatter.hmac(secret, nameHash);
            return new StoredScramCredential(
                    Passwords.ITERATIONS_MIN, salt.getBytes(StandardCharsets.UTF_8), stored, stored);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("The JDK must support " + mechanism, e);
        }
    }
}
