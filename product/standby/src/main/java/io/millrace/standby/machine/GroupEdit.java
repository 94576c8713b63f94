package io.millrace.standby.machine;

import com.google.common.collect.Maps;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Changes a group of this cluster. A group that is left without offsets is deleted.
 *
 * @param deleted the partitions whose offsets are deleted first. A share group loses those of their whole topics
 */
public record GroupEdit(Set<TopicPartition> deleted, GroupProgress set) {
    /** Whether this edit changes only offsets that a group has, and moves none of them back. */
    boolean onlyAdvances(GroupProgress present) {
        return deleted.isEmpty()
                && set.positions().entrySet().stream()
                        .allMatch(
                                each -> Optional.ofNullable(present.positions().get(each.getKey()))
                                        .filter(position -> position.offset()
                                                <= each.getValue().offset())
                                        .isPresent());
    }

    /** Returns an edit that moves the offsets to 0 instead of deleting them. A group skips no record from there. */
    GroupEdit resettingDeleted() {
        var start = new GroupProgress.Position(0, "", List.of());
        return new GroupEdit(Set.of(), new GroupProgress(set.name(), set.isShare(), Maps.toMap(deleted, _ -> start)));
    }

    /** Returns the edit that gives a group the wanted positions in some partitions, unless it has them. */
    static Optional<GroupEdit> between(GroupProgress present, GroupProgress wanted, Set<TopicPartition> partitions) {
        Set<TopicPartition> deleted = present.positions().keySet().stream()
                .filter(partition ->
                        partitions.contains(partition) && !wanted.positions().containsKey(partition))
                .collect(Collectors.toSet());
        Map<TopicPartition, GroupProgress.Position> set = new HashMap<>(wanted.positions());
        if (deleted.isEmpty()) {
            present.positions()
                    .forEach((partition, position) -> set.remove(partition, position.before(Long.MAX_VALUE)));
        }
        return deleted.isEmpty() && set.isEmpty()
                ? Optional.empty()
                : Optional.of(new GroupEdit(deleted, new GroupProgress(wanted.name(), wanted.isShare(), set)));
    }
}
