package io.millrace.coordinator.group.record;

import io.millrace.coordinator.record.RecordFieldReader;
import io.millrace.coordinator.record.RecordFieldWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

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

    /** Writes the value of a target assignment. */
    static void writeTarget(StreamsTasks tasks, RecordFieldWriter out) {
        write(out, tasks.active());
        write(out, tasks.standby());
        write(out, tasks.warmup());
        out.unsignedVarint(0);
    }

    /** @param epochs member epochs of the active tasks */
    static void write(RecordFieldWriter out, StreamsTasks tasks, Map<StreamsTask, Integer> epochs) {
        Map<String, List<Integer>> active = StreamsTask.bySubtopology(tasks.active());
        out.arraySize(active.size(), true);
        active.forEach((id, indexes) -> {
            RecordFieldWriter epochList = new RecordFieldWriter();
            epochList.list(indexes, index -> epochList.int32(epochs.getOrDefault(new StreamsTask(id, index), 0)));
            out.string(id, true).list(indexes, out::int32).unsignedVarint(1).tagged(EPOCHS_TAG, epochList);
        });
        write(out, tasks.standby());
        write(out, tasks.warmup());
    }

    private static void write(RecordFieldWriter out, Set<StreamsTask> tasks) {
        Map<String, List<Integer>> subtopologies = StreamsTask.bySubtopology(tasks);
        out.arraySize(subtopologies.size(), true);
        subtopologies.forEach(
                (id, indexes) -> out.string(id, true).list(indexes, out::int32).unsignedVarint(0));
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
            List<Integer> partitions = in.nullableList(in::int32);
            List<Integer> epochs = new ArrayList<>();
            in.taggedField(EPOCHS_TAG, () -> epochs.addAll(in.nullableList(in::int32)));
            for (int i = 0; i < partitions.size(); i++) {
                tasks.put(
                        new StreamsTask(subtopology, partitions.get(i)),
                        i < epochs.size() ? epochs.get(i) : defaultEpoch);
            }
        }
        return tasks;
    }
}
