package io.millrace.metadata.balance;

import java.util.List;
import java.util.stream.IntStream;

/**
 * A planned change of a partition's replicas.
 *
 * @param partition with its present replicas
 * @param replicas the new replicas, the preferred leader first
 */
public record ReplicaMove(PlacedPartition partition, List<Integer> replicas) {
    public ReplicaMove {
        replicas = List.copyOf(replicas);
    }

    /** The partitions whose replicas differ between two equally ordered lists. */
    static List<ReplicaMove> between(List<PlacedPartition> before, List<PlacedPartition> after) {
        return IntStream.range(0, before.size())
                .filter(i -> !after.get(i).replicas().equals(before.get(i).replicas()))
                .mapToObj(i -> new ReplicaMove(before.get(i), after.get(i).replicas()))
                .toList();
    }

    /** Number of replicas to copy. 0 if replicas are only removed or reordered. */
    public int copies() {
        return (int) replicas.stream()
                .filter(id -> !partition.replicas().contains(id))
                .count();
    }

    /** Number of bytes to copy. */
    public long bytes() {
        return copies() * partition.bytes();
    }
}
