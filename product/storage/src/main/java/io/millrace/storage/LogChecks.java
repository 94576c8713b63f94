package io.millrace.storage;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicIdPartition;

/**
 * Finds damage in the logs of a store, and lists it. Damage is forgotten with its segment, or when a pass finds the bytes intact. After a
 * restart its places are checked first. Damaged indexes are rebuilt, and not listed. Safe for any thread, and no method blocks.
 */
public interface LogChecks {
    /** Returns the logs with known damage, which are all open. See {@link PartitionLog#damage}. */
    Map<TopicIdPartition, List<LogDamage>> damage();

    /**
     * Adds a listener for logs whose damage has changed, and calls it for those with damage. It hears of new damage at once, and of forgotten
     * damage within a second. It must not block.
     */
    void onChange(Consumer<TopicIdPartition> listener);

    /**
     * Checks the batches from one offset to another now, as readers see them, and opens the log for that. The check is not throttled.
     *
     * @param toOffset the last offset to check
     * @return all known damage of the log afterwards. Fails with a {@code KafkaStorageException} if the log cannot be checked
     */
    CompletableFuture<List<LogDamage>> check(TopicIdPartition partition, long fromOffset, long toOffset);

    /**
     * Starts a pass over the logs on the disks, unless there is one with this id. A pass ends when it is not asked for during a minute.
     *
     * @param topic the only topic to check
     * @throws org.apache.kafka.common.errors.PolicyViolationException if too many passes are in progress
     */
    CheckProgress verify(long id, Optional<String> topic, long bytesPerSecond);

    /**
     * Looks for missing and short files in all logs, and opens the logs that differ from their checkpoints. Lists their directories on
     * another thread, and reads no records of the other logs. Completes when {@link #damage} has the lost segments.
     *
     * @return the logs that have lost their end. Fails if a log cannot be checked
     */
    CompletableFuture<List<TopicIdPartition>> findLostFiles();

    /** Changes the background check, which is off before the first call. */
    void reconfigure(CheckConfig config);

    /** Returns the bytes that all checks have read since the start. */
    long checkedBytes();

    /** Returns when the background check last finished a pass, in ms since the epoch. Empty if it never did. */
    OptionalLong lastPassMs();
}
