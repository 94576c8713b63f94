package io.millrace.metadata.balance;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * The load of the brokers that accept replicas. It combines replicas and bytes: bytes are converted to replicas of average size, so both have
 * the same weight, and a broker with many of either gets no more. The replicas of a topic are spread, too. Not thread-safe.
 */
public final class LoadDistribution {
    private final Map<Integer, Optional<String>> racks = new HashMap<>();
    /** By broker, only those that accept replicas. */
    private final Map<Integer, Load> loads = new TreeMap<>();

    private long totalReplicas;
    private long totalBytes;

    public LoadDistribution(Collection<UsableBroker> brokers) {
        brokers.forEach(broker -> racks.put(broker.brokerId(), broker.rack()));
        brokers.stream()
                .filter(UsableBroker::acceptsReplicas)
                .forEach(broker -> loads.put(broker.brokerId(), new Load()));
    }

    private static final class Load {
        private final Map<String, Integer> replicasByTopic = new HashMap<>();
        private int replicas;
        private long bytes;
    }

    /** Adds all replicas of a partition. */
    public void add(PlacedPartition partition) {
        partition.replicas().forEach(id -> add(id, partition));
    }

    /** Adds one replica of a partition. */
    public void add(int brokerId, PlacedPartition partition) {
        Load load = loads.get(brokerId);
        if (load != null) {
            load.replicasByTopic.merge(partition.topic(), 1, Integer::sum);
            load.replicas++;
            load.bytes += partition.bytes();
            totalReplicas++;
            totalBytes += partition.bytes();
        }
    }

    /**
     * Chooses the broker for one more replica: one in a rack without replicas of the partition if possible, then the one with the lowest load.
     * Empty if all brokers that accept replicas have one.
     *
     * @param others brokers with the other replicas of the partition
     */
    public OptionalInt chooseBroker(PlacedPartition partition, Collection<Integer> others) {
        return chooseBroker(partition, others, id -> true);
    }

    /** Chooses among the brokers that meet a further condition. */
    public OptionalInt chooseBroker(PlacedPartition partition, Collection<Integer> others, IntPredicate isSuitable) {
        Set<Optional<String>> usedRacks = new HashSet<>();
        others.forEach(id -> usedRacks.add(rack(id)));
        return loads.keySet().stream()
                .filter(id -> !others.contains(id) && isSuitable.test(id))
                .min(Comparator.<Integer, Boolean>comparing(id -> usedRacks.contains(rack(id)))
                        .thenComparingDouble(id -> load(id) + replicasOfTopic(id, partition))
                        .thenComparing(Comparator.naturalOrder()))
                .map(OptionalInt::of)
                .orElseGet(OptionalInt::empty);
    }

    /** All brokers without a rack count as one rack. */
    private Optional<String> rack(int brokerId) {
        return racks.getOrDefault(brokerId, Optional.empty());
    }

    /** The broker's replicas, plus its bytes in replicas of average size. */
    private double load(int brokerId) {
        Load load = loadOf(brokerId);
        return load.replicas + inReplicas(load.bytes);
    }

    /** Converts bytes to replicas of average size. */
    private double inReplicas(long bytes) {
        return totalBytes == 0 ? 0 : (double) bytes * totalReplicas / totalBytes;
    }

    private int replicasOfTopic(int brokerId, PlacedPartition partition) {
        return loadOf(brokerId).replicasByTopic.getOrDefault(partition.topic(), 0);
    }

    private Load loadOf(int brokerId) {
        return Objects.requireNonNull(loads.get(brokerId));
    }
}
