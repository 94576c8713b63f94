package io.millrace.quorum.ratis;

import io.millrace.system.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Flushes the directories of the Raft group. Ratis flushes the files it writes, but not the directory in which it creates or renames them, so a
 * power loss could remove a vote or a log segment. Thread-safe.
 */
final class DurableFileNames {
    /** Coarsest resolution of modification times in common file systems. */
    private static final Duration TIME_RESOLUTION = Duration.ofSeconds(2);

    private final Path group;
    private final Flusher flusher;
    private final Map<Path, FileTime> flushedAt = new ConcurrentHashMap<>();

    /** Flushes a file or directory. Tests replace it to simulate disk failures. */
    interface Flusher {
        void flush(Path fileOrDirectory) throws IOException;
    }

    DurableFileNames(Path group, Flusher flusher) {
        this.group = group;
        this.flusher = flusher;
    }

    /** Returns when the names of all files created so far are durable. Cheap if there are no new ones. */
    void flush() throws IOException {
        for (Path directory : List.of(group.resolve("current"), group.resolve("sm"), group)) {
            if (Files.isDirectory(directory)) {
                flushIfChanged(directory);
            }
        }
    }

    /** A second change soon after the first may not change the modification time, so only an older time is remembered. */
    private void flushIfChanged(Path directory) throws IOException {
        Instant unambiguous = Instant.now().minus(TIME_RESOLUTION);
        FileTime changedAt = Files.getLastModifiedTime(directory);
        if (!changedAt.equals(flushedAt.get(directory))) {
            flusher.flush(directory);
            if (changedAt.toInstant().isBefore(unambiguous)) {
                flushedAt.put(directory, changedAt);
            }
        }
    }

    /** Flushes all files and directories in a directory. */
    static void flushTree(Path directory) throws IOException {
        flushTree(directory, DurableFiles::flush);
    }

    /** Skips the lock file of Ratis: a process that closes the file loses its lock. */
    static void flushTree(Path directory, Flusher flusher) throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file :
                    files.filter(each -> !each.endsWith(QuorumLogRecovery.LOCK)).toList()) {
                flusher.flush(file);
            }
        }
    }
}
