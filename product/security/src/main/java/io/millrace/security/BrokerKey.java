package io.millrace.security;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Key with which brokers authenticate each other if they use no TLS among each other. They agree on it through the
 * cluster metadata. Each broker keeps a copy in {@code meta/broker.key}, for its next start and for brokers that join
 * later.
 *
 * <p>The connecting broker sends the magic, the other one a random challenge, and the connecting broker the proof. Its
 * requests follow on the same connection.
 *
 * <pre>
 *  magic      8 bytes of ASCII: MRPEkey2
 *  challenge  32 bytes
 *  proof      32 bytes: HMAC of the challenge; see {@link ClusterKey}
 * </pre>
 *
 * <p>This keeps out clients that can reach the port. Whoever can read or change the traffic between brokers can still
 * act as one: only TLS prevents that. Safe for any thread.
 */
public final class BrokerKey {
    public static final long MAGIC = 0x4d525045_6b657932L;
    public static final int CHALLENGE_BYTES = 32;
    public static final int PROOF_BYTES = ClusterKey.PROOF_BYTES;

    private static final Logger LOG = LoggerFactory.getLogger(BrokerKey.class);
    private static final String NAME = "broker.key";
    private static final String REQUIRED = "broker.key.required";

    private final Path file;
    private volatile @Nullable ClusterKey key;
    private volatile boolean agreed;
    private volatile boolean required;
    private volatile boolean joinsWithKey;

    /** The key for this broker's connections to itself, which need no agreement. Never stored; null until the first one. */
    private final AtomicReference<@Nullable ClusterKey> ownKey = new AtomicReference<>();

    private BrokerKey(Path file, @Nullable ClusterKey key) {
        this.file = file;
        this.key = key;
        this.required = Files.exists(file.resolveSibling(REQUIRED));
    }

    /**
     * Reads the key of this broker, if it has one.
     *
     * @param given key from the operator, to join a cluster. Members have got theirs from the cluster
     * @throws IOException if the file cannot be read or written
     */
    public static BrokerKey open(Path metaDirectory, Optional<ClusterKey> given, boolean isMember) throws IOException {
        Path file = metaDirectory.resolve(NAME);
        boolean exists = Files.exists(file);
        if (given.isPresent() && !isMember) {
            BrokerKey replaced = new BrokerKey(file, given.get());
            replaced.store();
            replaced.joinsWithKey = true;
            return replaced;
        }
        return new BrokerKey(file, exists ? read(file).orElse(null) : null);
    }

    private static Optional<ClusterKey> read(Path file) throws IOException {
        try {
            return Optional.of(ClusterKey.parse(Files.readString(file, StandardCharsets.ISO_8859_1)));
        } catch (IllegalArgumentException e) {
            LOG.warn(
                    "{} is damaged, and is written again. If other brokers reject this one, replace it by a copy of their file",
                    file);
            return Optional.empty();
        }
    }

    /** Whether this broker can prove that it is one. */
    public boolean isKnown() {
        return key != null;
    }

    /** Whether the brokers have agreed on the key, so that all of them support it. */
    public boolean isAgreed() {
        return agreed;
    }

    /**
     * Whether the cluster admitted only brokers with the key when this broker last knew its ACLs, or it joins with a given key. A broker that has lost its own key cannot
     * check others, and has to get the key from them.
     */
    public boolean isRequired() {
        return (required || joinsWithKey) && isKnown();
    }

    /** Whether the key is required only because the operator has given it, and this broker does not have the ACLs yet. */
    public boolean joinsWithKey() {
        return joinsWithKey;
    }

    /** Stops requiring the given key, which a cluster without ACLs admits also if it is wrong. */
    public void waiveGivenKey() {
        joinsWithKey = false;
    }

    /** Remembers for the next start whether other brokers need the key. Blocks on the disk if that has changed. */
    public void storeRequired(boolean isRequired) throws IOException {
        if (isRequired != required) {
            writeRequired(isRequired);
        }
        joinsWithKey = false;
    }

    private void writeRequired(boolean isRequired) throws IOException {
        Path marker = file.resolveSibling(REQUIRED);
        if (isRequired) {
            OwnerOnlyFile.write(
                    marker, "While this file exists, a starting broker accepts only brokers that have " + NAME + ".\n");
        } else {
            Files.deleteIfExists(marker);
        }
        required = isRequired;
    }

    /** Returns the key, and creates it if there is none. */
    public synchronized ClusterKey getOrCreate() throws IOException {
        ClusterKey present = key;
        if (present == null) {
            present = ClusterKey.random();
            key = present;
            store();
        }
        return present;
    }

    /** Uses the key that the brokers have agreed on. {@link #store} has to follow, which blocks on the disk. */
    public synchronized void agreeOn(ClusterKey common) {
        key = common;
        agreed = true;
    }

    /** Writes the key to its file. */
    public synchronized void store() throws IOException {
        ClusterKey present = key;
        if (present != null && !(Files.exists(file) && read(file).equals(Optional.of(present)))) {
            OwnerOnlyFile.write(file, present.text() + '\n');
        }
    }

    public static byte[] newChallenge() {
        byte[] challenge = new byte[CHALLENGE_BYTES];
        new SecureRandom().nextBytes(challenge);
        return challenge;
    }

    /** @throws IllegalStateException if the key is not known */
    public byte[] proof(byte[] challenge) {
        ClusterKey present = key;
        if (present == null) {
            throw new IllegalStateException("This broker has no key");
        }
        return present.proof(ClusterKey.End.CLIENT, challenge);
    }

    /** Returns a proof that only this process accepts. */
    public byte[] proofForItself(byte[] challenge) {
        ownKey.compareAndSet(null, ClusterKey.random());
        return Objects.requireNonNull(ownKey.get()).proof(ClusterKey.End.CLIENT, challenge);
    }

    /** Whether the proof is that of a broker with the same key, or of this one. */
    public boolean isProof(byte[] proof, byte[] challenge) {
        return Stream.of(key, ownKey.get())
                .anyMatch(each -> each != null && each.isProof(proof, ClusterKey.End.CLIENT, challenge));
    }
}
