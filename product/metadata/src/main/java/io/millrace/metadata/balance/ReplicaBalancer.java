package io.millrace.metadata.balance;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Balances replicas, bytes and preferred leaders with few moves. Moves one replica after the other from a broker with a high load to one with a
 * low load, first the one with the highest gain for its size, until no move is worthwhile. A move never reduces the number of racks of a partition.
 * A move that increases it is always worthwhile.
 */
public final class ReplicaBalancer {
    /** Differences up to this part of the average are ignored. */
    private static final double TOLERANCE = 0.05;

    /** Moves smaller than half a replica are not worthwhile. */
    private static final double MIN_GAIN = 0.5;

    /** Number of replicas to compare for a move. With thousands of replicas, comparing all of them for each move would take minutes. */
    private static final int MAX_COMPARED = 100;

    /** Gain of an additional rack, higher than any other gain. */
    private static final double RACK_GAIN = 1e12;

    private final List<PlacedPartition> before;
    private final List<PlacedPartition> partitions;
    private final LoadDistribution distribution;
    /** Indexes in {@link #partitions} of each broker's replicas. */
    private final Map<Integer, BitSet> replicasByBroker = new HashMap<>();
    /** Pairs of brokers without a worthwhile move since the last {@link #moves} round, which are skipped. */
    private final Set<BrokerPair> exhausted = new HashSet<>();

    private int nextIndex;

    private record BrokerPair(int from, int to) {}

    private record Candidate(int index, int from, int to, double gain) {}

    private ReplicaBalancer(Collection<UsableBroker> brokers, List<PlacedPartition> before) {
        this.before = List.copyOf(before);
        partitions = new ArrayList<>(before);
        distribution = new LoadDistribution(brokers);
        distribution.brokers().forEach(id -> replicasByBroker.put(id, new BitSet(before.size())));
        for (int i = 0; i < before.size(); i++) {
            distribution.add(before.get(i));
            for (int id : before.get(i).replicas()) {
                replicasByBroker.computeIfAbsent(id, broker -> new BitSet()).set(i);
            }
        }
    }

    /**
     * @param brokers all brokers
     * @param partitions all partitions, except those that must not move
     */
    public static List<ReplicaMove> moves(Collection<UsableBroker> brokers, List<PlacedPartition> partitions) {
        ReplicaBalancer balancer = new ReplicaBalancer(brokers, partitions);
        boolean moved = true;
        while (moved) {
            moved = false;
            balancer.exhausted.clear();
            while (balancer.moveOne()) {
                moved = true;
            }
        }
        PreferredLeaderOrder.balance(balancer.distribution.brokers(), balancer.partitions);
        return ReplicaMove.between(balancer.before, balancer.partitions);
    }

    /** Moves a replica between the two brokers with the highest and the lowest load, or else the next pair. Returns false if there is no move. */
    private boolean moveOne() {
        List<Integer> byLoad = new ArrayList<>(distribution.brokers());
        byLoad.sort(Comparator.comparingDouble(distribution::load));
        for (int from : byLoad.reversed()) {
            for (int to : byLoad) {
                BrokerPair pair = new BrokerPair(from, to);
                Optional<Candidate> best =
                        from == to || exhausted.contains(pair) ? Optional.empty() : bestMove(from, to);
                if (best.isPresent()) {
                    apply(best.get());
                    return true;
                }
                exhausted.add(pair);
            }
        }
        return false;
    }

    /** Starts after the last moved partition, so that all partitions are compared in turn. */
    private Optional<Candidate> bestMove(int from, int to) {
        BitSet movable = (BitSet) replicas(from).clone();
        movable.andNot(replicas(to));
        int count = movable.cardinality();
        Optional<Candidate> best = Optional.empty();
        int next = movable.nextSetBit(nextIndex);
        for (int compared = 0; compared < count && (compared < MAX_COMPARED || best.isEmpty()); compared++) {
            int index = next < 0 ? movable.nextSetBit(0) : next;
            best = better(best, index, from, to);
            next = movable.nextSetBit(index + 1);
        }
        return best;
    }

    private BitSet replicas(int brokerId) {
        return Objects.requireNonNull(replicasByBroker.get(brokerId));
    }

    private Optional<Candidate> better(Optional<Candidate> best, int index, int from, int to) {
        PlacedPartition partition = partitions.get(index);
        double size = Math.max(1, distribution.inReplicas(partition.bytes()));
        double gain = distribution.balanceGain(partition, from, to) / size
                + RACK_GAIN * distribution.rackGain(partition, from, to);
        boolean isBetter = gain > minGain() && best.map(Candidate::gain).orElse(0.0) < gain;
        return isBetter ? Optional.of(new Candidate(index, from, to, gain)) : best;
    }

    private double minGain() {
        return Math.max(MIN_GAIN, TOLERANCE * distribution.averageReplicas());
    }

    private void apply(Candidate move) {
        PlacedPartition partition = partitions.get(move.index);
        distribution.remove(move.from, partition);
        distribution.add(move.to, partition);
        replicas(move.from).clear(move.index);
        replicas(move.to).set(move.index);
        partitions.set(move.index, partition.withReplicas(replace(partition.replicas(), move.from, move.to)));
        nextIndex = move.index + 1;
    }

    static List<Integer> replace(List<Integer> replicas, int from, int to) {
        return replicas.stream().map(id -> id == from ? to : id).toList();
    }
}
