package io.millrace.coordinator.group.record;

import io.millrace.coordinator.record.RecordFieldReader;
import io.millrace.coordinator.record.RecordFieldWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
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

    static void write(RecordFieldWriter out, Collection<AssignedPartition> partitions) {
        Map<Uuid, List<AssignedPartition>> topics = byTopic(partitions);
        out.arraySize(topics.size(), true);
        topics.forEach((topicId, partitionsOfTopic) -> {
            writeIndexes(out, topicId, partitionsOfTopic);
            out.unsignedVarint(0);
        });
    }

    static void write(RecordFieldWriter out, Map<AssignedPartition, Integer> epochs) {
        Map<Uuid, List<AssignedPartition>> topics = byTopic(epochs.keySet());
        out.arraySize(topics.size(), true);
        topics.forEach((topicId, partitionsOfTopic) -> {
            writeIndexes(out, topicId, partitionsOfTopic);
            RecordFieldWriter epochList = new RecordFieldWriter().arraySize(partitionsOfTopic.size(), true);
            partitionsOfTopic.forEach(partition -> epochList.int32(epochs.getOrDefault(partition, 0)));
            out.unsignedVarint(1).tagged(EPOCHS_TAG, epochList);
        });
    }

    private static Map<Uuid, List<AssignedPartition>> byTopic(Collection<AssignedPartition> partitions) {
        Map<Uuid, List<AssignedPartition>> topics = new TreeMap<>();
        partitions.stream()
                .sorted()
                .forEach(partition -> topics.computeIfAbsent(partition.topicId(), topicId -> new ArrayList<>())
                        .add(partition));
        return topics;
    }

    private static void writeIndexes(RecordFieldWriter out, Uuid topicId, List<AssignedPartition> partitions) {
        out.uuid(topicId).arraySize(partitions.size(), true);
        partitions.forEach(partition -> out.int32(partition.index()));
    }

    static Set<AssignedPartition> read(RecordFieldReader in) {
        Set<AssignedPartition> partitions = new HashSet<>();
        for (int topics = in.arraySize(true); topics > 0; topics--) {
            Uuid topicId = in.uuid();
            readInts(in).forEach(index -> partitions.add(new AssignedPartition(topicId, index)));
            in.skipTaggedFields();
        }
        return partitions;
    }

    /** @param defaultEpoch epoch of partitions in records from before KIP-1251, which have no epochs */
    static Map<AssignedPartition, Integer> readEpochs(RecordFieldReader in, int defaultEpoch) {
        Map<AssignedPartition, Integer> epochs = new HashMap<>();
        for (int topics = in.arraySize(true); topics > 0; topics--) {
            Uuid topicId = in.uuid();
            List<Integer> indexes = readInts(in);
            List<Integer> epochList = new ArrayList<>();
            in.taggedField(EPOCHS_TAG, () -> epochList.addAll(readInts(in)));
            for (int i = 0; i < indexes.size(); i++) {
                epochs.put(
                        new AssignedPartition(topicId, indexes.get(i)),
                        i < epochList.size() ? epochList.get(i) : defaultEpoch);
            }
        }
        return epochs;
    }

    private static List<Integer> readInts(RecordFieldReader in) {
        List<Integer> values = new ArrayList<>();
        for (int left = Math.max(0, in.nullableArraySize(true)); left > 0; left--) {
            values.add(in.int32());
        }
        return values;
    }
}
