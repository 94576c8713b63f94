package io.millrace.security;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The file {@code meta/cluster.key} with the cluster's secrets, which only its owner can read. */
public final class ClusterKeyFile {
    private static final String NAME = "cluster.key";

    private ClusterKeyFile() {}

    public static Path of(Path metaDirectory) {
        return metaDirectory.resolve(NAME);
    }

    /**
     * Returns the secrets of a broker with TLS, and creates the file if necessary.
     *
     * @param given secrets from the operator. They replace those in the file, which then gets a backup beside it
     * @param joins whether the broker belongs to a cluster of several brokers, and so cannot create a key itself
     * @throws IOException if there are no secrets. The message tells the operator where to get them
     */
    public static ClusterSecrets open(Path metaDirectory, Optional<ClusterSecrets> given, boolean joins)
            throws IOException {
        Path file = of(metaDirectory);
        Optional<ClusterSecrets> kept = Files.exists(file) ? Optional.of(read(file)) : Optional.empty();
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
        ClusterSecrets secrets = given.orElseGet(() -> new ClusterSecrets(ClusterKey.random(), ""));
        if (kept.isPresent() && kept.get().containsAll(secrets)) {
            return kept.get();
        }
        if (kept.isPresent()) {
            backUp(file, kept.get());
        }
        write(metaDirectory, secrets);
        return secrets;
    }

    /**
     * Keeps the old secrets: the new ones may be wrong, and no other copy of the authority may exist. The name has the
     * time of the last change.
     */
    private static void backUp(Path file, ClusterSecrets kept) throws IOException {
        String written = Files.getLastModifiedTime(file).toString();
        OwnerOnlyFile.write(file.resolveSibling(NAME + "-" + written), kept.text());
    }

    private static ClusterSecrets read(Path file) throws IOException {
        try {
            return ClusterSecrets.parse(Files.readString(file, StandardCharsets.ISO_8859_1));
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    file + " is invalid: " + e.getMessage() + ". Replace it by a copy from another broker or a backup",
                    e);
        }
    }

    /** Replaces the file. */
    public static void write(Path metaDirectory, ClusterSecrets secrets) throws IOException {
        OwnerOnlyFile.write(of(metaDirectory), secrets.text());
    }
}
