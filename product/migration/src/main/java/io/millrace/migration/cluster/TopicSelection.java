package io.millrace.migration.cluster;

import io.millrace.migration.MigrationException;
import io.millrace.protocol.ConnectTopics;
import io.millrace.system.Wildcards;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Chooses topics by patterns, in which * stands for any characters.
 *
 * @param included empty for all topics
 */
public record TopicSelection(List<String> included, List<String> excluded) {
    public boolean isWholeCluster() {
        return included.isEmpty();
    }

    /** @throws MigrationException if an included pattern matches none of the names */
    public Set<String> select(Set<String> names) {
        Set<String> selected = new TreeSet<>(included.isEmpty() ? names : Set.of());
        for (String pattern : included) {
            List<String> matching =
                    names.stream().filter(Wildcards.matcher(pattern)).toList();
            if (matching.isEmpty()) {
                throw new MigrationException(
                        MigrationException.Kind.NOT_FOUND,
                        "The source has no topic '" + pattern + "'. Correct that pattern of --topic.");
            }
            selected.addAll(matching);
        }
        excluded.forEach(pattern -> selected.removeIf(Wildcards.matcher(pattern)));
        selected.removeIf(ConnectTopics::isTransient);
        return selected;
    }

    /**
     * Returns the dead-letter topics of the queues that read the selected topics, unless they are excluded. A copy needs them, because
     * only its letter keeps retention from deleting a job that was given up.
     */
    Set<String> letterTopics(
            Set<String> selected, List<GroupPositions> groups, Map<ConfigResource, Map<String, String>> configs) {
        return groups.stream()
                .filter(group -> group.offsets().keySet().stream().anyMatch(each -> selected.contains(each.topic())))
                .flatMap(group -> group.letterTopic(configs).stream())
                .filter(new TopicSelection(List.of(), excluded)::includes)
                .collect(Collectors.toSet());
    }

    /** As {@link #select}, for one topic. */
    public boolean includes(String name) {
        return Wildcards.selector(included, excluded).test(name) && !ConnectTopics.isTransient(name);
    }

    /** Drops the included patterns that match none of the names, unless that would drop all. */
    public TopicSelection withoutUnmatched(Set<String> names) {
        List<String> matching = included.stream()
                .filter(pattern -> names.stream().anyMatch(Wildcards.matcher(pattern)))
                .toList();
        return matching.isEmpty() ? this : new TopicSelection(matching, excluded);
    }
}
