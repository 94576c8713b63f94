package io.millrace.console.groups;

import io.millrace.console.view.Basis;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.ConsoleView.Groups;
import io.millrace.console.view.JsonObject;
import io.millrace.insight.lag.GroupPosition;
import io.millrace.insight.lag.LagTotal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/** Sums up the lag of groups. */
public record GroupOffsets(ConsoleView view) {
    /** For each of these topics, the groups that read it with their lag. */
    public Map<String, List<JsonObject>> readers(Groups groups, Set<String> topics) {
        Map<String, Map<TopicPartition, GroupPosition>> positions = groups.positions();
        positions.values().forEach(offsets -> offsets.keySet().removeIf(id -> !topics.contains(id.topic())));
        Map<String, List<JsonObject>> readers = new HashMap<>();
        for (var group : new TreeMap<>(view.lags(positions)).entrySet()) {
            LagTotal.byTopic(group.getValue())
                    .forEach((topic, lags) -> readers.computeIfAbsent(topic, _ -> new ArrayList<>())
                            .add(withLag(new JsonObject().put("group", group.getKey()), LagTotal.of(lags))));
        }
        return readers;
    }

    /** For each topic that is read, the lag of the group that is furthest behind. */
    public Map<String, Long> largestLags(Groups groups) {
        Map<String, Long> largest = new HashMap<>();
        for (var ofGroup : view.lags(groups.positions()).values()) {
            LagTotal.byTopic(ofGroup)
                    .forEach((topic, lags) ->
                            largest.merge(topic, LagTotal.of(lags).records(), Math::max));
        }
        return largest;
    }

    static JsonObject withLag(JsonObject row, LagTotal total) {
        return row.put("lag", total.records())
                .put("behindMs", total.behindMs())
                .put("uncommitted", total.leftOut())
                .put("incomplete", total.unknown() > 0);
    }

    /** The offsets are no part of it, because they change until the consumers have been stopped. */
    static Basis basis(Groups found, String id) {
        return found.listed().stream()
                .filter(group -> group.id().equals(id))
                .findFirst()
                .map(group -> Basis.of("Group " + id, group.isShare()))
                .orElse(Basis.absent("Group " + id));
    }

    /** The partitions in which a group has an offset. */
    static Map<TopicPartition, Long> committed(Groups found, String id) {
        return found.positions().getOrDefault(id, Map.of()).entrySet().stream()
                .filter(position -> position.getValue().hasOffset())
                .collect(Collectors.toMap(
                        Map.Entry::getKey, position -> position.getValue().offset()));
    }
}
