package io.millrace.cli.cluster;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/**
 * The state of the partitions after one broker has been recovered alone.
 *
 * @param complete the broker leads them, and has all committed records
 * @param incomplete the broker has a replica that may lack committed records
 * @param missing the broker has no replica
 */
record RecoveryPlan(List<TopicPartition> complete, List<TopicPartition> incomplete, List<TopicPartition> missing) {
    /** @param recovered the metadata after the recovery */
    static RecoveryPlan of(int brokerId, ClusterImage recovered) {
        RecoveryPlan plan = new RecoveryPlan(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (TopicImage topic : new TreeMap<>(recovered.topics()).values()) {
            for (int index = 0; index < topic.partitions().size(); index++) {
                PartitionImage partition = topic.partitions().get(index);
                plan.listFor(brokerId, partition).add(new TopicPartition(topic.name(), index));
            }
        }
        return plan;
    }

    private List<TopicPartition> listFor(int brokerId, PartitionImage partition) {
        if (!partition.replicas().contains(brokerId)) {
            return missing;
        }
        return partition.leader() == brokerId && !partition.recovery().recovering() ? complete : incomplete;
    }
}
