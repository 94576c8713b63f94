package io.millrace.coordinator.group.assign;

import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/**
 * The partition count of a topic and the racks of its replicas.
 *
 * @param racks the racks of each partition's replicas, by partition index; empty if no broker has a rack
 */
public record TopicLayout(Uuid id, int partitions, List<Set<String>> racks) {
    public TopicLayout {
        racks = List.copyOf(racks);
    }

    /** The racks of one partition's replicas; empty if unknown. */
    Set<String> racks(int partition) {
        return partition < racks.size() ? racks.get(partition) : Set.of();
    }
}
