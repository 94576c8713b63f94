package io.millrace.coordinator.group.record;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/**
 * A partition of a consumer group's assignment, identified by topic ID and index. A deleted topic that is created again
 * under the same name has another ID, and therefore other partitions.
 */
public record AssignedPartition(Uuid topicId, int index) implements Comparable<AssignedPartition> {
    private static final Comparator<AssignedPartition> ORDER =
            Comparator.comparing(AssignedPartition::topicId).thenComparingInt(AssignedPartition::index);

    /**
     * Spreads neighbouring partitions. The JDK's immutable maps and sets use linear probing, so thousands of
     * consecutive hash codes would make each lookup slow.
     */
    @Override
    public int hashCode() {
        int mixed = (31 * topicId.hashCode() + index) * 0x9e3779b9;
        return mixed ^ (mixed >>> 16);
    }

    @Override
    public int compareTo(AssignedPartition other) {
        return ORDER.compare(this, other);
    }

    /** The indexes of partitions by topic ID, both sorted. */
    public static Map<Uuid, List<Integer>> byTopic(Collection<AssignedPartition> partitions) {
        Map<Uuid, List<Integer>> topics = new TreeMap<>();
        partitions.stream()
                .sorted()
                .forEach(partition -> topics.computeIfAbsent(partition.topicId(), _ -> new ArrayList<>())
                        .add(partition.index()));
        return topics;
    }
}
