package io.millrace.storage.directory;

import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.PreviousLogDirs;
import io.millrace.storage.disk.DirectoryInUseException;
import io.millrace.storage.disk.OpenFiles;
import io.millrace.storage.log.LogNames;
import io.millrace.storage.log.Volume;
import io.millrace.storage.work.Workers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.LogDirNotFoundException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The log directories of a store. Tracks which ones are offline, and which one has a log. Safe for any thread. */
public final class OpenLogDirs {
    private static final Logger LOG = LoggerFactory.getLogger(OpenLogDirs.class);

    private final List<LogDirectory> directories;

    /** Directories that could not be opened, with the reason. */
    private final Map<Path, IOException> unopened;

    private final Predicate<TopicIdPartition> existing;
    private volatile boolean allOnline;

    private OpenLogDirs(
            List<LogDirectory> directories, Map<Path, IOException> unopened, Predicate<TopicIdPartition> existing) {
        this.directories = List.copyOf(directories);
        this.unopened = unopened;
        this.existing = existing;
        this.allOnline = unopened.isEmpty();
    }

    /**
     * Opens the log directories of a configuration. One that cannot be opened is offline.
     *
     * @throws DirectoryInUseException if another broker uses one of them
     * @throws IOException if none can be opened
     */
    public static OpenLogDirs open(LogStoreConfig config, OpenFiles files, Workers workers, PreviousLogDirs previous)
            throws IOException {
        List<LogDirectory> directories = new ArrayList<>();
        Map<Path, IOException> unopened = new LinkedHashMap<>(previous.missing());
        try {
            for (Path path : config.directories()) {
                if (!unopened.containsKey(path)) {
                    open(path, config, files, workers, directories, unopened);
                }
            }
            unopened.forEach((path, cause) ->
                    LOG.error("The log directory {} is offline until the next start: {}", path, cause.toString()));
            if (directories.isEmpty()) {
                throw unopened.values().iterator().next();
            }
            LogDirResolver.resolve(directories, previous.returning());
        } catch (IOException | RuntimeException e) {
            directories.forEach(LogDirectory::abandon);
            throw e;
        }
        return new OpenLogDirs(directories, unopened, previous.existing());
    }

    private static void open(
            Path path,
            LogStoreConfig config,
            OpenFiles files,
            Workers workers,
            List<LogDirectory> directories,
            Map<Path, IOException> unopened)
            throws IOException {
        try {
            directories.add(LogDirectory.open(path, files, config, workers));
        } catch (DirectoryInUseException e) {
            throw e;
        } catch (IOException e) {
            unopened.put(path, e);
        }
    }

    /** Sets the listener for open directories that fail, now or later. */
    public void onFailure(BiConsumer<LogDirectory, Throwable> listener) {
        for (LogDirectory directory : directories) {
            directory.volume().onFailure(cause -> {
                allOnline = false;
                listener.accept(directory, cause);
            });
        }
    }

    public List<LogDirectory> all() {
        return directories;
    }

    /** Paths of the directories that could not be opened. */
    public Set<Path> unopened() {
        return unopened.keySet();
    }

    public boolean areAllOnline() {
        return allOnline;
    }

    private boolean isAnyOnline() {
        return directories.stream().anyMatch(LogDirectory::isOnline);
    }

    /**
     * Returns the log directory at a path, in whatever form the path is given.
     *
     * @throws LogDirNotFoundException if the store has no such directory
     * @throws KafkaStorageException if it could not be opened
     */
    public LogDirectory at(Path path) {
        Path normalized = normalize(path);
        if (unopened.keySet().stream().anyMatch(each -> normalize(each).equals(normalized))) {
            throw new KafkaStorageException("the log directory " + path + " is offline");
        }
        return directories.stream()
                .filter(directory -> normalize(directory.path()).equals(normalized))
                .findFirst()
                .orElseThrow(() -> new LogDirNotFoundException("there is no log directory " + path));
    }

    private static Path normalize(Path path) {
        return path.toAbsolutePath().normalize();
    }

    /** Returns the directory that has a log, or will have its files. */
    public Optional<LogDirectory> directoryOf(TopicIdPartition log) {
        return directories.stream()
                .filter(directory -> directory.volume().has(log))
                .findFirst();
    }

    public boolean has(TopicIdPartition log) {
        return directoryOf(log).isPresent();
    }

    /** Whether a log is in a directory that is offline, or may be in one. Fast as long as all are online. */
    public boolean isOffline(TopicIdPartition log) {
        return !allOnline
                && directoryOf(log).map(directory -> !directory.isOnline()).orElseGet(() -> mayBeInUnopened(log));
    }

    /** Whether a log without a directory can be created: it is in none that is offline, and one is online. */
    boolean canCreate(TopicIdPartition log) {
        return !mayBeInUnopened(log) && isAnyOnline();
    }

    private boolean mayBeInUnopened(TopicIdPartition log) {
        return !unopened.isEmpty() && existing.test(log);
    }

    /** Returns the log that uses the name of another one: the topic was deleted and created again. */
    synchronized Optional<TopicIdPartition> otherWithNameOf(TopicIdPartition log) {
        String name = LogNames.of(log);
        return directories.stream()
                .flatMap(directory ->
                        Optional.ofNullable(directory.volume().assigned().get(name)).stream())
                .filter(other -> !other.equals(log))
                .findFirst();
    }

    /** Assigns a new log to a directory. */
    synchronized void assign(TopicIdPartition log, LogDirectory directory) {
        directory.volume().assigned().put(LogNames.of(log), log);
    }

    /** Assigns a moved log to its new directory, unless the log was deleted meanwhile. */
    public synchronized void reassign(TopicIdPartition log, Volume from, Volume to) {
        String name = LogNames.of(log);
        if (from.has(log)) {
            to.assigned().put(name, log);
            from.assigned().remove(name, log);
        }
    }

    /** Removes a deleted log from its directory, and returns the directory. */
    synchronized Optional<LogDirectory> unassign(TopicIdPartition log) {
        Optional<LogDirectory> directory = directoryOf(log);
        directory.ifPresent(found -> found.volume().assigned().remove(LogNames.of(log), log));
        return directory;
    }
}
