package io.millrace.replication.follower;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FullDisks;
import io.millrace.metadata.InternalTopics;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;

/**
 * Rules for followers in a full log directory. They store no records of producers, which would use up the reserve that the metadata needs. They
 * still fetch, to learn which records they can delete. Internal topics and transaction markers may use the reserve. Pure.
 */
public final class FullFollowers {
    /** Pause after a response whose records were not stored. */
    static final long FETCH_INTERVAL_MS = 5_000;

    private static final long LAG_MAX_NANOS = TimeUnit.SECONDS.toNanos(2);

    private FullFollowers() {}

    /**
     * The lag at which a leader removes a follower from the in-sync replicas. It is short in internal topics too, because the reserve can run out,
     * and a coordinator that waits for too long loads its state again.
     *
     * @param configuredNanos replica.lag.time.max.ms
     */
    public static long lagMaxNanos(ClusterImage image, int brokerId, long configuredNanos) {
        return FullDisks.isMarked(image, brokerId) ? Math.min(configuredNanos, LAG_MAX_NANOS) : configuredNanos;
    }

    /** Whether a follower in a full directory may leave records for later. It stores them until leaders know not to wait for it. */
    static boolean mayStop(ClusterImage image, int brokerId, TopicIdPartition partition) {
        return FullDisks.isMarked(image, brokerId) && !InternalTopics.contains(partition.topic(), partition.topicId());
    }
}
