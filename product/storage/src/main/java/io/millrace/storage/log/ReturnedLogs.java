package io.millrace.storage.log;

import io.millrace.storage.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves logs that the broker must neither use nor delete to the directory {@code returned}. */
public final class ReturnedLogs {
    public static final String DIRECTORY = "returned";

    private static final Logger LOG = LoggerFactory.getLogger(ReturnedLogs.class);

    /** Topic ids are random, so one that differs in so few characters is a damaged copy of the same id. */
    private static final int DAMAGED_CHARACTERS_MAX = 4;

    private ReturnedLogs() {}

    public static Path directoryOf(Volume volume, Uuid topicId) {
        return volume.path().resolve(DIRECTORY).resolve(topicId.toString());
    }

    /** Returns the topic id in a log's directory if it is that of another topic, such as an earlier one with the same name. */
    public static Optional<Uuid> otherTopic(Volume volume, TopicIdPartition log, Path path) throws IOException {
        if (log.topic().contains("~")) {
            return Optional.empty(); // the names of deleted and unknown logs contain the id
        }
        return PartitionMetadata.read(volume.disk(), path)
                .filter(found -> differences(found.toString(), log.topicId().toString()) > DAMAGED_CHARACTERS_MAX);
    }

    private static long differences(String first, String second) {
        return IntStream.range(0, first.length())
                .filter(i -> first.charAt(i) != second.charAt(i))
                .count();
    }

    /** Moves a log's directory away, and returns true, if it belongs to another topic. */
    public static boolean keepIfOtherTopic(Volume volume, TopicIdPartition log, Path path) throws IOException {
        Optional<Uuid> other = otherTopic(volume, log, path);
        if (other.isEmpty()) {
            return false;
        }
        Path directory = directoryOf(volume, other.get());
        LOG.error(
                "{} has the topic id {}, but the checkpoint has {}. One of them is an older copy. Moving the log to {}."
                        + " Read it with 'millrace log dump PATH'",
                path,
                other.get(),
                log.topicId(),
                directory);
        keep(volume, path, directory);
        return true;
    }

    /** Moves a log to a directory, beside older copies of the same log. */
    public static void keep(Volume volume, Path log, Path directory) throws IOException {
        Disk disk = volume.disk();
        disk.createDirectories(directory);
        Path target = directory.resolve(String.valueOf(log.getFileName()));
        for (int number = 1; disk.exists(target); number++) {
            target = directory.resolve(log.getFileName() + "." + number);
        }
        disk.rename(log, target);
        disk.syncDirectory(directory);
        disk.syncDirectory(directory.resolveSibling(""));
        disk.syncDirectory(volume.path());
    }

    /** Returns the kept logs of all topics. */
    public static List<Path> list(Volume volume) throws IOException {
        List<Path> logs = new ArrayList<>();
        for (Path topic : children(volume.disk(), volume.path().resolve(DIRECTORY))) {
            logs.addAll(children(volume.disk(), topic));
        }
        return logs;
    }

    private static List<Path> children(Disk disk, Path directory) throws IOException {
        return disk.isDirectory(directory)
                ? disk.list(directory).stream().map(directory::resolve).toList()
                : List.of();
    }
}
