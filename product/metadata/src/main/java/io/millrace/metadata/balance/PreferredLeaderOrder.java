package io.millrace.metadata.balance;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Distributes preferred leaders evenly over the brokers. Only reorders replicas, so nothing is copied. */
final class PreferredLeaderOrder {
    /** Differences up to this part of the average are ignored, because each change makes clients reconnect. */
    private static final double TOLERANCE = 0.05;

    private final Map<Integer, Integer> preferredByBroker = new HashMap<>();
    private final double toleratedDifference;

    private PreferredLeaderOrder(Collection<Integer> brokers, List<PlacedPartition> partitions) {
        brokers.forEach(id -> preferredByBroker.put(id, 0));
        partitions.forEach(partition -> count(partition.replicas().getFirst(), 1));
        toleratedDifference = Math.max(1, TOLERANCE * partitions.size() / Math.max(1, brokers.size()));
    }

    private void count(int brokerId, int change) {
        preferredByBroker.computeIfPresent(brokerId, (id, count) -> count + change);
    }

    /** @param partitions changed in place */
    static void balance(Collection<Integer> brokers, List<PlacedPartition> partitions) {
        PreferredLeaderOrder order = new PreferredLeaderOrder(brokers, partitions);
        boolean changed = true;
        while (changed) {
            changed = false;
            for (int i = 0; i < partitions.size(); i++) {
                PlacedPartition partition = partitions.get(i);
                int leader = order.choosePreferredLeader(partition.replicas());
                if (leader != partition.replicas().getFirst()) {
                    partitions.set(i, partition.withReplicas(withFirst(partition.replicas(), leader)));
                    changed = true;
                }
            }
        }
    }

    /** Each change decreases the sum of squares, so {@link #balance} terminates. */
    private int choosePreferredLeader(List<Integer> replicas) {
        int current = replicas.getFirst();
        int lowest = current;
        for (int id : replicas) {
            lowest = preferred(id, Integer.MAX_VALUE) < preferred(lowest, Integer.MAX_VALUE) ? id : lowest;
        }
        boolean isWorthwhile = preferredByBroker.containsKey(current)
                && preferred(current, 0) - preferred(lowest, 0) > toleratedDifference;
        if (!isWorthwhile) {
            return current;
        }
        count(current, -1);
        count(lowest, 1);
        return lowest;
    }

    private int preferred(int brokerId, int otherwise) {
        return preferredByBroker.getOrDefault(brokerId, otherwise);
    }

    private static List<Integer> withFirst(List<Integer> replicas, int first) {
        List<Integer> order = new ArrayList<>(replicas);
        order.removeIf(id -> id == first);
        order.addFirst(first);
        return order;
    }
}
