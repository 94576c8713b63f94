package io.millrace.metadata.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.TestSeed;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BalanceTest {
    private final long seed = TestSeed.next();
    private final Random random = new Random(seed);

    @Test
    void movesOnlyTheShareOfANewBroker() {
        List<PlacedPartition> partitions = place(brokers(3, 3), 300, 3, 1000);

        List<ReplicaMove> moves = ReplicaBalancer.moves(brokers(4, 0), partitions);

        Layout after = new Layout(brokers(4, 0), partitions, moves);
        assertThat(after.replicas(3)).as("seed %d", seed).isBetween(200, 235);
        assertThat(after.preferred(3)).as("seed %d", seed).isBetween(65, 85);
        assertThat(moves.stream().mapToInt(ReplicaMove::copies).sum())
                .as("copies only to the new broker, seed %d", seed)
                .isEqualTo(after.replicas(3));
    }

    @Test
    void keepsABalancedCluster() {
        List<PlacedPartition> partitions = place(brokers(5, 0), 500, 3, 1000);
        List<ReplicaMove> moves = ReplicaBalancer.moves(brokers(5, 0), partitions);
        List<PlacedPartition> after = new Layout(brokers(5, 0), partitions, moves).partitions;

        assertThat(ReplicaBalancer.moves(brokers(5, 0), after))
                .as("seed %d", seed)
                .isEmpty();
    }

    @Test
    void balancesBytesAndReplicas() {
        List<PlacedPartition> partitions = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            // all large partitions are on broker 0
            partitions.add(new PlacedPartition("t", i, List.of(i % 3), i % 3 == 0 ? 100_000 : 1_000));
        }

        Layout after = new Layout(brokers(3, 0), partitions, ReplicaBalancer.moves(brokers(3, 0), partitions));

        long average = 2_040_000 / 3;
        for (int id = 0; id < 3; id++) {
            assertThat(after.bytes(id)).isBetween(average * 3 / 4, average * 5 / 4);
            assertThat(after.replicas(id)).isBetween(15, 25);
        }
    }

    @Test
    void neverMakesBalanceOrRackSpreadWorse() {
        for (int round = 0; round < 60; round++) {
            List<UsableBroker> brokers = brokers(2 + random.nextInt(8), random.nextInt(4));
            int factor = 1 + random.nextInt(Math.min(4, brokers.size()));
            List<PlacedPartition> partitions = place(brokers.subList(0, factor), random.nextInt(120), factor, 1 << 20);

            Layout before = new Layout(brokers, partitions, List.of());
            Layout after = new Layout(brokers, partitions, ReplicaBalancer.moves(brokers, partitions));

            assertThat(after.imbalance()).as("seed %d round %d", seed, round).isLessThanOrEqualTo(before.imbalance());
            for (int i = 0; i < partitions.size(); i++) {
                List<Integer> replicas = after.partitions.get(i).replicas();
                assertThat(replicas).hasSize(factor).doesNotHaveDuplicates();
                assertThat(racks(brokers, replicas))
                        .as("seed %d round %d", seed, round)
                        .isGreaterThanOrEqualTo(racks(brokers, partitions.get(i).replicas()));
            }
        }
    }

    @Test
    void drainsABrokerEvenlyToTheOthers() {
        List<UsableBroker> brokers = brokers(6, 3);
        List<PlacedPartition> partitions = place(brokers, 600, 3, 1000);

        BrokerDrain drain = BrokerDrain.of(2, brokers, partitions);

        Layout after = new Layout(brokers, partitions, drain.moves());
        assertThat(drain.unmovable()).isEmpty();
        assertThat(after.replicas(2)).isZero();
        assertThat(drain.moves()).allSatisfy(move -> assertThat(move.copies()).isEqualTo(1));
        after.partitions.forEach(partition -> assertThat(racks(brokers, partition.replicas()))
                .as("seed %d", seed)
                .isEqualTo(3));
    }

    @Test
    void reportsPartitionsWithReplicasOnAllBrokersAsUnmovable() {
        List<PlacedPartition> partitions =
                List.of(new PlacedPartition("a", 0, List.of(1, 0, 2), 5), new PlacedPartition("b", 0, List.of(1), 5));

        BrokerDrain drain = BrokerDrain.of(1, brokers(3, 0), partitions);

        assertThat(drain.moves()).extracting(move -> move.partition().topic()).containsExactly("b");
        assertThat(drain.unmovable()).containsExactly(partitions.getFirst());
        assertThat(drain.fewerReplicas(1)).containsExactly(new ReplicaMove(partitions.getFirst(), List.of(0, 2)));
    }

    @Test
    void balancesTenThousandPartitionsWithinAMinute() {
        List<PlacedPartition> partitions = place(brokers(9, 3), 10_000, 3, 1 << 20);
        long start = System.nanoTime();
        List<ReplicaMove> moves = ReplicaBalancer.moves(brokers(10, 3), partitions);
        assertThat(moves.stream().mapToInt(ReplicaMove::copies).sum()).isBetween(2_000, 5_000);
        assertThat(System.nanoTime() - start).as("-Dseed=%d", seed).isLessThan(60_000_000_000L);
    }

    /** Brokers 0 to count - 1. Without racks if the number of racks is 0. */
    private static List<UsableBroker> brokers(int count, int racks) {
        return IntStream.range(0, count)
                .mapToObj(
                        id -> new UsableBroker(id, racks == 0 ? Optional.empty() : Optional.of("r" + id % racks), true))
                .toList();
    }

    /** Creates partitions of several topics, and places them on the given brokers. */
    private List<PlacedPartition> place(List<UsableBroker> brokers, int count, int factor, int averageBytes) {
        LoadDistribution distribution = new LoadDistribution(brokers);
        List<PlacedPartition> partitions = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            PlacedPartition empty = new PlacedPartition(
                    "t" + i / 10, i % 10, List.of(), averageBytes / 2 + random.nextInt(averageBytes));
            List<Integer> replicas = new ArrayList<>();
            while (replicas.size() < factor) {
                replicas.add(distribution.chooseBroker(empty, replicas).orElseThrow());
            }
            Collections.shuffle(replicas, random);
            partitions.add(empty.withReplicas(replicas));
            distribution.add(partitions.getLast());
        }
        return partitions;
    }

    private static int racks(List<UsableBroker> brokers, List<Integer> replicas) {
        Set<Optional<String>> racks = new HashSet<>();
        brokers.stream()
                .filter(broker -> replicas.contains(broker.brokerId()))
                .forEach(broker -> racks.add(broker.rack()));
        return racks.size();
    }

    /** The partitions after some moves. */
    private static final class Layout {
        final List<UsableBroker> brokers;
        final List<PlacedPartition> partitions;

        Layout(List<UsableBroker> brokers, List<PlacedPartition> before, List<ReplicaMove> moves) {
            this.brokers = brokers;
            Map<PlacedPartition, List<Integer>> moved = new HashMap<>();
            moves.forEach(move -> moved.put(move.partition(), move.replicas()));
            partitions = before.stream()
                    .map(partition -> partition.withReplicas(moved.getOrDefault(partition, partition.replicas())))
                    .toList();
        }

        int replicas(int broker) {
            return (int) partitions.stream()
                    .filter(partition -> partition.replicas().contains(broker))
                    .count();
        }

        int preferred(int broker) {
            return (int) partitions.stream()
                    .filter(partition -> partition.replicas().getFirst() == broker)
                    .count();
        }

        long bytes(int broker) {
            return partitions.stream()
                    .filter(partition -> partition.replicas().contains(broker))
                    .mapToLong(PlacedPartition::bytes)
                    .sum();
        }

        double imbalance() {
            double total = brokers.stream()
                    .mapToDouble(broker -> bytes(broker.brokerId()))
                    .sum();
            double replicas = brokers.stream()
                    .mapToDouble(broker -> replicas(broker.brokerId()))
                    .sum();
            return brokers.stream()
                    .mapToDouble(broker -> Math.pow(bytes(broker.brokerId()) / Math.max(1, total), 2)
                            + Math.pow(replicas(broker.brokerId()) / Math.max(1, replicas), 2))
                    .sum();
        }
    }
}
