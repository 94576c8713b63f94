package io.millrace.coordinator.group.record;

import java.util.Collections;
import java.util.HashSet;
import java.util.Set;

/**
 * Tasks of a member of a streams group.
 *
 * @param active tasks that the member processes
 * @param standby tasks whose state the member copies, so that it can take them over
 * @param warmup like standby tasks, but only until the member has caught up. Kafka 4.4 does not assign any yet
 */
public record StreamsTasks(Set<StreamsTask> active, Set<StreamsTask> standby, Set<StreamsTask> warmup) {
    public static final StreamsTasks NONE = new StreamsTasks(Set.of(), Set.of(), Set.of());

    public StreamsTasks {
        active = Set.copyOf(active);
        standby = Set.copyOf(standby);
        warmup = Set.copyOf(warmup);
    }

    public boolean isEmpty() {
        return active.isEmpty() && standby.isEmpty() && warmup.isEmpty();
    }

    /** Whether each task is here in the same role. */
    public boolean containsAll(StreamsTasks tasks) {
        return active.containsAll(tasks.active)
                && standby.containsAll(tasks.standby)
                && warmup.containsAll(tasks.warmup);
    }

    /** Whether no task is in the same role on both sides. */
    public boolean isDisjoint(StreamsTasks tasks) {
        return Collections.disjoint(active, tasks.active)
                && Collections.disjoint(standby, tasks.standby)
                && Collections.disjoint(warmup, tasks.warmup);
    }

    /** The tasks that these do not have in the same role. */
    public StreamsTasks without(StreamsTasks tasks) {
        return new StreamsTasks(
                minus(active, tasks.active), minus(standby, tasks.standby), minus(warmup, tasks.warmup));
    }

    private static Set<StreamsTask> minus(Set<StreamsTask> tasks, Set<StreamsTask> removed) {
        Set<StreamsTask> left = new HashSet<>(tasks);
        left.removeAll(removed);
        return left;
    }
}
