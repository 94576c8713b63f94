package io.millrace.coordinator.group.state;

import io.millrace.coordinator.group.consumer.upgrade.ClassicSubscription;
import io.millrace.coordinator.group.record.GroupMetadataKey;
import io.millrace.coordinator.group.record.GroupMetadataValue;
import io.millrace.coordinator.group.record.GroupRecord;
import io.millrace.coordinator.group.record.OffsetCommitValue;
import io.millrace.coordinator.group.state.ClassicGroupState.CompletingRebalance;
import io.millrace.coordinator.group.state.ClassicGroupState.Empty;
import io.millrace.coordinator.group.state.ClassicGroupState.PreparingRebalance;
import io.millrace.coordinator.group.state.ClassicGroupState.Stable;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * A classic group, in which one of the members assigns the partitions. Immutable.
 *
 * <p>The log has what {@link #record()} returns. The rest, such as pending requests and sessions, is lost when another
 * broker becomes the leader of the shard.
 *
 * @param protocolType the type of the members, "consumer" for consumers; null for a group that only commits offsets
 * @param protocol the assignment protocol of this generation; null in an empty group
 * @param leader member ID of the leader, which assigns the partitions; null in an empty group, and in the log for a
 *     group that must rebalance after it is loaded
 * @param stateTimestampMs when the group entered its current state, ms since the epoch; -1 if unknown
 */
public record ClassicGroup(
        String groupId,
        @Nullable String protocolType,
        int generation,
        @Nullable String protocol,
        @Nullable String leader,
        long stateTimestampMs,
        ClassicGroupState state,
        ClassicGroupMembers members)
        implements Group {
    public static final String CONSUMER_PROTOCOL_TYPE = "consumer";

    /** An empty group that has never had members. */
    public static ClassicGroup create(String groupId, long nowMs) {
        return new ClassicGroup(groupId, null, 0, null, null, nowMs, new Empty(), ClassicGroupMembers.NONE);
    }

    /** Restores a group from its record. With members it is stable, because the record has their assignments. */
    static ClassicGroup fromRecord(String groupId, GroupMetadataValue value) {
        ClassicGroupMembers members = ClassicGroupMembers.NONE;
        for (GroupMetadataValue.MemberMetadata member : value.members()) {
            members = members.with(ClassicGroupMember.fromRecord(member, value.protocol()));
        }
        return new ClassicGroup(
                groupId,
                value.protocolType().isEmpty() ? null : value.protocolType(),
                value.generation(),
                value.protocol(),
                value.leader(),
                value.stateTimestampMs(),
                members.isEmpty() ? new Empty() : new Stable(PendingSync.NONE),
                members);
    }

    /** The persistent part of the group. */
    public GroupRecord record() {
        return new GroupRecord.GroupMetadata(
                new GroupMetadataKey(groupId),
                new GroupMetadataValue(
                        protocolTypeName(),
                        generation,
                        protocol,
                        leader,
                        stateTimestampMs,
                        members.all().stream()
                                .map(member -> member.toRecord(protocol))
                                .toList()));
    }

    @Override
    public boolean isEmpty() {
        return state instanceof Empty;
    }

    @Override
    public boolean isUnused() {
        return isEmpty() && members.pendingMembers().isEmpty();
    }

    @Override
    public List<GroupRecord> tombstones() {
        return List.of(new GroupRecord.GroupMetadata(new GroupMetadataKey(groupId), null));
    }

    @Override
    public String stateName() {
        return state.stateName();
    }

    @Override
    public String typeName() {
        return "classic";
    }

    @Override
    public String protocolTypeName() {
        return protocolType == null ? "" : protocolType;
    }

    public boolean usesConsumerProtocol() {
        return CONSUMER_PROTOCOL_TYPE.equals(protocolType);
    }

    @Override
    public Predicate<String> subscription() {
        return subscribedTopics()
                .<Predicate<String>>map(topics -> topics::contains)
                .orElse(topic -> usesConsumerProtocol());
    }

    /** The topics that the members subscribe to; empty if a subscription is not in the consumers' format. */
    private Optional<Set<String>> subscribedTopics() {
        if (protocolType == null) {
            return Optional.empty();
        }
        if (members.isEmpty()) {
            return Optional.of(Set.of());
        }
        if (!usesConsumerProtocol() || protocol == null) {
            return Optional.empty();
        }
        Set<String> topics = new HashSet<>();
        for (ClassicGroupMember member : members.all()) {
            Optional<Set<String>> subscribed = topicsOf(member);
            if (subscribed.isEmpty()) {
                return Optional.empty();
            }
            topics.addAll(subscribed.get());
        }
        return Optional.of(topics);
    }

    /**
     * The topics that a member subscribes to; empty if its subscription is not in the consumers' format. The rest of a
     * subscription, such as the owned partitions, changes at each restart.
     */
    public Optional<Set<String>> topicsOf(ClassicGroupMember member) {
        return usesConsumerProtocol()
                ? ClassicSubscription.read(member.metadata(protocol))
                        .map(subscription -> Set.copyOf(subscription.topics()))
                : Optional.empty();
    }

    /**
     * The retention starts when the last member leaves (KIP-211). For a group that only commits offsets, and for topics
     * that a stable consumer group does not subscribe to, it starts with each commit.
     */
    @Override
    public OptionalLong retentionStartMs(OffsetCommitValue offset) {
        boolean hasHadMembers = protocolType != null;
        if (hasHadMembers && isEmpty() && stateTimestampMs >= 0) {
            return OptionalLong.of(stateTimestampMs);
        }
        boolean isStableConsumerGroup = usesConsumerProtocol() && state instanceof Stable;
        return !hasHadMembers || isEmpty() || isStableConsumerGroup
                ? OptionalLong.of(offset.commitTimestampMs())
                : OptionalLong.empty();
    }

    public boolean isLeader(String memberId) {
        return memberId.equals(leader);
    }

    /** Whether a rebalance can start, because none is in its join phase. */
    public boolean canRebalance() {
        return !(state instanceof PreparingRebalance);
    }

    /**
     * Checks the identity of a member. Returns UNKNOWN_MEMBER_ID, or FENCED_INSTANCE_ID if another member has its
     * instance ID.
     */
    public Errors validateMember(String memberId, @Nullable String groupInstanceId) {
        if (groupInstanceId != null) {
            String staticMember = members.staticMembers().get(groupInstanceId);
            if (staticMember == null) {
                return Errors.UNKNOWN_MEMBER_ID;
            }
            if (!staticMember.equals(memberId)) {
                return Errors.FENCED_INSTANCE_ID;
            }
        }
        return members.has(memberId) ? Errors.NONE : Errors.UNKNOWN_MEMBER_ID;
    }

    /** Whether a member of this type with these assignment protocols can join the current members. */
    public boolean supportsProtocols(String type, List<ClassicGroupMember.Protocol> protocols) {
        if (isEmpty()) {
            return !type.isEmpty() && !protocols.isEmpty();
        }
        return type.equals(protocolType) && members.allSupportOneOf(protocols);
    }

    public ClassicGroup transitionTo(ClassicGroupState newState, long nowMs) {
        return new ClassicGroup(groupId, protocolType, generation, protocol, leader, nowMs, newState, members);
    }

    /** Replaces the details of the current state. Unlike {@link #transitionTo}, this keeps the state's timestamp. */
    public ClassicGroup withStateDetails(ClassicGroupState sameState) {
        return transitionTo(sameState, stateTimestampMs);
    }

    public ClassicGroup withMembers(ClassicGroupMembers newMembers) {
        return new ClassicGroup(
                groupId, protocolType, generation, protocol, leader, stateTimestampMs, state, newMembers);
    }

    /** Replaces the member with the same ID. */
    public ClassicGroup withMember(ClassicGroupMember member) {
        return withMembers(members.with(member));
    }

    public ClassicGroup withLeader(@Nullable String memberId) {
        return new ClassicGroup(
                groupId, protocolType, generation, protocol, memberId, stateTimestampMs, state, members);
    }

    /** Adds a new member. The first member becomes the leader and determines the protocol type. */
    public ClassicGroup add(ClassicGroupMember member, String type) {
        return new ClassicGroup(
                groupId,
                members.isEmpty() ? type : protocolType,
                generation,
                protocol,
                leader == null ? member.memberId() : leader,
                stateTimestampMs,
                state,
                members.with(member));
    }

    /** Removes a member. If it was the leader, any other member becomes the leader. */
    public ClassicGroup remove(ClassicGroupMember member) {
        ClassicGroupMembers others = members.without(member);
        ClassicGroup group = withMembers(others);
        if (!isLeader(member.memberId())) {
            return group;
        }
        return group.withLeader(others.all().stream()
                .map(ClassicGroupMember::memberId)
                .findFirst()
                .orElse(null));
    }

    /** Makes a member the leader that takes part in the join phase. Changes nothing if there is none. */
    public ClassicGroup electJoinedLeader() {
        if (hasLeaderJoined()) {
            return this;
        }
        return members.all().stream()
                .filter(ClassicGroupMember::isJoining)
                .findFirst()
                .map(member -> withLeader(member.memberId()))
                .orElse(this);
    }

    public boolean hasLeaderJoined() {
        ClassicGroupMember member = members.get(leader);
        return member != null && member.isJoining();
    }

    /** Starts the next generation with the current members and the protocol that they prefer. */
    public ClassicGroup nextGeneration(ClassicGroupState newState, long nowMs) {
        String newProtocol = members.isEmpty() ? null : members.selectProtocol();
        return new ClassicGroup(groupId, protocolType, generation + 1, newProtocol, leader, nowMs, newState, members);
    }

    /** The members that have not sent SyncGroup in this generation. */
    public PendingSync pendingSync() {
        return switch (state) {
            case CompletingRebalance completing -> completing.pendingSync();
            case Stable stable -> stable.pendingSync();
            default -> PendingSync.NONE;
        };
    }

    /** Removes a member from {@link #pendingSync()}. */
    public ClassicGroup withoutPendingSync(String memberId) {
        return switch (state) {
            case CompletingRebalance completing ->
                withStateDetails(
                        new CompletingRebalance(completing.pendingSync().without(memberId)));
            case Stable stable ->
                withStateDetails(new Stable(stable.pendingSync().without(memberId)));
            default -> this;
        };
    }
}
