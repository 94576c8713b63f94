package io.millrace.broker.cluster.upgrade;

import io.millrace.quorum.witness.MetadataWitness;
import io.millrace.system.DurableFiles;
import io.millrace.system.PosixFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies the metadata directory and its witness into {@code meta-before-migration-VERSION} beside them. The copy is complete or absent. */
final class MetadataCopy {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataCopy.class);
    private static final String NAME = "meta-before-migration";

    /** Reading a lock file would release this process's lock. Only root can read {@code lost+found}. */
    private static final Set<String> SKIPPED = Set.of("lock", "in_use.lock", "lost+found");

    private MetadataCopy() {}

    /**
     * Returns when the copy is durable. Keeps one that an earlier start has made of this version. The caller holds the directory's lock.
     *
     * @param version of the stored image. It is higher if the former program has run again since an earlier copy
     */
    static void keep(Path metaDirectory, long version) throws IOException {
        Path copy = metaDirectory.toAbsolutePath().resolveSibling(NAME + '-' + version);
        if (!Files.isDirectory(copy)) {
            write(metaDirectory, copy);
            LOG.info(
                    "Copied the metadata to {} before its migration. Delete the copy when the cluster runs well", copy);
        }
        DurableFiles.flush(copy.resolveSibling(""));
    }

    private static void write(Path metaDirectory, Path copy) throws IOException {
        Path incomplete = copy.resolveSibling(NAME + ".tmp");
        try {
            Utils.delete(incomplete.toFile());
            Files.createDirectory(incomplete, PosixFiles.permissions(incomplete, "rwx------"));
            copyInto(incomplete, metaDirectory);
            if (Files.exists(MetadataWitness.path(metaDirectory))) {
                copyInto(incomplete, MetadataWitness.path(metaDirectory));
            }
            DurableFiles.flush(incomplete);
            Files.move(incomplete, copy, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            var failure = new IOException(
                    "Cannot copy the metadata to " + copy + " before its migration: " + e.getMessage()
                            + ". The metadata is unchanged. Make room for a copy of " + metaDirectory
                            + ", and start the broker again",
                    e);
            try {
                Utils.delete(incomplete.toFile());
            } catch (IOException alsoFailed) {
                failure.addSuppressed(alsoFailed);
            }
            throw failure;
        }
    }

    private static void copyInto(Path directory, Path source) throws IOException {
        String name = String.valueOf(source.getFileName());
        if (SKIPPED.contains(name)) {
            return;
        }
        Path target = Files.copy(source, directory.resolve(name), StandardCopyOption.COPY_ATTRIBUTES);
        if (Files.isDirectory(source)) {
            try (Stream<Path> files = Files.list(source)) {
                for (Path file : files.toList()) {
                    copyInto(target, file);
                }
            }
        }
        DurableFiles.flush(target);
    }
}
