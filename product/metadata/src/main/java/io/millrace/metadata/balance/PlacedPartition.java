package io.millrace.metadata.balance;

import java.util.List;

/**
 * A partition with its replicas.
 *
 * @param replicas broker ids, the preferred leader first
 * @param bytes size of one replica, 0 if unknown
 */
public record PlacedPartition(String topic, int partition, List<Integer> replicas, long bytes) {
    public PlacedPartition {
        replicas = List.copyOf(replicas);
    }
}
