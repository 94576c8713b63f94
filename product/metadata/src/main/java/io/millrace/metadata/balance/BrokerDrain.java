package io.millrace.metadata.balance;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;

/**
 * A plan that empties a broker: each of its replicas moves to the best of the other brokers.
 *
 * @param unmovable partitions that already have a replica on every other broker
 */
public record BrokerDrain(List<ReplicaMove> moves, List<PlacedPartition> unmovable) {
    /** Removes the broker's replicas of unmovable partitions without a replacement, except where they are the only ones. */
    public List<ReplicaMove> fewerReplicas(int brokerId) {
        return unmovable.stream()
                .filter(partition -> partition.replicas().size() > 1)
                .map(partition -> new ReplicaMove(
                        partition,
                        partition.replicas().stream()
                                .filter(id -> id != brokerId)
                                .toList()))
                .toList();
    }

    /**
     * @param brokers all brokers. The one to be emptied gets no replicas in any case
     * @param partitions all partitions
     */
    public static BrokerDrain of(int brokerId, Collection<UsableBroker> brokers, List<PlacedPartition> partitions) {
        LoadDistribution distribution = new LoadDistribution(brokers.stream()
                .map(broker -> broker.brokerId() == brokerId ? broker.withoutNewReplicas() : broker)
                .toList());
        partitions.forEach(distribution::add);
        List<ReplicaMove> moves = new ArrayList<>();
        List<PlacedPartition> unmovable = new ArrayList<>();
        for (PlacedPartition partition : partitions) {
            if (!partition.replicas().contains(brokerId)) {
                continue;
            }
            Set<Integer> others = new HashSet<>(partition.replicas());
            others.remove(brokerId);
            OptionalInt target = distribution.chooseBroker(partition, others);
            if (target.isPresent()) {
                distribution.add(target.getAsInt(), partition);
                moves.add(new ReplicaMove(
                        partition,
                        partition.replicas().stream()
                                .map(id -> id == brokerId ? target.getAsInt() : id)
                                .toList()));
            } else {
                unmovable.add(partition);
            }
        }
        return new BrokerDrain(moves, unmovable);
    }
}
