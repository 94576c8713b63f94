package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.group.record.AssignedPartition;
import io.millrace.coordinator.group.record.ConsumerGroupRecord;
import io.millrace.coordinator.group.record.ConsumerGroupRecord.ResolvedRegex;
import io.millrace.coordinator.group.record.CurrentAssignmentValue;
import io.millrace.coordinator.group.record.MemberMetadataValue;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * The state of a consumer group (KIP-848). Immutable. Only records change it, except for the members' deadlines, which
 * are not persistent.
 *
 * @param members by member ID
 * @param targetAssignments by member ID; a member that is missing here has no partitions
 * @param resolvedRegexes the topics that match the members' regular expressions, by expression
 */
public record ConsumerGroupState(
        String groupId,
        GroupEpochs epochs,
        PMap<String, ConsumerMember> members,
        MemberIndex index,
        PMap<String, Set<AssignedPartition>> targetAssignments,
        PMap<String, ResolvedRegex> resolvedRegexes) {
    /** A group without records. */
    public static ConsumerGroupState create(String groupId) {
        return new ConsumerGroupState(
                groupId,
                GroupEpochs.NONE,
                HashTreePMap.empty(),
                MemberIndex.EMPTY,
                HashTreePMap.empty(),
                HashTreePMap.empty());
    }

    public boolean isEmpty() {
        return members.isEmpty();
    }

    /** Whether the group has members, and all of them use the classic protocol. */
    public boolean hasOnlyClassicMembers() {
        return !isEmpty() && index.classicMembers() == members.size();
    }

    /** Kafka's name of the group state. */
    public String stateName() {
        if (isEmpty()) {
            return "Empty";
        }
        if (!epochs.isAssigned()) {
            return "Assigning";
        }
        return isReconciled() ? "Stable" : "Reconciling";
    }

    /** Whether each member owns exactly its target assignment. */
    boolean isReconciled() {
        return members.values().stream().allMatch(member -> member.isReconciled(epochs.assignmentEpoch()));
    }

    /**
     * The topics that any member subscribes to, by name or by regular expression. Those subscribed by name need not
     * exist.
     */
    public Set<String> subscribedTopics() {
        Set<String> topics = new HashSet<>(index.subscriberCounts().keySet());
        resolvedRegexes.values().forEach(resolved -> topics.addAll(resolved.topics()));
        return topics;
    }

    Set<String> subscribedTopics(ConsumerMember member) {
        Set<String> topics = new HashSet<>(member.metadata().topics());
        String regex = member.metadata().regex();
        ResolvedRegex resolved = regex == null ? null : resolvedRegexes.get(regex);
        if (resolved != null) {
            topics.addAll(resolved.topics());
        }
        return topics;
    }

    Set<AssignedPartition> targetAssignment(String memberId) {
        return targetAssignments.getOrDefault(memberId, Set.of());
    }

    /** The tombstones that delete the group from the log. It must not have members. */
    public List<ConsumerGroupRecord> tombstones() {
        List<ConsumerGroupRecord> tombstones = new ArrayList<>();
        resolvedRegexes
                .keySet()
                .forEach(regex -> tombstones.add(new ConsumerGroupRecord.RegularExpression(groupId, regex, null)));
        tombstones.add(new ConsumerGroupRecord.AssignmentEpoch(groupId, null));
        tombstones.add(new ConsumerGroupRecord.GroupEpoch(groupId, null));
        return tombstones;
    }

    /** Returns the group after one of its records. A tombstone for something that does not exist changes nothing. */
    public ConsumerGroupState replay(ConsumerGroupRecord record) {
        return switch (record) {
            case ConsumerGroupRecord.GroupEpoch epoch ->
                withEpochs(epoch.value() == null ? GroupEpochs.NONE : epochs.with(epoch.value()));
            case ConsumerGroupRecord.AssignmentEpoch epoch ->
                epoch.value() == null ? this : withEpochs(epochs.with(epoch.value()));
            case ConsumerGroupRecord.MemberMetadata member -> replayMetadata(member.memberId(), member.value());
            case ConsumerGroupRecord.CurrentAssignment current ->
                replayCurrentAssignment(current.memberId(), current.value());
            case ConsumerGroupRecord.TargetAssignment target ->
                replayTargetAssignment(target.memberId(), target.value());
            case ConsumerGroupRecord.RegularExpression regex -> replayRegex(regex.regex(), regex.value());
        };
    }

    private ConsumerGroupState withEpochs(GroupEpochs newEpochs) {
        return new ConsumerGroupState(groupId, newEpochs, members, index, targetAssignments, resolvedRegexes);
    }

    private ConsumerGroupState replayMetadata(String memberId, @Nullable MemberMetadataValue metadata) {
        ConsumerMember before = members.get(memberId);
        MemberIndex others = before == null ? index : index.without(before);
        if (metadata == null) {
            return new ConsumerGroupState(
                    groupId, epochs, members.minus(memberId), others, targetAssignments, resolvedRegexes);
        }
        ConsumerMember after = Objects.requireNonNullElseGet(before, () -> ConsumerMember.create(memberId))
                .withMetadata(metadata);
        return new ConsumerGroupState(
                groupId, epochs, members.plus(memberId, after), others.with(after), targetAssignments, resolvedRegexes);
    }

    /**
     * Creates the member if it does not exist: after compaction, its assignment may precede its metadata in the log.
     */
    private ConsumerGroupState replayCurrentAssignment(String memberId, @Nullable CurrentAssignmentValue assignment) {
        ConsumerMember known = members.get(memberId);
        if (known == null && assignment == null) {
            return this;
        }
        ConsumerMember before = Objects.requireNonNullElseGet(known, () -> ConsumerMember.create(memberId));
        ConsumerMember after = before.withAssignment(assignment == null ? CurrentAssignmentValue.NONE : assignment);
        return new ConsumerGroupState(
                groupId,
                epochs,
                members.plus(memberId, after),
                index.withAssignment(memberId, before.assignment(), after.assignment()),
                targetAssignments,
                resolvedRegexes);
    }

    private ConsumerGroupState replayTargetAssignment(String memberId, @Nullable Set<AssignedPartition> target) {
        return new ConsumerGroupState(
                groupId,
                epochs,
                members,
                index,
                target == null
                        ? targetAssignments.minus(memberId)
                        : targetAssignments.plus(memberId, Set.copyOf(target)),
                resolvedRegexes);
    }

    private ConsumerGroupState replayRegex(String regex, @Nullable ResolvedRegex resolved) {
        return new ConsumerGroupState(
                groupId,
                epochs,
                members,
                index,
                targetAssignments,
                resolved == null ? resolvedRegexes.minus(regex) : resolvedRegexes.plus(regex, resolved));
    }

    /** Replaces a member that differs only in its deadlines. */
    ConsumerGroupState withDeadlines(ConsumerMember member) {
        return new ConsumerGroupState(
                groupId, epochs, members.plus(member.memberId(), member), index, targetAssignments, resolvedRegexes);
    }
}
