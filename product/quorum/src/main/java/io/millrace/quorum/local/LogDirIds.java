package io.millrace.quorum.local;

import static io.millrace.quorum.local.LogDirsFile.ABSENT;

import io.millrace.quorum.local.MetaPropertiesFile.Owner;
import io.millrace.system.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Identifies a broker's log directories by id (KIP-858), so that an empty mount point is not mistaken for the disk that belongs there. The id
 * is in the directory's {@link MetaPropertiesFile}, and {@link LogDirsFile} lists the directories of the last run. To confirm that a disk is
 * new, the operator creates an empty {@code meta.properties} on it. Used by one thread, at startup.
 */
public final class LogDirIds {
    private static final Logger LOG = LoggerFactory.getLogger(LogDirIds.class);

    private final Path metaDirectory;
    private final Function<Path, Uuid> legacyId;
    private final Map<Uuid, Path> lastRun;

    private final Map<Path, Uuid> ids = new LinkedHashMap<>();
    private final Map<Path, IOException> missing = new HashMap<>();
    private final Set<Path> returning = new HashSet<>();

    private LogDirIds(Path metaDirectory, Function<Path, Uuid> legacyId, Map<Uuid, Path> lastRun) {
        this.metaDirectory = metaDirectory;
        this.legacyId = legacyId;
        this.lastRun = lastRun;
    }

    /**
     * Checks that a broker without metadata has no logs either. With empty metadata it would not know their topics.
     *
     * @param directories as configured, the one with the metadata first
     * @throws IOException if there are logs. The message says what to do
     */
    public static void requireNoLogsWithoutMetadata(Path metaDirectory, List<Path> directories) throws IOException {
        Path identity = new MetadataDirectory(metaDirectory).identity();
        if (Files.exists(identity)) {
            return;
        }
        Path first = directories.getFirst();
        requireNoLogs(directories, first);
        if (hasLogs(first)) {
            throw new IOException(first + " has logs, but their metadata is missing: there is no file " + identity
                    + ". If this is a single broker, keep its logs with 'millrace cluster recover --data " + first
                    + "'. Or move " + topics(first)
                    + " elsewhere to start with an empty broker");
        }
    }

    private static void requireNoLogs(Collection<Path> directories, Path first) throws IOException {
        for (Path path : directories) {
            if (!path.equals(first) && hasLogs(path)) {
                throw new IOException(path + " has logs, but their metadata is not in the first log directory, " + first
                        + ". Is its disk mounted, and is it still the first entry of log.dirs? If the disk is lost,"
                        + " move the contents of " + path + " elsewhere");
            }
        }
    }

    /** Whether the log directory that contains a metadata directory has logs. */
    public static boolean hasLogsBeside(Path metaDirectory) throws IOException {
        return hasLogs(metaDirectory.resolveSibling(""));
    }

    private static boolean hasLogs(Path directory) throws IOException {
        try (Stream<Path> logs = Files.list(topics(directory))) {
            return logs.anyMatch(log -> !isDeleted(log));
        } catch (NoSuchFileException | NotDirectoryException e) {
            return false;
        }
    }

    private static boolean isDeleted(Path log) {
        return log.toString().endsWith("-delete");
    }

    /**
     * Finds the id of each directory. Writes nothing.
     *
     * @param directories as configured, the one with the metadata first
     * @param legacyId computes the id that a directory had before ids were stored
     * @param registeredIds the broker's directory ids in the cluster metadata. Used if there is no list of the last run
     * @throws CorruptMetadataException if the list of the last run is damaged
     * @throws IOException if there are logs whose metadata is not in the first directory
     */
    public static LogDirIds find(
            Path metaDirectory, List<Path> directories, Function<Path, Uuid> legacyId, Set<Uuid> registeredIds)
            throws IOException {
        Map<Uuid, Path> lastRun = new LinkedHashMap<>();
        if (LogDirsFile.exists(metaDirectory)) {
            try {
                lastRun.putAll(LogDirsFile.read(metaDirectory));
            } catch (CorruptMetadataException e) {
                throw e.withNextStep(
                        "Make sure that the disks of all log directories are mounted, delete this file, and start again");
            }
        } else {
            registeredIds.forEach(id -> lastRun.put(id, ABSENT)); // their paths are unknown
            directories.forEach(path -> lastRun.computeIfPresent(legacyId.apply(path), (id, absent) -> normal(path)));
        }
        LogDirIds found = new LogDirIds(metaDirectory, legacyId, lastRun);
        found.identify(directories);
        return found;
    }

    private void identify(List<Path> directories) throws IOException {
        Map<Path, Uuid> stored = readIds(directories);
        Path first = directories.getFirst();
        if (lastRun.isEmpty() && !RejoinedFile.exists(metaDirectory)) {
            requireNoLogs(stored.keySet(), first);
        }
        for (Path path : directories) {
            @Nullable Uuid id = stored.get(path);
            boolean isFirst = path.equals(first);
            ids.put(path, id == null ? idWithoutFile(path, isFirst, stored.values()) : id);
            if (!isFirst && id != null && lastRun.getOrDefault(id, ABSENT).equals(ABSENT)) {
                returning.add(path);
            }
        }
    }

    private Map<Path, Uuid> readIds(List<Path> directories) {
        Map<Path, Uuid> stored = new HashMap<>();
        for (Path path : directories) {
            try {
                MetaPropertiesFile file = MetaPropertiesFile.of(path);
                var _ = file.owner(); // a directory whose owner cannot be read has not been checked
                file.directoryId().ifPresent(id -> stored.put(path, id));
            } catch (IOException e) {
                missing.put(path, e);
            }
        }
        return stored;
    }

    /** Chooses the id of a directory that has none stored. If the last run had another disk at this path, the directory counts as missing. */
    private Uuid idWithoutFile(Path path, boolean isFirst, Collection<Uuid> storedIds) {
        Optional<Uuid> expected = lastRun.entrySet().stream()
                .filter(each -> each.getValue().equals(normal(path)) && !storedIds.contains(each.getKey()))
                .map(Map.Entry::getKey)
                .reduce((older, newer) -> newer);
        MetaPropertiesFile properties = MetaPropertiesFile.of(path);
        boolean isConfirmedAsNew = !isFirst && properties.exists();
        if (expected.isEmpty() || isConfirmedAsNew) {
            return Uuid.randomUuid();
        }
        boolean isFromBeforeStoredIds = expected.get().equals(legacyId.apply(path)) && Files.isDirectory(topics(path));
        if (!isFirst && !isFromBeforeStoredIds) {
            missing.putIfAbsent(
                    path,
                    new IOException("the disk of the last run is not mounted here. If it was replaced, create an empty"
                            + " file " + properties.path() + " and restart the broker"));
        }
        return expected.get();
    }

    /** Ids by configured path. */
    public Map<Path, Uuid> ids() {
        return ids;
    }

    /** Directories that must not be used, because their disk is not mounted or cannot be read, with the reason. */
    public Map<Path, IOException> missing() {
        return missing;
    }

    /** Directories that an earlier run had, but the last one did not. Other directories may have newer copies of their logs. */
    public Set<Path> returning() {
        return returning;
    }

    /** Whether the last run had a directory that this one does not have, and that may contain logs. */
    public boolean hasRemoved() {
        return lastRun.entrySet().stream()
                .anyMatch(each -> !ids.containsValue(each.getKey()) && !isEmptied(each.getValue(), each.getKey()));
    }

    private static boolean isEmptied(Path path, Uuid id) {
        try (Stream<Path> logs = Files.list(topics(path))) {
            return hasId(path, id) && logs.allMatch(LogDirIds::isDeleted);
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean hasId(Path path, Uuid id) throws IOException {
        return MetaPropertiesFile.of(path).directoryId().equals(Optional.of(id));
    }

    /**
     * Stores the ids of new directories, and the list for the next start. To be called before anything else is written to the directories.
     *
     * @param owner is written into each directory, for {@link LogDirOwners}
     * @param offline directories that cannot be written
     * @param forgetRemoved whether removed directories can be left out of the list
     */
    public void save(NodeIdentity owner, Set<Path> offline, boolean forgetRemoved) throws IOException {
        if (ids.size() == 1 && lastRun.isEmpty()) {
            return;
        }
        Map<Uuid, Path> thisRun = new LinkedHashMap<>();
        if (!forgetRemoved) {
            thisRun.putAll(lastRun);
            thisRun.keySet().removeAll(ids.values());
            thisRun.replaceAll((id, path) -> ABSENT);
        }
        ids.forEach((path, id) -> {
            boolean stored =
                    !offline.contains(path) && !missing.containsKey(path) && tryToStoreId(path, id, Owner.of(owner));
            if (stored || lastRun.containsKey(id)) {
                thisRun.put(id, stored || !returning.contains(path) ? normal(path) : ABSENT);
            }
        });
        LogDirsFile.write(metaDirectory, thisRun);
    }

    private static boolean tryToStoreId(Path path, Uuid id, Owner owner) {
        try {
            if (hasId(path, id) && MetaPropertiesFile.of(path).owner().equals(Optional.of(owner))) {
                DurableFiles.flush(path); // the list must not contain an id that a power loss can remove
            } else {
                MetaPropertiesFile.of(path).write(id, owner);
            }
            return true;
        } catch (IOException e) {
            LOG.warn(
                    "Cannot store the id of log directory {}. If its disk is not mounted at the next start, the broker"
                            + " will not notice",
                    path,
                    e);
            return false;
        }
    }

    private static Path topics(Path directory) {
        return directory.resolve("topics");
    }

    private static Path normal(Path path) {
        return path.toAbsolutePath().normalize();
    }
}
