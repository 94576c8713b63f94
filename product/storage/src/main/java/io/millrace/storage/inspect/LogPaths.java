package io.millrace.storage.inspect;

import io.millrace.storage.disk.CorruptFileException;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.log.Checkpoint;
import io.millrace.storage.log.CleanedOffsets;
import io.millrace.storage.log.LeaderEpochs;
import io.millrace.storage.log.LogNames;
import io.millrace.storage.log.PartitionMetadata;
import io.millrace.storage.log.Volume;
import io.millrace.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;

/**
 * The logs at a path: those of a log directory, one log, or one file of a log.
 *
 * @param logDirectory the log directory that the path belongs to. Empty if there is none with a checkpoint
 * @param logs the directories of the logs. Empty if the path is a file
 * @param file the file at the path
 */
record LogPaths(Optional<Path> logDirectory, List<Path> logs, Optional<Path> file) {
    private static final List<String> LOG_SUFFIXES = List.of(
            SegmentName.LOG,
            SegmentName.OFFSET_INDEX,
            SegmentName.TIME_INDEX,
            SegmentName.TXN_INDEX,
            SegmentName.SNAPSHOT);

    /**
     * What the log directory's files say about a log.
     *
     * @param point its entry in the checkpoint
     * @param compactedTo offset up to which compaction may have removed records
     */
    record Known(TopicIdPartition log, Checkpoint.Point point, long compactedTo) {}

    /**
     * Finds the logs at a path.
     *
     * @throws NoSuchFileException if the path does not exist
     * @throws NotALogException if there is no log
     */
    static LogPaths at(Disk disk, Path path) throws IOException {
        Path normalized = path.toAbsolutePath().normalize();
        if (!disk.exists(normalized)) {
            throw new NoSuchFileException(path.toString());
        }
        if (!disk.isDirectory(normalized)) {
            return fileAt(disk, normalized, path);
        }
        if (disk.isDirectory(normalized.resolve(Volume.TOPICS))) {
            return new LogPaths(
                    Optional.of(normalized), logsIn(disk, normalized.resolve(Volume.TOPICS)), Optional.empty());
        }
        if (isLog(disk, normalized)) {
            return new LogPaths(logDirectoryOf(disk, normalized), List.of(normalized), Optional.empty());
        }
        List<Path> logs = logsIn(disk, normalized);
        if (logs.isEmpty()) {
            throw new NotALogException(path);
        }
        return new LogPaths(logDirectoryOf(disk, logs.getFirst()), logs, Optional.empty());
    }

    private static LogPaths fileAt(Disk disk, Path file, Path path) throws IOException {
        Path parent = file.getParent();
        if (parent == null || !isPartOfLog(String.valueOf(file.getFileName()))) {
            throw new NotALogException(path);
        }
        return new LogPaths(logDirectoryOf(disk, parent), List.of(), Optional.of(file));
    }

    private static List<Path> logsIn(Disk disk, Path directory) throws IOException {
        List<Path> logs = new ArrayList<>();
        for (String name : disk.list(directory)) {
            Path path = directory.resolve(name);
            if (!LogNames.isDeleted(name)
                    && !LogNames.isFutureLog(name)
                    && disk.isDirectory(path)
                    && isLog(disk, path)) {
                logs.add(path);
            }
        }
        logs.sort(null);
        return logs;
    }

    private static boolean isLog(Disk disk, Path directory) throws IOException {
        return disk.list(directory).stream().anyMatch(LogPaths::isPartOfLog);
    }

    private static boolean isPartOfLog(String name) {
        return name.equals(PartitionMetadata.NAME)
                || name.equals(LeaderEpochs.FILE)
                || LOG_SUFFIXES.stream()
                        .anyMatch(suffix -> SegmentName.offsetOf(name, suffix).isPresent());
    }

    private static Optional<Path> logDirectoryOf(Disk disk, Path log) {
        return Optional.ofNullable(log.getParent())
                .filter(topics -> topics.endsWith(Volume.TOPICS))
                .map(Path::getParent)
                .filter(directory -> disk.exists(directory.resolve(Volume.CHECKPOINT)));
    }

    /**
     * Reads what the log directory's files say about its logs, by {@link LogNames#of}.
     *
     * @throws CorruptFileException if the checkpoint is damaged
     */
    Map<String, Known> known(Disk disk) throws IOException {
        Map<String, Known> known = new HashMap<>();
        if (logDirectory.isPresent()) {
            CleanedOffsets compacted = CleanedOffsets.in(disk, logDirectory.get());
            Checkpoint.read(disk, logDirectory.get().resolve(Volume.CHECKPOINT))
                    .forEach((log, point) ->
                            known.put(LogNames.of(log), new Known(log, point, compacted.changedTo(log))));
        }
        return known;
    }
}
