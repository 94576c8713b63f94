package io.millrace.broker.cluster.logdir;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.load.LoadReport;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/** The state of this broker's log directories. Safe for any thread. */
public interface LogDirStatus {
    /** All configured directories, including failed ones. */
    List<Path> directories();

    /** The directories that have failed. */
    Set<Path> failed();

    /** Whether a directory rejects records of producers for lack of space. Does not block. */
    default boolean isAnyFull() {
        return false;
    }

    /** Sets what is called when a directory has failed, or a follower has found its directory full. Without it, that is noticed within a second. */
    default void onFault(Runnable listener) {}

    /** Whether this broker's replica of a partition is in a failed directory. */
    boolean isOffline(String topic, int partition);

    /** The partitions that have a log in any directory. Reads the directories. */
    Set<TopicIdPartition> stored();

    /** Measures the replicas in the directories, and the free space. May block. */
    LoadReport load(ClusterImage image);

    /** The id of a directory (KIP-858). */
    Uuid id(Path directory);

    /**
     * The id of a directory that was used before ids were stored in directories: derived from its path and the broker's
     * id, so it stays the same.
     */
    static Uuid derivedId(Uuid broker, Path directory) {
        UUID id = UUID.nameUUIDFromBytes(
                (broker + ":" + directory.toAbsolutePath().normalize()).getBytes(StandardCharsets.UTF_8));
        return new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }
}
