package io.millrace.storage;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;

/**
 * Moves logs between the log directories of this broker while they are used (KIP-113), and places new ones. Safe for any thread.
 */
public interface AlterLogDirs {
    /**
     * Starts to move a log, after cancelling a move to another directory. A log that is already in the directory stays there.
     *
     * @return completed when a restart would continue the move, or when no move is necessary
     * @throws org.apache.kafka.common.errors.LogDirNotFoundException if the store has no such directory
     * @throws org.apache.kafka.common.errors.KafkaStorageException if one of the directories is offline
     */
    CompletableFuture<Void> move(TopicIdPartition partition, LogConfig config, Path directory);

    /**
     * Sets the directory for the log of a partition that does not exist yet. A restart forgets it.
     *
     * @throws org.apache.kafka.common.errors.LogDirNotFoundException if the store has no such directory
     * @throws org.apache.kafka.common.errors.KafkaStorageException if the directory is offline
     */
    void prefer(TopicPartition partition, Path directory);

    /** Sets the directories that get no new logs as long as there are others (KIP-1066). */
    void cordon(Predicate<Path> directories);

    boolean isCordoned(Path directory);

    /** Limits the speed of all moves together. */
    void limit(long bytesPerSecond);

    /** Whether a partition cannot move because the name of its future log would be too long for a file. */
    boolean isNameTooLong(TopicPartition partition);
}
