package io.millrace.insight.verdict;

import io.millrace.metadata.MinInSyncDefault;

/**
 * The min.insync.replicas of a topic in a DescribeConfigs response.
 *
 * @param isDefault whether it is set nowhere. The value is then that of the partitions with the most replicas
 */
public record DescribedMinInSync(int value, boolean isDefault) {

    /** Whether a partition with this many replicas would need more of them in sync in a new cluster. */
    public boolean isOlderDefault(int replicas) {
        return isDefault && value < MinInSyncDefault.forReplicas(replicas);
    }

    /** The in-sync replicas that a partition needs for acks=all, while a reassignment is adding some of its replicas. */
    public int required(int replicas, int adding) {
        return Math.min(value, isDefault ? MinInSyncDefault.forReplicas(replicas - adding) : replicas);
    }
}
