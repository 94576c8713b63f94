package io.millrace.standby.machine;

import io.millrace.metadata.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;

/** Moves back the groups of this cluster that are ahead of its truncated logs. They would otherwise skip the records that get those offsets. */
final class GroupRewind {
    private GroupRewind() {}

    /**
     * Only the offsets of a group without members can be set. The members of a consumer group are removed, and join again. Other groups end the round.
     *
     * @param ends the new ends of the topics' partitions. They limit the saved cut, which can have open transactions
     * @param limits the highest offsets of the other groups
     */
    static Step run(
            List<TopicImage> topics,
            Map<TopicPartition, Long> ends,
            Map<TopicPartition, Long> limits,
            Supplier<Step> then) {
        return GroupFollowing.readOwn(topics, groups -> {
            List<GroupEdit> edits = groups.stream()
                    .flatMap(group -> GroupEdit.between(
                            group, group.within(group.name().equals(SavedCut.GROUP) ? ends : limits), Set.of())
                            .stream())
                    .toList();
            Supplier<Step> again =
                    () -> new Step.EditGroups(edits, refused -> refused.isEmpty() ? then.get() : blockedBy(refused));
            return GroupFollowing.edit(
                    edits, refused -> refused.isEmpty() ? then.get() : new Step.RemoveMembers(refused, again));
        });
    }

    private static Step blockedBy(List<String> groups) {
        return Step.End.blocked(
                "These groups have read beyond the records that this cluster keeps, and would skip new ones: "
                        + String.join(", ", groups) + ". Stop their members in this cluster.");
    }
}
