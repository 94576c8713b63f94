package io.millrace.insight.activity;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MinInSyncDefault;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.replication.Replicas;
import io.millrace.replication.partition.Partition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Counts partitions by their state of replication.
 *
 * @param underReplicated led by this broker, with a replica that is not in sync
 * @param underMinInSync led by this broker, with too few in-sync replicas for acks=all
 * @param withoutLeader partitions of the whole cluster that nobody can use
 */
public record PartitionStates(long underReplicated, long underMinInSync, long withoutLeader) {
    public static PartitionStates of(ClusterImage image, Replicas replicas) {
        long underReplicated = 0;
        long underMinInSync = 0;
        long withoutLeader = 0;
        for (TopicImage topic : image.topics().values()) {
            for (int index = 0; index < topic.partitions().size(); index++) {
                PartitionImage partition = topic.partitions().get(index);
                withoutLeader += partition.hasLeader() ? 0 : 1;
                if (partition.leader() == replicas.brokerId()) {
                    underReplicated += isUnderReplicated(partition) ? 1 : 0;
                    underMinInSync += isUnderMinInSync(partition, replicas.partition(topic.name(), index)) ? 1 : 0;
                }
            }
        }
        return new PartitionStates(underReplicated, underMinInSync, withoutLeader);
    }

    /** Whether a replica is not in sync. Replicas that are being added do not count. */
    public static boolean isUnderReplicated(PartitionImage partition) {
        return isUnderReplicated(
                partition.replicas(),
                partition.inSync(),
                partition.reassignment().adding());
    }

    public static boolean isUnderReplicated(List<Integer> replicas, List<Integer> inSync, List<Integer> adding) {
        return replicas.stream().anyMatch(replica -> !inSync.contains(replica) && !adding.contains(replica));
    }

    private static boolean isUnderMinInSync(PartitionImage image, @Nullable Partition partition) {
        return partition != null
                && image.inSync().size()
                        < Math.min(
                                MinInSyncDefault.resolve(partition.settings().minInSyncReplicas(), image),
                                image.replicas().size());
    }
}
