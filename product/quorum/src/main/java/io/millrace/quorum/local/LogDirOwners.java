package io.millrace.quorum.local;

import io.millrace.quorum.local.MetaPropertiesFile.Owner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that the log directories belong to this broker, before anything in them changes. A broker would otherwise take the logs of another
 * one for strays, or for its own.
 */
public final class LogDirOwners {
    private static final Logger LOG = LoggerFactory.getLogger(LogDirOwners.class);

    private LogDirOwners() {}

    /**
     * @param directories as configured, the one with the metadata first
     * @throws IOException if one belongs to another broker, or two are copies of each other. The message says what to do
     */
    public static void check(Path metaDirectory, List<Path> directories) throws IOException {
        Optional<Owner> self = directories.size() > 1 ? owner(metaDirectory) : Optional.empty();
        if (self.isEmpty()) {
            return;
        }
        Map<Uuid, Path> paths = new HashMap<>();
        for (Path path : directories) {
            MetaPropertiesFile file = MetaPropertiesFile.of(path);
            Optional<Uuid> id;
            Optional<Owner> owner;
            try {
                id = file.directoryId();
                owner = file.owner();
            } catch (IOException e) {
                LOG.debug("Cannot check {}. It will be offline", path, e);
                continue;
            }
            @Nullable Path twin = id.isEmpty() ? null : paths.put(id.get(), path);
            if (twin != null) {
                throw new IOException("The log directories " + twin + " and " + path + " have the same id, " + id.get()
                        + ": one is a copy of the other, or the same disk. Remove the copy from log.dirs");
            }
            // A stand-alone broker gets other ids when it joins a cluster, and keeps its directories.
            if (owner.isPresent()
                    && !owner.equals(self)
                    && id.filter(lastRun(metaDirectory)::contains).isEmpty()) {
                throw new IOException("The log directory " + path + " belongs to " + owner.get() + ", but this is "
                        + self.get() + ". Mount this broker's disk there, or remove the directory from log.dirs. To use"
                        + " it as a new disk, move its contents elsewhere and create an empty file " + file.path());
            }
        }
    }

    /** Empty for a new broker, and for a single one whose metadata was recovered, perhaps with new ids. */
    private static Optional<Owner> owner(Path metaDirectory) throws IOException {
        if (!Files.exists(new MetadataDirectory(metaDirectory).identity())) {
            return Optional.empty();
        }
        NodeIdentity identity = NodeIdentity.readOrCreateUnassigned(metaDirectory);
        if (identity.removedBrokerId().isPresent()) {
            return Optional.of(
                    new Owner(identity.clusterId(), identity.removedBrokerId().getAsInt()));
        }
        boolean isRecovered = RejoinedFile.exists(metaDirectory) && !LogDirsFile.exists(metaDirectory);
        return identity.isMember() && !isRecovered ? Optional.of(Owner.of(identity)) : Optional.empty();
    }

    private static Set<Uuid> lastRun(Path metaDirectory) throws IOException {
        return LogDirsFile.exists(metaDirectory)
                ? LogDirsFile.read(metaDirectory).keySet()
                : Set.of();
    }
}
