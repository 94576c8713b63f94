package io.millrace.storage;

import io.millrace.system.BrokerClock;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicIdPartition;

/** The logs of a broker in all of its log directories. Opened by {@code store.LogDirectories}. Safe for any thread. */
public interface LogStore extends AutoCloseable {
    /** An empty file in each log directory that is created once, and never written or replaced. */
    String LOCK_FILE = ".lock";

    /**
     * Returns a log, and opens or creates it if necessary. Recovery reads only what lies behind the last checkpoint, on a thread
     * of the store. A new log has no files before its first append.
     */
    CompletableFuture<PartitionLog> open(TopicIdPartition partition, LogConfig config);

    /** Returns a log if it is open. */
    Optional<PartitionLog> opened(TopicIdPartition partition);

    /** Deletes a log. Slices that were read before stay valid. The files are deleted after {@code file.delete.delay.ms}. */
    CompletableFuture<Void> delete(TopicIdPartition partition);

    /**
     * Removes a log that is not open from the store, but keeps its files in {@code returned/TOPIC-ID/} of its log directory.
     * Completes when the log's name is free.
     */
    CompletableFuture<Void> putAside(TopicIdPartition partition);

    /** Returns all partitions with files, whether their logs are open or not. */
    Set<TopicIdPartition> stored();

    /** Describes the log directories. Opens no logs. */
    List<Directory> directories();

    /** Keeps the logs of deleted topics. {@link #stored} has them, and {@link #directories} does not. */
    KeptLogs kept();

    /** Moves logs between the directories. */
    AlterLogDirs moves();

    /** Finds and lists damage. */
    LogChecks checks();

    /** Replaces damage. */
    LogRepairs repairs();

    /** Returns the logs whose compaction has failed, and is not tried again until their oldest records are deleted. */
    default List<TopicIdPartition> uncleanable() {
        return List.of();
    }

    /** Returns the number of damaged ranges that were found since the start. */
    long corruptBatches();

    /** Counts bytes that background work has read. Returns the nanoseconds that it has to wait, to give way to producers. */
    default long readInBackground(long bytes) {
        return 0;
    }

    /** Returns the durations of flushes by log directory. */
    default Map<Path, FlushTimes> flushTimes() {
        return Map.of();
    }

    /** Whether a log is in a directory that is offline, or may be in one. Fast as long as all directories are online. */
    boolean isOffline(TopicIdPartition partition);

    /** Whether an online directory rejects appends of clients for lack of space. Reads no disk. */
    default boolean hasFullDirectory() {
        return false;
    }

    /** Whether a log's directory has space only for the metadata, and rejects all appends. Reads no disk. */
    default boolean isOutOfSpace(TopicIdPartition partition) {
        return false;
    }

    /**
     * Sets a listener for directories that go offline, and calls it for those that are. It runs on the thread that finds the
     * failure, and must not block.
     */
    void onOffline(Consumer<Path> listener);

    /** Changes the configuration of log compaction. */
    void reconfigure(CleanerConfig cleaner);

    /** Reports that the configuration of a log that is not open may have changed, so that its retention is checked. */
    default void reconfigured(TopicIdPartition closedLog) {}

    /** Changes {@code producer.id.expiration.ms}. */
    void expireProducersAfter(long idleMs);

    /** Lets tiered logs evict only what a guard confirms. */
    default void guardEvictions(Tiering.EvictionGuard guard) {}

    /**
     * Names the records that {@code retention.ms} must not delete yet, because a reader still needs them. It does not affect {@code
     * retention.bytes}. Safe for any thread; never blocks.
     */
    @FunctionalInterface
    interface RetentionHold {
        long NOTHING = Long.MAX_VALUE;

        RetentionHold NONE = _ -> CompletableFuture.completedFuture(NOTHING);

        /** Completes with the first held offset or {@link #NOTHING}: at once, or on a thread that may block. Never fails. */
        CompletableFuture<Long> heldFrom(TopicIdPartition partition);
    }

    /** Lets {@code retention.ms} spare the records of a hold. */
    default void holdRetention(RetentionHold hold) {}

    /** Flushes all logs, writes the checkpoints, and stops all threads of the store. */
    @Override
    void close();

    /**
     * The state of a log directory.
     *
     * @param copies the future logs of moves to this directory
     * @param totalBytes size of the volume, -1 if unknown
     * @param usableBytes free space on the volume, -1 if unknown
     * @param full whether appends of clients are rejected because the reserve is used
     */
    record Directory(
            Path path,
            boolean online,
            Map<TopicIdPartition, LogSize> logs,
            Map<TopicIdPartition, LogSize> copies,
            long totalBytes,
            long usableBytes,
            boolean full) {}

    /** Size and end offset of a log. The offset is -1 if the log is not open. */
    record LogSize(long bytes, long endOffset) {}

    /** The clock of append times and retention. */
    default BrokerClock clock() {
        return BrokerClock.SYSTEM;
    }
}
