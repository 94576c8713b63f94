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

class BrokerDrainTest {
    private final long seed = TestSeed.next();
    private final Random random = new Random(seed);

    @Test
    void drainsABrokerEvenlyToTheOthers() {
        List<UsableBroker> brokers = brokers(6, 3);
        List<PlacedPartition> partitions = place(brokers, 600, 3, 1000);

        BrokerDrain drain = BrokerDrain.of(2, brokers, partitions);

        Layout after = new Layout(partitions, drain.moves());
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
            partitions.add(withReplicas(empty, replicas));
            distribution.add(partitions.getLast());
        }
        return partitions;
    }

    private static PlacedPartition withReplicas(PlacedPartition partition, List<Integer> replicas) {
        return new PlacedPartition(partition.topic(), partition.partition(), replicas, partition.bytes());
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
        final List<PlacedPartition> partitions;

        Layout(List<PlacedPartition> before, List<ReplicaMove> moves) {
            Map<PlacedPartition, List<Integer>> moved = new HashMap<>();
            moves.forEach(move -> moved.put(move.partition(), move.replicas()));
            partitions = before.stream()
                    .map(partition -> withReplicas(partition, moved.getOrDefault(partition, partition.replicas())))
                    .toList();
        }

        int replicas(int broker) {
            return (int) partitions.stream()
                    .filter(partition -> partition.replicas().contains(broker))
                    .count();
        }
    }
}
