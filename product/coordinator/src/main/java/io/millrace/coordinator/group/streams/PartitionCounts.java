package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.group.record.StreamsTopology;
import io.millrace.coordinator.group.record.StreamsTopology.InternalTopic;
import io.millrace.coordinator.group.record.StreamsTopology.Subtopology;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides how many partitions the internal topics of an application need, as Kafka does:
 *
 * <ul>
 *   <li>A repartition topic has as many as the largest topic that its writers read, unless the topology sets a number.
 *   <li>Copartitioned repartition topics follow the other topics of their group.
 *   <li>A changelog topic has as many as the largest topic that its subtopology reads.
 * </ul>
 */
final class PartitionCounts {
    private final StreamsTopology topology;
    private final ToIntFunction<String> existing;
    private final Map<String, List<Subtopology>> writers = new HashMap<>();
    private final Map<String, InternalTopic> repartitionTopics = new TreeMap<>();
    private final Map<String, Integer> decided = new HashMap<>();

    /** @param existing number of partitions of a topic of the cluster; 0 if it does not exist */
    PartitionCounts(StreamsTopology topology, ToIntFunction<String> existing) {
        this.topology = topology;
        this.existing = existing;
        for (Subtopology subtopology : topology.subtopologies()) {
            subtopology
                    .repartitionSinks()
                    .forEach(sink -> writers.computeIfAbsent(sink, _ -> new ArrayList<>())
                            .add(subtopology));
            subtopology.repartitionSources().forEach(topic -> repartitionTopics.put(topic.name(), topic));
        }
    }

    /** The number of partitions that the topic needs, or has if the application does not say. 0 if unknown. */
    int of(String topic) {
        Integer count = decided.get(topic);
        return count == null ? existing.applyAsInt(topic) : count;
    }

    /** The number of tasks of a subtopology: one for each partition of its largest topic. */
    int tasks(Subtopology subtopology) {
        return subtopology.inputs().mapToInt(this::of).max().orElse(0);
    }

    /**
     * Decides the counts of repartition topics, before copartitioning. Returns those for which that is impossible,
     * because no subtopology with a source topic writes them. That does not depend on the cluster.
     */
    Set<String> deriveRepartitionTopics() {
        Set<String> open = new TreeSet<>();
        repartitionTopics.values().forEach(topic -> {
            if (topic.partitions() > 0) {
                decided.put(topic.name(), topic.partitions());
            } else {
                open.add(topic.name());
            }
        });
        // The second attempt is for topics that are, by way of others, derived from themselves.
        while (!open.isEmpty() && (derive(open, true) || derive(open, false))) {
            open.removeAll(decided.keySet());
        }
        return open;
    }

    /** Decides the counts of all internal topics. Returns why that is impossible, or null. */
    @Nullable
    String decide() {
        Set<String> open = deriveRepartitionTopics();
        if (!open.isEmpty()) {
            return underivable(open);
        }
        for (Subtopology subtopology : topology.subtopologies()) {
            for (Set<String> group : subtopology.copartitioned()) {
                String problem = copartition(group);
                if (problem != null) {
                    return problem;
                }
            }
        }
        topology.subtopologies()
                .forEach(subtopology -> subtopology
                        .changelogs()
                        .forEach(changelog -> decided.put(changelog.name(), tasks(subtopology))));
        return null;
    }

    static String underivable(Set<String> topics) {
        return "Failed to compute number of partitions for all repartition topics, because a repartition source topic is"
                + " never used as a sink topic. Topics without a number: " + TopologyCheck.names(topics);
    }

    /** @param isComplete whether all topics that the writers read must have a known count; otherwise any of them */
    private boolean derive(Set<String> open, boolean isComplete) {
        boolean isAnyDerived = false;
        for (String topic : open) {
            List<Integer> sources = writers.getOrDefault(topic, List.of()).stream()
                    .flatMap(Subtopology::inputs)
                    .map(this::derivedCount)
                    .toList();
            int count = sources.stream().mapToInt(Integer::intValue).max().orElse(0);
            if (count > 0 && (!isComplete || !sources.contains(0))) {
                decided.put(topic, count);
                isAnyDerived = true;
                if (!isComplete) {
                    return true;
                }
            }
        }
        return isAnyDerived;
    }

    /** An existing repartition topic does not count, as it may have the wrong number of partitions. */
    private int derivedCount(String topic) {
        return repartitionTopics.containsKey(topic) ? decided.getOrDefault(topic, 0) : existing.applyAsInt(topic);
    }

    /** Gives all topics of a group the same count. Returns why that is impossible, in Kafka's words, or null. */
    private @Nullable String copartition(Set<String> group) {
        Set<String> flexible = group.stream()
                .filter(name -> {
                    InternalTopic topic = repartitionTopics.get(name);
                    return topic != null && topic.partitions() == 0;
                })
                .collect(Collectors.toSet());
        SortedSet<String> fixed = new TreeSet<>(group);
        fixed.removeAll(flexible);
        List<String> sources = fixed.stream()
                .filter(name -> !repartitionTopics.containsKey(name))
                .toList();
        Collection<String> leading = sources.isEmpty() ? (fixed.isEmpty() ? flexible : fixed) : sources;
        int count = leading.stream().mapToInt(this::of).max().orElse(0);
        if (!fixed.isEmpty() && leading.stream().anyMatch(name -> of(name) != count)) {
            return "Following topics do not have the same number of partitions: [{"
                    + TopologyCheck.names(sources.isEmpty() ? group : sources, name -> name + '=' + of(name))
                    + "}]. Topics that are joined need the same number: add partitions, or repartition one side.";
        }
        for (String name : fixed) {
            if (of(name) != count) {
                return "Number of partitions [" + of(name) + "] of repartition topic [" + name
                        + "] doesn't match number of partitions [" + count
                        + "] of the source topic. Change the number that the topology sets for it.";
            }
        }
        flexible.forEach(name -> decided.put(name, count));
        return null;
    }
}
