package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.group.record.ConsumerGroupRecord;
import io.millrace.coordinator.group.record.ConsumerGroupRecord.ResolvedRegex;
import io.millrace.coordinator.group.record.MemberMetadataValue;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Updates the subscriptions of members and resolves their regular expressions to topics. */
public final class Subscriptions {
    private Subscriptions() {}

    /**
     * Stores the metadata of a member. A regular expression that is new to the group matches no topics until
     * {@link #resolveNewRegex}.
     *
     * @return whether the group needs a new assignment
     */
    public static boolean updateMember(ConsumerGroupUpdate update, String memberId, MemberMetadataValue metadata) {
        ConsumerMember member = update.group().members().get(memberId);
        MemberMetadataValue before = member == null ? MemberMetadataValue.EMPTY : member.metadata();
        if (member == null || !metadata.equals(before)) {
            update.append(new ConsumerGroupRecord.MemberMetadata(update.groupId(), memberId, metadata));
        }
        boolean isRegexChanged = !regex(metadata).equals(regex(before));
        if (isRegexChanged) {
            removeUnusedRegex(update, regex(before));
        }
        return !metadata.topics().equals(before.topics())
                || (isRegexChanged && isResolved(update, regex(metadata)))
                || !Objects.equals(metadata.assignor(), before.assignor())
                || !Objects.equals(metadata.rackId(), before.rackId());
    }

    /**
     * The regular expression of a member; empty if it has none, which clients express by null or by an empty string.
     */
    static String regex(MemberMetadataValue metadata) {
        return Objects.requireNonNullElse(metadata.regex(), "");
    }

    private static boolean isResolved(ConsumerGroupUpdate update, String regex) {
        return regex.isEmpty() || update.group().resolvedRegexes().containsKey(regex);
    }

    /**
     * Resolves the regular expression of a member if it is new to the group. As in Kafka, this happens after the
     * response to the member, which gets the matching topics with a later heartbeat and epoch.
     *
     * @return whether the group needs a new assignment
     */
    static boolean resolveNewRegex(ConsumerGroupUpdate update, String memberId, MemberMetadataValue before) {
        String regex = regex(update.member(memberId).metadata());
        if (isResolved(update, regex)) {
            return false;
        }
        List<String> topics = matchingTopics(update, regex, List.of());
        append(update, regex, topics);
        return !topics.isEmpty() || !regex(before).isEmpty();
    }

    /**
     * Keeps which topics a member may see that sends its regular expression. If they were unknown since this broker leads the shard,
     * topics that were created in the meantime are added soon.
     */
    static void setVisibleTopics(ConsumerGroupUpdate update, @Nullable String regex, Predicate<String> visibleTopics) {
        if (regex != null
                && !regex.isEmpty()
                && update.context().regexes().subscribers().add(update.groupId(), regex, visibleTopics)
                && update.context().image().access().enforced()
                && isResolved(update, regex)) {
            update.scheduleIn(0, new ScheduledCheck.TopicRefresh());
        }
    }

    private static Predicate<String> visibleTopics(ConsumerGroupUpdate update, String regex, List<String> resolved) {
        GroupContext context = update.context();
        return context.regexes()
                .subscribers()
                .visibleTopics(
                        update.groupId(),
                        regex,
                        resolved,
                        context.image().access().enforced());
    }

    /** The matching topics that the group may see, sorted. */
    private static List<String> matchingTopics(ConsumerGroupUpdate update, String regex, List<String> resolved) {
        GroupContext context = update.context();
        return context.regexes().matchingTopics(regex, context.image()).stream()
                .filter(visibleTopics(update, regex, resolved))
                .toList();
    }

    private static void append(ConsumerGroupUpdate update, String regex, List<String> topics) {
        ResolvedRegex resolved =
                new ResolvedRegex(topics, update.context().image().version(), update.wallMs());
        update.append(new ConsumerGroupRecord.RegularExpression(update.groupId(), regex, resolved));
    }

    /** Deletes a regular expression that no member uses any more. */
    static void removeUnusedRegex(ConsumerGroupUpdate update, String regex) {
        ConsumerGroupState group = update.group();
        if (group.resolvedRegexes().containsKey(regex)
                && group.members().values().stream()
                        .noneMatch(member -> regex(member.metadata()).equals(regex))) {
            update.append(new ConsumerGroupRecord.RegularExpression(update.groupId(), regex, null));
        }
    }

    /** Resolves all regular expressions against all topics of the cluster. */
    static void resolveAllRegexes(ConsumerGroupUpdate update) {
        update.group().resolvedRegexes().forEach((regex, resolved) -> {
            List<String> topics = matchingTopics(update, regex, resolved.topics());
            if (!topics.equals(resolved.topics())) {
                append(update, regex, topics);
            }
        });
    }

    /**
     * Updates all regular expressions after these topics were created or deleted. The cost does not depend on the other
     * topics.
     */
    static void resolveRegexes(ConsumerGroupUpdate update, Collection<String> changedTopics) {
        update.group().resolvedRegexes().forEach((regex, resolved) -> {
            Predicate<String> visible = visibleTopics(update, regex, resolved.topics());
            Set<String> topics = new TreeSet<>(resolved.topics());
            for (String topic : changedTopics) {
                if (update.topics().id(topic) == null) {
                    topics.remove(topic);
                } else if (update.context().regexes().matches(regex, topic) && visible.test(topic)) {
                    topics.add(topic);
                }
            }
            if (!topics.equals(new HashSet<>(resolved.topics()))) {
                append(update, regex, List.copyOf(topics));
            }
        });
    }
}
