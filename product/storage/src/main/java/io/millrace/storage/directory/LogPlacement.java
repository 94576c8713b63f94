package io.millrace.storage.directory;

import io.millrace.storage.AlterLogDirs;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;

/**
 * Chooses log directories for new logs: the one that a request has named, or the online one with the fewest logs. Safe for any
 * thread.
 */
public final class LogPlacement {
    /** Limits the memory for requests that name partitions which are never created. */
    private static final int MAX_PREFERRED = 10_000;

    private final List<LogDirectory> directories;

    /** Guarded by itself. */
    private final Map<TopicPartition, LogDirectory> preferred = new LinkedHashMap<>();

    private volatile Predicate<Path> cordoned = directory -> false;

    public LogPlacement(List<LogDirectory> directories) {
        this.directories = directories;
    }

    /** See {@link AlterLogDirs#prefer}. */
    public void prefer(TopicPartition partition, LogDirectory directory) {
        synchronized (preferred) {
            if (preferred.size() < MAX_PREFERRED || preferred.containsKey(partition)) {
                preferred.put(partition, directory);
            }
        }
    }

    /** See {@link AlterLogDirs#cordon}. */
    public void cordon(Predicate<Path> cordonedDirectories) {
        cordoned = cordonedDirectories;
    }

    public boolean isCordoned(Path directory) {
        return cordoned.test(directory);
    }

    /** Returns the directory for a new log. A cordoned one is used only if no other is online. */
    LogDirectory choose(TopicPartition partition) {
        LogDirectory named;
        synchronized (preferred) {
            named = preferred.remove(partition);
        }
        if (named != null && named.isOnline()) {
            return named;
        }
        return directories.stream()
                .filter(LogDirectory::isOnline)
                .min(Comparator.<LogDirectory, Boolean>comparing(directory -> isCordoned(directory.path()))
                        .thenComparingInt(
                                directory -> directory.volume().assigned().size()))
                .orElseThrow(() -> new KafkaStorageException("no log directory is online"));
    }
}
