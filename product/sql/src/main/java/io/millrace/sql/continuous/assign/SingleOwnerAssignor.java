package io.millrace.sql.continuous.assign;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.TopicPartition;

/** Assigns all partitions to one member, which keeps them and its open windows while others join and leave. */
public final class SingleOwnerAssignor implements ConsumerPartitionAssignor, Configurable {
    private String name = "";

    @Override
    public void configure(Map<String, ?> config) {
        name = "millrace-sql-windows-" + config.get(SharedPartitionsAssignor.QUERY_CONFIG);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public List<RebalanceProtocol> supportedProtocols() {
        return List.of(RebalanceProtocol.COOPERATIVE);
    }

    @Override
    public GroupAssignment assign(Cluster cluster, GroupSubscription group) {
        Map<String, Subscription> members = group.groupSubscription();
        var owner = Collections.max(
                members.entrySet(),
                Map.Entry.comparingByValue(Comparator.comparingInt(
                        member -> member.ownedPartitions().size())));
        Map<String, Assignment> assignments = new HashMap<>();
        members.keySet().forEach(member -> assignments.put(member, new Assignment(List.of())));
        // If several members claim partitions, all of them give up theirs, which starts another rebalance.
        if (members.values().stream()
                        .filter(member -> !member.ownedPartitions().isEmpty())
                        .count()
                <= 1) {
            assignments.put(
                    owner.getKey(),
                    new Assignment(owner.getValue().topics().stream()
                            .flatMap(topic -> cluster.partitionsForTopic(topic).stream())
                            .map(partition -> new TopicPartition(partition.topic(), partition.partition()))
                            .toList()));
        }
        return new GroupAssignment(assignments);
    }
}
