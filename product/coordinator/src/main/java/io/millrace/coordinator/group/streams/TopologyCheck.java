package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.group.record.StreamsTask;
import io.millrace.coordinator.group.record.StreamsTopology;
import io.millrace.coordinator.group.record.StreamsTopology.InternalTopic;
import io.millrace.coordinator.group.record.StreamsTopology.Subtopology;
import io.millrace.system.Amounts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;
import org.jspecify.annotations.Nullable;

/**
 * Compares the topics of an application with those of the cluster.
 *
 * @param tasks number of tasks of each subtopology, by ID; empty if source topics are missing or wrongly partitioned
 * @param partitions number of partitions that each internal topic needs, by name; empty in the same cases
 * @param missing internal topics that have to be created, with their number of partitions
 * @param problem why the application cannot run yet; null if it can
 */
public record TopologyCheck(
        Map<String, Integer> tasks,
        Map<String, Integer> partitions,
        List<InternalTopic> missing,
        @Nullable Problem problem) {
    /** Limit for the time that an assignment takes. */
    static final int MAX_TASKS = 50_000;

    private static final int MAX_NAMES = 10;

    /** A status that members learn about. */
    public record Problem(Status status, String detail) {}

    /** @param existing number of partitions of a topic of the cluster; 0 if it does not exist */
    static TopologyCheck of(StreamsTopology topology, ToIntFunction<String> existing) {
        List<String> missingSources = topology.subtopologies().stream()
                .flatMap(subtopology -> subtopology.sourceTopics().stream())
                .filter(name -> existing.applyAsInt(name) == 0)
                .distinct()
                .sorted()
                .toList();
        if (!missingSources.isEmpty()) {
            return failed(Status.MISSING_SOURCE_TOPICS, "Source topics " + names(missingSources) + " are missing.");
        }
        PartitionCounts counts = new PartitionCounts(topology, existing);
        String obstacle = counts.decide();
        return obstacle == null
                ? compare(topology, counts, existing)
                : failed(Status.INCORRECTLY_PARTITIONED_TOPICS, obstacle);
    }

    boolean contains(StreamsTask task) {
        return task.partition() >= 0 && task.partition() < tasks.getOrDefault(task.subtopology(), 0);
    }

    private static TopologyCheck compare(
            StreamsTopology topology, PartitionCounts counts, ToIntFunction<String> existing) {
        Map<String, Integer> tasks = new TreeMap<>();
        Map<String, InternalTopic> internal = new TreeMap<>();
        for (Subtopology subtopology : topology.subtopologies()) {
            tasks.put(subtopology.id(), counts.tasks(subtopology));
            subtopology.repartitionSources().forEach(topic -> internal.put(topic.name(), topic));
            subtopology.changelogs().forEach(topic -> internal.put(topic.name(), topic));
        }
        long allTasks = tasks.values().stream().mapToLong(Integer::longValue).sum();
        if (allTasks > MAX_TASKS) {
            return failed(
                    Status.INCORRECTLY_PARTITIONED_TOPICS,
                    "The topology has " + allTasks + " tasks, but the maximum is " + MAX_TASKS
                            + ". Use topics with fewer partitions.");
        }
        Map<String, Integer> partitions = new TreeMap<>();
        List<InternalTopic> missing = new ArrayList<>();
        List<String> wrong = new ArrayList<>();
        internal.forEach((name, topic) -> {
            int required = counts.of(name);
            int present = existing.applyAsInt(name);
            partitions.put(name, required);
            if (present == 0) {
                missing.add(new InternalTopic(name, required, topic.replicationFactor(), topic.configs()));
            } else if (present != required) {
                wrong.add("Existing topic " + name + " has different number of partitions: expected " + required
                        + ", found " + present);
            }
        });
        if (!wrong.isEmpty()) {
            return failed(
                    Status.INCORRECTLY_PARTITIONED_TOPICS,
                    names(wrong)
                            + ". To reset the application, which discards its state, stop it, delete its internal topics with"
                            + " 'millrace topic delete TOPIC...', and run 'millrace group reset GROUP --from beginning'.");
        }
        Problem problem = missing.isEmpty()
                ? null
                : new Problem(
                        Status.MISSING_INTERNAL_TOPICS,
                        "Internal topics do not exist yet: "
                                + names(missing.stream()
                                        .map(InternalTopic::name)
                                        .toList()));
        return new TopologyCheck(tasks, partitions, missing, problem);
    }

    private static TopologyCheck failed(Status status, String detail) {
        return new TopologyCheck(Map.of(), Map.of(), List.of(), new Problem(status, detail));
    }

    /** Whether all topics are as the topology requires. */
    boolean isReady() {
        return problem == null;
    }

    /** Lists the first names only, since the text goes into each heartbeat. */
    static String names(Collection<String> names) {
        return names(names, name -> name);
    }

    /** @param text what the list shows for a name */
    static String names(Collection<String> names, UnaryOperator<String> text) {
        return Amounts.firstOf(new TreeSet<>(names).stream().map(text).toList(), MAX_NAMES);
    }
}
