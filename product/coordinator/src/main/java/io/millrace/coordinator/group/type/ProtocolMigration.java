package io.millrace.coordinator.group.type;

import io.millrace.coordinator.CoordinatorResult;
import io.millrace.coordinator.Reply;
import io.millrace.coordinator.Timestamps;
import io.millrace.coordinator.group.GroupConfig;
import io.millrace.coordinator.group.GroupShardCommand;
import io.millrace.coordinator.group.GroupShardCommand.Join;
import io.millrace.coordinator.group.classic.ClassicGroupResponses;
import io.millrace.coordinator.group.classic.ClassicGroupUpdate;
import io.millrace.coordinator.group.classic.ClassicRebalance;
import io.millrace.coordinator.group.consumer.ConsumerGroupConfig;
import io.millrace.coordinator.group.consumer.ConsumerGroupUpdate;
import io.millrace.coordinator.group.consumer.RequestRejection;
import io.millrace.coordinator.group.consumer.upgrade.ClassicProtocolMember;
import io.millrace.coordinator.group.consumer.upgrade.GroupConversion;
import io.millrace.coordinator.group.record.MemberMetadataValue.ClassicMetadata;
import io.millrace.coordinator.group.record.MemberMetadataValue.ClassicProtocol;
import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.ClassicGroupMember;
import io.millrace.coordinator.group.state.ClassicGroupMembers;
import io.millrace.coordinator.group.state.ClassicGroupState.Stable;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupResults;
import io.millrace.coordinator.group.state.GroupShardChange;
import io.millrace.coordinator.group.state.PendingSync;
import io.millrace.coordinator.record.ImmutableBytes;
import java.util.List;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Converts groups between the classic and the consumer protocol while they have members (KIP-848). A classic group is
 * upgraded when the first member with the consumer protocol joins. It is downgraded when the last such member has left
 * and classic members remain.
 */
public record ProtocolMigration(GroupConfig config, ClassicRebalance rebalance) {

    /** Checks whether a consumer group can replace this group. Returns null if it can. */
    static @Nullable RequestRejection validateUpgrade(@Nullable Group group, ConsumerGroupConfig consumerConfig) {
        if (!(group instanceof ClassicGroup classic) || classic.members().isEmpty()) {
            return null;
        }
        String obstacle = upgradeObstacle(classic, consumerConfig);
        return obstacle == null
                ? null
                : new RequestRejection(
                        Errors.GROUP_ID_NOT_FOUND,
                        "Cannot upgrade classic group " + group.groupId() + " to consumer group because " + obstacle);
    }

    private static @Nullable String upgradeObstacle(ClassicGroup group, ConsumerGroupConfig consumerConfig) {
        if (!consumerConfig.migration().allowsUpgrade()) {
            return "online upgrade is disabled.";
        }
        if (!group.usesConsumerProtocol()) {
            return "the group does not use the consumer embedded protocol.";
        }
        return group.members().size() > consumerConfig.maxSize()
                ? "the group size exceeds the consumer group maximum size."
                : GroupConversion.upgradeObstacle(members(group));
    }

    /**
     * Deletes a classic group and adds its members to the new consumer group. Pending requests get
     * REBALANCE_IN_PROGRESS, so that clients repeat them.
     */
    static void upgrade(
            @Nullable Group group, ConsumerGroupUpdate update, List<GroupShardChange> changes, List<Reply<?>> replies) {
        if (!(group instanceof ClassicGroup classic)) {
            return;
        }
        changes.addAll(GroupResults.logged(classic.tombstones()));
        if (!classic.members().isEmpty()) {
            GroupConversion.upgrade(update, classic.generation(), members(classic));
        }
        for (ClassicGroupMember member : classic.members().all()) {
            if (member.pendingJoin() != null) {
                replies.add(new Reply<>(
                        member.pendingJoin(),
                        ClassicGroupResponses.joinError(member.memberId(), Errors.REBALANCE_IN_PROGRESS)));
            }
            if (member.pendingSync() != null) {
                replies.add(new Reply<>(
                        member.pendingSync(), ClassicGroupResponses.syncError(Errors.REBALANCE_IN_PROGRESS)));
            }
        }
    }

    private static List<ClassicProtocolMember> members(ClassicGroup group) {
        return group.members().all().stream().map(ProtocolMigration::member).toList();
    }

    private static ClassicProtocolMember member(ClassicGroupMember member) {
        return new ClassicProtocolMember(
                member.memberId(),
                member.groupInstanceId(),
                member.clientId(),
                member.clientHost(),
                member.rebalanceTimeoutMs(),
                new ClassicMetadata(
                        member.sessionTimeoutMs(),
                        member.protocols().stream()
                                .map(protocol -> new ClassicProtocol(protocol.name(), protocol.metadata()))
                                .toList()),
                member.assignment());
    }

    /** The member that a JoinGroup request describes, with a new member ID if the request has none. */
    static ClassicProtocolMember member(Join command) {
        JoinGroupRequestData request = command.request();
        List<ClassicProtocol> protocols = request.protocols().stream()
                .map(protocol -> new ClassicProtocol(protocol.name(), ImmutableBytes.of(protocol.metadata())))
                .toList();
        return new ClassicProtocolMember(
                request.memberId().isEmpty() ? command.newMemberId() : request.memberId(),
                request.groupInstanceId(),
                command.client().clientId(),
                command.client().clientHost(),
                command.client().apiVersion() >= 1 ? request.rebalanceTimeoutMs() : request.sessionTimeoutMs(),
                new ClassicMetadata(request.sessionTimeoutMs(), protocols),
                ImmutableBytes.EMPTY);
    }

    /** Whether only classic members are left, and the configuration allows a classic group of this size. */
    boolean mustDowngrade(ConsumerGroupUpdate update) {
        return update.group().hasOnlyClassicMembers()
                && update.context().config().migration().allowsDowngrade()
                && update.group().members().size() <= config.maxSize();
    }

    /**
     * Deletes a consumer group and adds its members to a new classic group. The classic group starts with a rebalance,
     * unless all members own their target assignment already. That is the case when a classic static member has
     * replaced one that left temporarily.
     */
    CoordinatorResult<GroupShardCommand, GroupShardChange> downgrade(
            ConsumerGroupUpdate update, Timestamps now, List<GroupShardChange> changes, List<Reply<?>> replies) {
        int generation = update.highestMemberEpoch();
        boolean isStable = update.isStable();
        List<ClassicProtocolMember> downgraded = GroupConversion.downgrade(update);
        changes.addAll(GroupResults.logged(update.records()));
        ClassicGroupMembers members = ClassicGroupMembers.NONE;
        for (ClassicProtocolMember member : downgraded) {
            members = members.with(member(member));
        }
        ClassicGroup group = new ClassicGroup(
                update.groupId(),
                ClassicGroup.CONSUMER_PROTOCOL_TYPE,
                generation,
                members.selectProtocol(),
                downgraded.getFirst().memberId(),
                now.wallMs(),
                new Stable(PendingSync.NONE),
                members);
        ClassicGroupUpdate classicUpdate = new ClassicGroupUpdate(now, group);
        classicUpdate.replaceGroup(group.withMembers(members.map(classicUpdate::renewSession)));
        if (isStable) {
            classicUpdate.appendGroup();
        } else {
            // The record has no leader. If another broker loads the group before the rebalance is complete, it then
            // knows that one is due.
            classicUpdate.append(classicUpdate.group().withLeader(null).record());
            rebalance.prepare(classicUpdate);
        }
        return GroupResults.merge(
                List.of(new CoordinatorResult<>(changes, replies, List.of(), false), classicUpdate.result()));
    }

    private static ClassicGroupMember member(ClassicProtocolMember member) {
        List<ClassicGroupMember.Protocol> protocols = member.classic().protocols().stream()
                .map(protocol -> new ClassicGroupMember.Protocol(protocol.name(), protocol.metadata()))
                .toList();
        return new ClassicGroupMember(
                member.memberId(),
                member.instanceId(),
                member.clientId(),
                member.clientHost(),
                member.rebalanceTimeoutMs(),
                member.classic().sessionTimeoutMs(),
                protocols,
                member.assignment(),
                Long.MAX_VALUE,
                false,
                null,
                null);
    }
}
