package io.millrace.metadata.controller;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ReplicaIndex;
import io.millrace.metadata.config.CordonedLogDirs;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Chooses the replicas of new partitions, round robin over a ring of brokers with alternating racks. Consecutive partitions have consecutive leaders.
 * The distance of the followers from the leader grows with each turn of the ring, so the partitions of one leader have different followers. A rack
 * gets a second replica only when every rack has one. Inactive brokers get replicas only if there are too few active ones, and are never preferred
 * leaders, so a topic can be created while a broker restarts.
 *
 * <p>Pure. The caller passes a random number, and puts the result into a command.
 */
public final class ReplicaPlacement {
    private static final int MAX_START = 1 << 15;
    /** Exclusive upper bound of the random number for {@link #place(int, int, int, ReplicaIndex)}. */
    public static final int RANDOM_BOUND = MAX_START * MAX_START;
    /** Clients use the leaders, so an even distribution of leaders is more important than that of replicas. */
    private static final int LEADER_WEIGHT = 4;

    private final List<BrokerRegistration> ring;
    private final List<BrokerRegistration> inactive;

    private ReplicaPlacement(List<BrokerRegistration> ring, List<BrokerRegistration> inactive) {
        this.ring = ring;
        this.inactive = inactive;
    }

    /** Uses all registered brokers that are not cordoned. */
    public static ReplicaPlacement over(ClusterImage image) {
        return over(CordonedLogDirs.uncordonedBrokers(image));
    }

    public static ReplicaPlacement over(Collection<BrokerRegistration> brokers) {
        Map<Optional<String>, List<BrokerRegistration>> racks = new LinkedHashMap<>();
        brokers.stream()
                .filter(BrokerRegistration::active)
                .sorted(Comparator.comparingInt(BrokerRegistration::id))
                .forEach(broker -> racks.computeIfAbsent(rack(broker), rack -> new ArrayList<>())
                        .add(broker));
        List<BrokerRegistration> inactive = brokers.stream()
                .filter(broker -> !broker.active())
                .sorted(Comparator.comparingInt(BrokerRegistration::id))
                .toList();
        return new ReplicaPlacement(alternateRacks(racks.values()), inactive);
    }

    /** Number of brokers that can get replicas. */
    public int brokers() {
        return ring.size() + inactive.size();
    }

    public boolean hasActiveBroker() {
        return !ring.isEmpty();
    }

    /**
     * Places partitions as {@link #place(int, int, int)}, from the better of two random starts: the one whose brokers have the lower load. With a
     * single random start, the difference between brokers would grow with the number of topics. An empty broker still gets at most twice its share
     * of new topics.
     *
     * @param random from 0 to {@link #RANDOM_BOUND} - 1, contains both starts
     */
    public List<List<Integer>> place(int partitions, int replicationFactor, int random, ReplicaIndex existing) {
        List<List<Integer>> one = place(partitions, replicationFactor, random % MAX_START);
        List<List<Integer>> other = place(partitions, replicationFactor, random / MAX_START);
        return load(other, existing) < load(one, existing) ? other : one;
    }

    private static long load(List<List<Integer>> assignment, ReplicaIndex existing) {
        long load = 0;
        for (List<Integer> replicas : assignment) {
            load += (long) LEADER_WEIGHT * existing.load(replicas.getFirst()).preferred();
            for (int id : replicas) {
                load += existing.load(id).replicas();
            }
        }
        return load;
    }

    /**
     * Returns the broker ids of each partition, the preferred leader first.
     *
     * @param partitions number of partitions
     * @param replicationFactor from 1 to {@link #brokers()}
     * @param start position of the first partition's leader on the ring, at least 0. It may exceed the size of the ring
     * @throws IllegalArgumentException if there are too few brokers, or none is active
     */
    public List<List<Integer>> place(int partitions, int replicationFactor, int start) {
        if (replicationFactor < 1 || replicationFactor > brokers() || !hasActiveBroker()) {
            throw new IllegalArgumentException("Cannot place " + replicationFactor + " replicas on " + ring.size()
                    + " active and " + inactive.size() + " inactive brokers");
        }
        List<List<Integer>> assignment = new ArrayList<>(partitions);
        for (int partition = 0; partition < partitions; partition++) {
            assignment.add(replicas(start + (long) partition, replicationFactor));
        }
        return assignment;
    }

    private List<Integer> replicas(long position, int replicationFactor) {
        int onActive = Math.min(replicationFactor, ring.size());
        List<Integer> replicas = activeReplicas(position, onActive);
        for (int i = 0; i < replicationFactor - onActive; i++) {
            replicas.add(inactive.get((int) ((position + i) % inactive.size())).id());
        }
        return replicas;
    }

    /** Each pass over the candidates takes at most one broker per rack. */
    private List<Integer> activeReplicas(long position, int count) {
        List<BrokerRegistration> candidates = candidates(position);
        List<Integer> replicas = new ArrayList<>(count);
        while (replicas.size() < count) {
            Set<Optional<String>> usedRacks = new HashSet<>();
            for (BrokerRegistration candidate : candidates) {
                if (replicas.size() < count && !replicas.contains(candidate.id()) && usedRacks.add(rack(candidate))) {
                    replicas.add(candidate.id());
                }
            }
        }
        return replicas;
    }

    /** The leader at this position, then the other brokers, from a distance that grows with each turn of the ring. */
    private List<BrokerRegistration> candidates(long position) {
        int size = ring.size();
        int leader = (int) (position % size);
        List<BrokerRegistration> candidates = new ArrayList<>(size);
        candidates.add(ring.get(leader));
        int followers = size - 1;
        for (int i = 0; i < followers; i++) {
            int distance = 1 + (int) ((i + position / size) % followers);
            candidates.add(ring.get((leader + distance) % size));
        }
        return candidates;
    }

    private static Optional<String> rack(BrokerRegistration broker) {
        return Optional.ofNullable(broker.rack());
    }

    private static List<BrokerRegistration> alternateRacks(Collection<List<BrokerRegistration>> racks) {
        List<BrokerRegistration> ring = new ArrayList<>();
        int largest = racks.stream().mapToInt(List::size).max().orElse(0);
        for (int i = 0; i < largest; i++) {
            for (List<BrokerRegistration> rack : racks) {
                if (i < rack.size()) {
                    ring.add(rack.get(i));
                }
            }
        }
        return List.copyOf(ring);
    }
}
