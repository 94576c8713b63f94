package io.millrace.security;

import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Secrets that the brokers of a cluster share: the cluster key, and the certificate authority that issues certificates
 * to brokers without configured ones. As text:
 *
 * <pre>
 * KEY
 * next KEY              only during a rotation
 * retired FINGERPRINT   one line for each earlier key or authority
 * AUTHORITY
 * </pre>
 *
 * @param authority private key and certificate of the authority in PEM; empty if there is none
 * @param next the key that a rotation is distributing. Both keys are valid until the rotation retires the old one
 * @param retired the fingerprints of the keys and authorities that have been replaced, oldest first
 */
public record ClusterSecrets(ClusterKey key, String authority, Optional<ClusterKey> next, List<String> retired) {
    private static final String NEXT = "next ";
    private static final String RETIRED = "retired ";
    private static final int RETIRED_MAX = 1_000;

    public ClusterSecrets {
        retired = List.copyOf(retired.subList(Math.max(0, retired.size() - RETIRED_MAX), retired.size()));
    }

    public ClusterSecrets(ClusterKey key, String authority) {
        this(key, authority, Optional.empty(), List.of());
    }

    /**
     * Parses the result of {@link #text}, or a cluster key alone.
     *
     * @throws IllegalArgumentException if the text does not start with a key. The message does not contain the text
     */
    public static ClusterSecrets parse(String text) {
        List<String> lines = List.of(text.strip().split("\n", -1));
        Optional<ClusterKey> next = Optional.empty();
        List<String> retired = new ArrayList<>();
        List<String> others = new ArrayList<>();
        for (String line : lines.subList(1, lines.size())) {
            if (line.startsWith(NEXT)) {
                next = Optional.of(ClusterKey.parse(line.substring(NEXT.length())));
            } else if (line.startsWith(RETIRED)) {
                retired.add(line.substring(RETIRED.length()).strip());
            } else {
                others.add(line);
            }
        }
        String authority = String.join("\n", others).strip();
        return new ClusterSecrets(
                ClusterKey.parse(lines.getFirst()), authority.isEmpty() ? "" : authority + '\n', next, retired);
    }

    /** The secrets in text form, for a file that only its owner can read. */
    public String text() {
        var text = new StringBuilder(key.text()).append('\n');
        next.ifPresent(each -> text.append(NEXT).append(each.text()).append('\n'));
        retired.forEach(each -> text.append(RETIRED).append(each).append('\n'));
        return text.append(authority).toString();
    }

    /** The keys that are valid, newest first. */
    public List<ClusterKey> keys() {
        return Stream.concat(next.stream(), Stream.of(key)).toList();
    }

    public ClusterSecrets withAuthority(String other) {
        return new ClusterSecrets(key, other, next, retired);
    }

    /** Adds a second valid key, in place of any earlier second one. */
    public ClusterSecrets withNext(ClusterKey added) {
        return added.equals(key) ? this : new ClusterSecrets(key, authority, Optional.of(added), retired);
    }

    /** Makes the next key the only one, if it has this fingerprint. */
    public ClusterSecrets withOnly(String fingerprint) {
        return next.filter(each -> each.fingerprint().equals(fingerprint))
                .map(each -> new ClusterSecrets(each, authority, Optional.empty(), retiring(key.fingerprint())))
                .orElse(this);
    }

    private List<String> retiring(String fingerprint) {
        return Stream.concat(retired.stream(), Stream.of(fingerprint)).toList();
    }

    /** Ignores white space, because a copy of the file can have other line ends. */
    private String authorityFingerprint() {
        return Hashing.sha256()
                .hashString(authority.replaceAll("\\s", ""), StandardCharsets.UTF_8)
                .toString();
    }

    boolean hasRetiredAuthorityOf(ClusterSecrets other) {
        return retired.contains(other.authorityFingerprint());
    }

    boolean hasRetired(ClusterKey other) {
        return retired.contains(other.fingerprint());
    }

    /**
     * Returns the secrets of a broker that has these, and that the operator starts with the given ones. A service passes the same ones at
     * each start, which must undo neither a rotation nor the replacement of the authority.
     */
    ClusterSecrets startedWith(ClusterSecrets given) {
        if (hasRetired(given.key)) {
            return this;
        }
        if (!keys().contains(given.key)) {
            return given;
        }
        if (given.authority.isEmpty()
                || hasRetiredAuthorityOf(given)
                || given.authorityFingerprint().equals(authorityFingerprint())) {
            return this;
        }
        return new ClusterSecrets(
                key, given.authority, next, authority.isEmpty() ? retired : retiring(authorityFingerprint()));
    }

    /** Does not contain the secrets. */
    @Override
    public String toString() {
        return "ClusterSecrets";
    }
}
