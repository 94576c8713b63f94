package io.millrace.coordinator.group.record;

import java.util.Comparator;

/** A task of a Kafka Streams application: one partition of the source topics of a subtopology. */
public record StreamsTask(String subtopology, int partition) implements Comparable<StreamsTask> {
    private static final Comparator<StreamsTask> ORDER =
            Comparator.comparing(StreamsTask::subtopology).thenComparingInt(StreamsTask::partition);

    @Override
    public int compareTo(StreamsTask other) {
        return ORDER.compare(this, other);
    }
}
