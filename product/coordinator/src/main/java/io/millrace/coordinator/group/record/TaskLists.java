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
import java.util.TreeSet;

/**
 * The format of task lists in records of streams groups, grouped by subtopology.
 *
 * <pre>
 *   array   subtopologies       compact
 *     string  subtopology ID    compact
 *     array   partitions        compact, int32
 *     tagged 0, array epochs    compact, int32: member epoch at which each was assigned; only for active tasks
 * </pre>
 */
final class TaskLists {
    private static final int EPOCHS_TAG = 0;

    private TaskLists() {}

    static void write(RecordFieldWriter out, StreamsTasks tasks) {
        write(out, tasks.active());
        write(out, tasks.standby());
        write(out, tasks.warmup());
    }

    /** @param epochs member epochs of the active tasks */
    static void write(RecordFieldWriter out, StreamsTasks tasks, Map<StreamsTask, Integer> epochs) {
        Map<String, List<StreamsTask>> active = bySubtopology(tasks.active());
        out.arraySize(active.size(), true);
        active.forEach((subtopology, tasksOfSubtopology) -> {
            writePartitions(out, subtopology, tasksOfSubtopology);
            RecordFieldWriter epochList = new RecordFieldWriter().arraySize(tasksOfSubtopology.size(), true);
            tasksOfSubtopology.forEach(task -> epochList.int32(epochs.getOrDefault(task, 0)));
            out.unsignedVarint(1).tagged(EPOCHS_TAG, epochList);
        });
        write(out, tasks.standby());
        write(out, tasks.warmup());
    }

    private static void write(RecordFieldWriter out, Collection<StreamsTask> tasks) {
        Map<String, List<StreamsTask>> subtopologies = bySubtopology(tasks);
        out.arraySize(subtopologies.size(), true);
        subtopologies.forEach((subtopology, tasksOfSubtopology) -> {
            writePartitions(out, subtopology, tasksOfSubtopology);
            out.unsignedVarint(0);
        });
    }

    private static Map<String, List<StreamsTask>> bySubtopology(Collection<StreamsTask> tasks) {
        Map<String, List<StreamsTask>> subtopologies = new TreeMap<>();
        new TreeSet<>(tasks)
                .forEach(task -> subtopologies
                        .computeIfAbsent(task.subtopology(), _ -> new ArrayList<>())
                        .add(task));
        return subtopologies;
    }

    private static void writePartitions(RecordFieldWriter out, String subtopology, List<StreamsTask> tasks) {
        out.string(subtopology, true).arraySize(tasks.size(), true);
        tasks.forEach(task -> out.int32(task.partition()));
    }

    static StreamsTasks read(RecordFieldReader in) {
        return readEpochs(in, new HashMap<>(), 0);
    }

    /**
     * @param epochs receives the member epochs of the active tasks
     * @param defaultEpoch epoch of active tasks in records without epochs
     */
    static StreamsTasks readEpochs(RecordFieldReader in, Map<StreamsTask, Integer> epochs, int defaultEpoch) {
        Map<StreamsTask, Integer> active = readList(in, defaultEpoch);
        epochs.putAll(active);
        Set<StreamsTask> standby = new HashSet<>(readList(in, defaultEpoch).keySet());
        Set<StreamsTask> warmup = new HashSet<>(readList(in, defaultEpoch).keySet());
        return new StreamsTasks(active.keySet(), standby, warmup);
    }

    private static Map<StreamsTask, Integer> readList(RecordFieldReader in, int defaultEpoch) {
        Map<StreamsTask, Integer> tasks = new HashMap<>();
        for (int subtopologies = in.arraySize(true); subtopologies > 0; subtopologies--) {
            String subtopology = in.string(true);
            List<Integer> partitions = readInts(in);
            List<Integer> epochs = new ArrayList<>();
            in.taggedField(EPOCHS_TAG, () -> epochs.addAll(readInts(in)));
            for (int i = 0; i < partitions.size(); i++) {
                tasks.put(
                        new StreamsTask(subtopology, partitions.get(i)),
                        i < epochs.size() ? epochs.get(i) : defaultEpoch);
            }
        }
        return tasks;
    }

    private static List<Integer> readInts(RecordFieldReader in) {
        List<Integer> values = new ArrayList<>();
        for (int left = Math.max(0, in.nullableArraySize(true)); left > 0; left--) {
            values.add(in.int32());
        }
        return values;
    }
}
