package io.millrace.standby.machine;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;

/** Moves the groups of this cluster back before its logs are truncated. They would otherwise skip the records that get those offsets. */
final class GroupRewind {
    private GroupRewind() {}

    /**
     * Only the offsets of a group without members can be set. The members of a consumer group are removed, and join again.
     *
     * @param limits the new ends of the partitions
     * @param then gets the reason why the logs must not be truncated yet, if there is one
     */
    static Step run(
            List<GroupProgress> groups, Map<TopicPartition, Long> limits, Function<Optional<String>, Step> then) {
        List<GroupEdit> edits = groups.stream()
                .flatMap(group -> GroupEdit.between(group, group.within(limits), Set.of()).stream())
                .toList();
        return GroupFollowing.edit(
                edits,
                refused -> refused.isEmpty()
                        ? then.apply(Optional.empty())
                        : new Step.RemoveMembers(
                                refused, () -> new Step.EditGroups(edits, again -> then.apply(reason(again)))));
    }

    private static Optional<String> reason(List<String> groups) {
        return groups.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "These groups have read beyond the records that this cluster keeps, and would skip new ones: "
                                + String.join(", ", groups) + ". Stop their members in this cluster.");
    }
}
