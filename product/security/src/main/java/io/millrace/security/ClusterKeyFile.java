package io.millrace.security;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The file {@code meta/cluster.key} with the cluster's secrets, which only its owner can read. */
public final class ClusterKeyFile {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterKeyFile.class);
    private static final String NAME = "cluster.key";

    private ClusterKeyFile() {}

    public static Path of(Path metaDirectory) {
        return metaDirectory.resolve(NAME);
    }

    /**
     * Returns the secrets of a broker with TLS, and creates the file if necessary.
     *
     * @param given secrets from the operator. They replace those in the file, which then gets a backup beside it. A key or an
     *     authority that this broker has retired replaces nothing
     * @param joins whether the broker belongs to a cluster of several brokers, and so cannot create a key itself
     * @throws IOException if there are no secrets. The message tells the operator where to get them
     */
    public static ClusterSecrets open(Path metaDirectory, Optional<ClusterSecrets> given, boolean joins)
            throws IOException {
        Path file = of(metaDirectory);
        Optional<ClusterSecrets> kept = Files.exists(file) ? read(file, given.isPresent()) : Optional.empty();
        if (given.isEmpty() && kept.isPresent()) {
            return kept.get();
        }
        if (given.isEmpty() && joins) {
            throw new IOException(
                    "This broker has no cluster key, which it needs to join a cluster with TLS. Copy meta/" + NAME
                            + " from the data directory of another broker, and pass it with --join-key-file FILE or in"
                            + " MILLRACE_JOIN_KEY. If no broker has that file, because the cluster is new or did not"
                            + " use TLS so far, create it on one broker with 'millrace cluster key --data DIR'");
        }
        ClusterSecrets wanted = given.orElseGet(() -> new ClusterSecrets(ClusterKey.random(), ""));
        ClusterSecrets secrets =
                kept.map(present -> present.startedWith(wanted)).orElse(wanted);
        if (secrets.hasRetired(wanted.key())) {
            LOG.warn(
                    "Ignoring --join-key-file or MILLRACE_JOIN_KEY, because a rotation has replaced the key in it. Update it"
                            + " from {}: a new broker cannot join with the old key",
                    file);
        } else if (secrets.hasRetiredAuthorityOf(wanted)) {
            LOG.warn(
                    "Ignoring the certificate authority in --join-key-file or MILLRACE_JOIN_KEY, because another one has"
                            + " replaced it. Update it from {}: a new broker would get a certificate of the old authority",
                    file);
        }
        if (kept.equals(Optional.of(secrets))) {
            return secrets;
        }
        if (Files.exists(file)) {
            backUp(file);
        }
        write(metaDirectory, secrets);
        return secrets;
    }

    /**
     * Keeps the old secrets: the new ones may be wrong, and no other copy of the authority may exist. The name has the
     * time of the last change.
     */
    private static void backUp(Path file) throws IOException {
        String written = Files.getLastModifiedTime(file).toString();
        OwnerOnlyFile.write(
                file.resolveSibling(NAME + "-" + written), Files.readString(file, StandardCharsets.ISO_8859_1));
    }

    /** Returns nothing if the file is damaged and can be replaced. */
    private static Optional<ClusterSecrets> read(Path file, boolean hasReplacement) throws IOException {
        try {
            return Optional.of(ClusterSecrets.parse(Files.readString(file, StandardCharsets.ISO_8859_1)));
        } catch (IllegalArgumentException e) {
            if (hasReplacement) {
                LOG.warn("{} is invalid: {}. Replacing it by the given key. Check the disk", file, e.getMessage());
                return Optional.empty();
            }
            throw new IOException(
                    file + " is invalid: " + e.getMessage()
                            + ". Replace it by a copy from another broker or a backup, or pass that with --join-key-file",
                    e);
        }
    }

    /** Replaces the file. */
    public static void write(Path metaDirectory, ClusterSecrets secrets) throws IOException {
        OwnerOnlyFile.write(of(metaDirectory), secrets.text());
    }
}
