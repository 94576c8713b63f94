package io.millrace.cli.cluster;

import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/**
 * Finds reassignments that cannot continue: the partition has no leader to copy from, or none of the brokers that need a copy is running. No I/O.
 */
final class StalledReassignments {
    private StalledReassignments() {}

    /**
     * @param topics at least those of the reassignments
     * @param runningBrokers ids
     */
    static Set<TopicPartition> find(
            Map<TopicPartition, PartitionReassignment> reassignments,
            Collection<TopicDescription> topics,
            Set<Integer> runningBrokers) {
        Set<TopicPartition> stalled = new HashSet<>();
        for (TopicDescription topic : topics) {
            for (TopicPartitionInfo info : topic.partitions()) {
                var partition = new TopicPartition(topic.name(), info.partition());
                PartitionReassignment reassignment = reassignments.get(partition);
                if (reassignment != null && isStalled(info, reassignment, runningBrokers)) {
                    stalled.add(partition);
                }
            }
        }
        return stalled;
    }

    private static boolean isStalled(
            TopicPartitionInfo partition, PartitionReassignment reassignment, Set<Integer> runningBrokers) {
        Set<Integer> outOfSync = new HashSet<>(reassignment.replicas());
        outOfSync.removeAll(reassignment.removingReplicas());
        partition.isr().stream().map(Node::id).forEach(outOfSync::remove);
        return isLeaderless(partition)
                || (!outOfSync.isEmpty() && outOfSync.stream().noneMatch(runningBrokers::contains));
    }

    static boolean isLeaderless(TopicPartitionInfo partition) {
        return partition.leader() == null || partition.leader().isEmpty();
    }
}
