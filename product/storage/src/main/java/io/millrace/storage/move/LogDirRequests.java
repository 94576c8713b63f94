package io.millrace.storage.move;

import io.millrace.storage.AlterLogDirs;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.directory.LogPlacement;
import io.millrace.storage.directory.OpenLogDirs;
import io.millrace.storage.directory.OpenLogs;
import io.millrace.storage.log.LogNames;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles requests to move logs and to place new ones. Also continues the moves that the last run did not complete. Safe for any
 * thread.
 */
public record LogDirRequests(
        LogStoreConfig config, OpenLogDirs directories, LogPlacement placement, OpenLogs logs, LogDirMoves moves)
        implements AlterLogDirs {
    private static final Logger LOG = LoggerFactory.getLogger(LogDirRequests.class);

    @Override
    public CompletableFuture<Void> move(TopicIdPartition partition, LogConfig logConfig, Path directory) {
        LogDirectory target = directories.at(directory);
        if (!target.isOnline() || (!moves.isMoving(partition) && !directories.areAllOnline())) {
            throw new KafkaStorageException("a log directory is offline");
        }
        return logs.open(partition, logConfig).thenCompose(log -> moves.move(log, target.workers()));
    }

    /** Continues or deletes the future logs that the last run has left. Called by the timer. */
    public void continueMoves() {
        for (LogDirectory directory : directories.all()) {
            for (TopicIdPartition partition : directory.found().futureLogs()) {
                Optional<LogConfig> logConfig = config.configs().apply(partition);
                if (logConfig.isEmpty()) {
                    deleteFutureLog(directory, partition);
                } else if (directories.has(partition) && directory.isOnline() && directories.areAllOnline()) {
                    LOG.info("Continuing to move {} to {}", partition, directory.path());
                    var _ = move(partition, logConfig.get(), directory.path());
                }
            }
        }
    }

    private static void deleteFutureLog(LogDirectory directory, TopicIdPartition partition) {
        Path path = directory.found().takeFutureLog(partition);
        if (path != null) {
            var _ = LogDirMoves.deleteFutureLog(directory.workers(), partition, path);
        }
    }

    @Override
    public void prefer(TopicPartition partition, Path directory) {
        LogDirectory target = directories.at(directory);
        if (!target.isOnline()) {
            throw new KafkaStorageException("the log directory " + directory + " is offline");
        }
        placement.prefer(partition, target);
    }

    @Override
    public void cordon(Predicate<Path> cordoned) {
        placement.cordon(cordoned);
    }

    @Override
    public boolean isCordoned(Path directory) {
        return placement.isCordoned(directory);
    }

    @Override
    public boolean isNameTooLong(TopicPartition partition) {
        return LogNames.isTooLongToMove(partition);
    }

    @Override
    public void limit(long bytesPerSecond) {
        moves.limit(bytesPerSecond);
    }
}
