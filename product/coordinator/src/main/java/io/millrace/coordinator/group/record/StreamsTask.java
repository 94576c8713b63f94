package io.millrace.coordinator.group.record;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** A task of a Kafka Streams application: one partition of the source topics of a subtopology. */
public record StreamsTask(String subtopology, int partition) implements Comparable<StreamsTask> {
    private static final Comparator<StreamsTask> ORDER =
            Comparator.comparing(StreamsTask::subtopology).thenComparingInt(StreamsTask::partition);

    @Override
    public int compareTo(StreamsTask other) {
        return ORDER.compare(this, other);
    }

    /** The partitions of tasks by subtopology, both sorted. */
    public static Map<String, List<Integer>> bySubtopology(Set<StreamsTask> tasks) {
        Map<String, List<Integer>> subtopologies = new TreeMap<>();
        for (StreamsTask task : new TreeSet<>(tasks)) {
            subtopologies
                    .computeIfAbsent(task.subtopology(), _ -> new ArrayList<>())
                    .add(task.partition());
        }
        return subtopologies;
    }
}
