package io.millrace.security;

/**
 * Secrets that the brokers of a cluster share: the cluster key, and the certificate authority that issues certificates
 * to brokers without configured ones.
 *
 * @param authority private key and certificate of the authority in PEM; empty if there is none
 */
public record ClusterSecrets(ClusterKey key, String authority) {
    /**
     * Parses the result of {@link #text}, or a cluster key alone.
     *
     * @throws IllegalArgumentException if the text does not start with a key. The message does not contain the text
     */
    public static ClusterSecrets parse(String text) {
        String stripped = text.strip();
        int lineEnd = stripped.indexOf('\n');
        return lineEnd < 0
                ? new ClusterSecrets(ClusterKey.parse(stripped), "")
                : new ClusterSecrets(
                        ClusterKey.parse(stripped.substring(0, lineEnd)),
                        stripped.substring(lineEnd + 1).strip() + '\n');
    }

    /** The secrets in text form, for a file that only its owner can read. */
    public String text() {
        return key.text() + '\n' + authority;
    }

    /** Whether these contain the other secrets, which may lack the authority. */
    boolean containsAll(ClusterSecrets others) {
        return key.equals(others.key) && (others.authority.isEmpty() || others.authority.equals(authority));
    }

    /** Does not contain the secrets. */
    @Override
    public String toString() {
        return "ClusterSecrets";
    }
}
