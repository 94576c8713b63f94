package io.millrace.coordinator.group.record;

import io.millrace.coordinator.record.RecordFieldReader;
import io.millrace.coordinator.record.RecordFieldWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/**
 * The format of partition lists in records of consumer groups, grouped by topic.
 *
 * <pre>
 *   array   topics              compact
 *     uuid    topic ID
 *     array   partitions        compact, int32
 *     tagged 0, array epochs    compact, int32: member epoch at which each was assigned; not in target assignments
 * </pre>
 */
final class PartitionLists {
    private static final int EPOCHS_TAG = 0;

    private PartitionLists() {}

    /** Writes the value of a target assignment. */
    static void writeTarget(Set<AssignedPartition> partitions, RecordFieldWriter out) {
        write(out, partitions);
        out.unsignedVarint(0);
    }

    static void write(RecordFieldWriter out, Set<AssignedPartition> partitions) {
        Map<Uuid, List<Integer>> topics = AssignedPartition.byTopic(partitions);
        out.arraySize(topics.size(), true);
        topics.forEach((id, indexes) -> out.uuid(id).list(indexes, out::int32).unsignedVarint(0));
    }

    static void write(RecordFieldWriter out, Map<AssignedPartition, Integer> epochs) {
        Map<Uuid, List<Integer>> topics = AssignedPartition.byTopic(epochs.keySet());
        out.arraySize(topics.size(), true);
        topics.forEach((id, indexes) -> {
            RecordFieldWriter epochList = new RecordFieldWriter();
            epochList.list(indexes, index -> epochList.int32(epochs.getOrDefault(new AssignedPartition(id, index), 0)));
            out.uuid(id).list(indexes, out::int32).unsignedVarint(1).tagged(EPOCHS_TAG, epochList);
        });
    }

    static Set<AssignedPartition> readTarget(RecordFieldReader in) {
        Set<AssignedPartition> partitions = read(in);
        in.skipTaggedFields();
        return partitions;
    }

    static Set<AssignedPartition> read(RecordFieldReader in) {
        Set<AssignedPartition> partitions = new HashSet<>();
        for (int topics = in.arraySize(true); topics > 0; topics--) {
            Uuid topicId = in.uuid();
            in.nullableList(in::int32).forEach(index -> partitions.add(new AssignedPartition(topicId, index)));
            in.skipTaggedFields();
        }
        return partitions;
    }

    /** @param defaultEpoch epoch of partitions in records from before KIP-1251, which have no epochs */
    static Map<AssignedPartition, Integer> readEpochs(RecordFieldReader in, int defaultEpoch) {
        Map<AssignedPartition, Integer> epochs = new HashMap<>();
        for (int topics = in.arraySize(true); topics > 0; topics--) {
            Uuid topicId = in.uuid();
            List<Integer> indexes = in.nullableList(in::int32);
            List<Integer> epochList = new ArrayList<>();
            in.taggedField(EPOCHS_TAG, () -> epochList.addAll(in.nullableList(in::int32)));
            for (int i = 0; i < indexes.size(); i++) {
                epochs.put(
                        new AssignedPartition(topicId, indexes.get(i)),
                        i < epochList.size() ? epochList.get(i) : defaultEpoch);
            }
        }
        return epochs;
    }
}
