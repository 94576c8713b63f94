package io.millrace.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/** The logs of deleted topics, which a store keeps under their {@link io.millrace.protocol.KeptTopicName}. Safe for any thread. */
public interface KeptLogs {

    /**
     * Closes a log and gives it another topic name, and possibly another topic id. It stays in its log directory, and
     * replaces a log that has this name. After a crash it has one of the two names. Both names can be used at once:
     * later calls wait for this one. Does nothing if the store has no such log.
     */
    CompletableFuture<Void> rename(TopicIdPartition from, TopicIdPartition to);

    /** Returns the sizes of the kept logs in a log directory. Reads the disk. */
    Map<TopicIdPartition, Long> sizes(Path directory);

    /** Returns the sizes of all kept logs by topic id. Reads the disks. */
    Map<Uuid, Long> topicSizes();

    /** Returns the sizes of the logs that have an {@link io.millrace.protocol.UnknownTopicName}. Reads the disks. */
    Map<TopicIdPartition, Long> unknownSizes();

    /** Returns the logs in the directories {@code returned}, which only an operator deletes. Reads the disks. */
    List<Path> returned() throws IOException;

    /** Returns the log directories that will soon reject appends, with the bytes that they should free. Leaves out those that are still deleting files. */
    Map<Path, Long> neededBytes();
}
