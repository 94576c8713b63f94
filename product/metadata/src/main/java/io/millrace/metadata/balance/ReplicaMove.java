package io.millrace.metadata.balance;

import io.millrace.metadata.move.MovePlan;
import java.util.List;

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

    /** Number of replicas to copy. 0 if replicas are only removed or reordered. */
    public int copies() {
        return (int) replicas.stream()
                .filter(id -> !partition.replicas().contains(id))
                .count();
    }

    public MovePlan.Step toStep() {
        return new MovePlan.Step(partition.topic(), partition.partition(), partition.replicas(), replicas, bytes());
    }

    /** Number of bytes to copy. */
    public long bytes() {
        return copies() * partition.bytes();
    }
}
