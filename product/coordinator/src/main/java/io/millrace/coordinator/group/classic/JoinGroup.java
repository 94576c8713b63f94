package io.millrace.coordinator.group.classic;

import io.millrace.coordinator.ReplyHandle;
import io.millrace.coordinator.group.GroupConfig;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.group.GroupShardCommand.Join;
import io.millrace.coordinator.group.GroupShardCommand.SessionTimeout;
import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.ClassicGroupMember;
import io.millrace.coordinator.group.state.ClassicGroupMembers;
import io.millrace.coordinator.group.state.ClassicGroupState.CompletingRebalance;
import io.millrace.coordinator.group.state.ClassicGroupState.Dead;
import io.millrace.coordinator.group.state.ClassicGroupState.Empty;
import io.millrace.coordinator.group.state.ClassicGroupState.PreparingRebalance;
import io.millrace.coordinator.group.state.ClassicGroupState.Stable;
import io.millrace.coordinator.record.ImmutableBytes;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.jspecify.annotations.Nullable;

/**
 * Serves JoinGroup, versions 0 to 9 (KIP-62, KIP-345, KIP-394, KIP-814).
 *
 * <pre>
 * request without member ID
 *   dynamic member, version 4 or later   gets a member ID to repeat the request with: MEMBER_ID_REQUIRED
 *   dynamic member, earlier version      joins as a new member
 *   static member, unknown instance ID   joins as a new member
 *   static member, known instance ID     replaces its previous member ID; a stable group does not rebalance,
 *                                        unless it would select another protocol, or the member has other topics
 *
 * request with member ID
 *   pending member ID                    joins as a new member
 *   known member                         updates its metadata; the group rebalances if that matters
 * </pre>
 */
public record JoinGroup(GroupConfig config, ClassicRebalance rebalance) {
    /** Session timeout of members that have not got a response yet, and therefore cannot send heartbeats. */
    private static final int NEW_MEMBER_TIMEOUT_MS = 5 * 60 * 1000;

    /** @param isNewGroup whether the group does not exist yet; a successful request creates it */
    public void join(ClassicGroupUpdate update, Join command, boolean isNewGroup) {
        Request request = Request.of(command);
        Errors error = validate(update.group(), request, isNewGroup);
        if (error != Errors.NONE) {
            reject(update, request, error);
            return;
        }
        if (isNewGroup) {
            update.appendGroup();
        }
        if (!request.hasMemberId()) {
            joinWithoutMemberId(update, request, command);
        } else if (update.group().members().isPending(request.memberId())) {
            addMember(update, request, request.memberId());
        } else {
            rejoin(update, request);
        }
    }

    private Errors validate(ClassicGroup group, Request request, boolean isNewGroup) {
        if (isNewGroup && request.hasMemberId()) {
            return Errors.UNKNOWN_MEMBER_ID;
        }
        if (!hasRoomFor(group, request)) {
            return Errors.GROUP_MAX_SIZE_REACHED;
        }
        if (!group.supportsProtocols(
                request.protocolType(), request.parameters().protocols())) {
            return Errors.INCONSISTENT_GROUP_PROTOCOL;
        }
        if (request.metadataBytes() > config.maxBatchBytes().getAsInt()) {
            return Errors.UNKNOWN_SERVER_ERROR;
        }
        if (!request.hasMemberId()) {
            return Errors.NONE;
        }
        if (group.members().isPending(request.memberId())) {
            // Only dynamic members get a member ID in advance.
            return request.isStatic() ? Errors.UNKNOWN_SERVER_ERROR : Errors.NONE;
        }
        return group.validateMember(request.memberId(), request.groupInstanceId());
    }

    private boolean hasRoomFor(ClassicGroup group, Request request) {
        ClassicGroupMembers members = group.members();
        if (!request.hasMemberId() && members.pendingMembers().size() >= config.maxPendingMembers()) {
            return false;
        }
        ClassicGroupMember known = members.get(request.memberId());
        return switch (group.state()) {
            case Empty empty -> true;
            case Dead dead -> true;
            case PreparingRebalance preparing ->
                (known != null && known.isJoining()) || members.joining() < config.maxSize();
            case CompletingRebalance completing -> known != null || members.size() < config.maxSize();
            case Stable stable -> known != null || members.size() < config.maxSize();
        };
    }

    /** Replies with an error. If the group is too large, also removes the member that wanted to join again. */
    private void reject(ClassicGroupUpdate update, Request request, Errors error) {
        boolean isFull = error == Errors.GROUP_MAX_SIZE_REACHED;
        update.reply(
                request.replyHandle(),
                ClassicGroupResponses.joinError(
                        isFull ? ClassicGroupResponses.NO_MEMBER_ID : request.memberId(), error));
        if (isFull && update.group().members().has(request.memberId())) {
            ClassicRebalance.remove(update, request.memberId());
            rebalance.completeIfAllJoined(update);
        }
    }

    private void joinWithoutMemberId(ClassicGroupUpdate update, Request request, Join command) {
        String instanceId = request.groupInstanceId();
        ClassicGroupMembers members = update.group().members();
        ClassicGroupMember previous =
                instanceId == null ? null : members.get(members.staticMembers().get(instanceId));
        if (previous != null) {
            replaceStaticMember(update, request, previous, command);
        } else if (instanceId == null
                && JoinGroupRequest.requiresKnownMemberId(command.client().apiVersion())) {
            requireMemberId(update, request, command.newMemberId());
        } else {
            addMember(update, request, command.newMemberId());
        }
    }

    /**
     * Returns a member ID with which the client must repeat the request (KIP-394). So a client that does not get the
     * response, and tries again, does not leave an unused member behind.
     */
    private static void requireMemberId(ClassicGroupUpdate update, Request request, String memberId) {
        long deadlineMs = update.nowMs() + request.parameters().sessionTimeoutMs();
        update.replaceGroup(update.group().withMembers(update.group().members().withPending(memberId, deadlineMs)));
        update.schedule(deadlineMs, new SessionTimeout(update.group().groupId(), memberId));
        update.reply(request.replyHandle(), ClassicGroupResponses.joinError(memberId, Errors.MEMBER_ID_REQUIRED));
    }

    private void addMember(ClassicGroupUpdate update, Request request, String memberId) {
        if (update.group().state() instanceof PreparingRebalance preparing && preparing.initialDelay() != null) {
            update.replaceGroup(update.group()
                    .withStateDetails(
                            new PreparingRebalance(preparing.initialDelay().withNewMember(), preparing.deadlineMs())));
        }
        ClassicGroupMember member = update.renewSession(request.newMember(memberId), NEW_MEMBER_TIMEOUT_MS);
        update.replaceGroup(update.group().add(member, request.protocolType()));
        rebalance.prepareOrComplete(update);
    }

    private void rejoin(ClassicGroupUpdate update, Request request) {
        ClassicGroup group = update.group();
        ClassicGroupMember member = Objects.requireNonNull(group.members().get(request.memberId()));
        boolean isUnchanged = member.protocols().equals(request.parameters().protocols());
        if (isUnchanged && canKeepGeneration(group, member.memberId())) {
            update.reply(request.replyHandle(), ClassicGroupResponses.joined(group, member.memberId()));
        } else {
            updateMember(update, member, request);
            rebalance.prepareOrComplete(update);
        }
    }

    /**
     * Whether a member that joins again with unchanged metadata can get the current generation. A leader cannot: it
     * joins again because it has seen a change that the metadata does not show, such as new partitions.
     */
    private static boolean canKeepGeneration(ClassicGroup group, String memberId) {
        return group.state() instanceof CompletingRebalance
                || (group.state() instanceof Stable && !group.isLeader(memberId));
    }

    private static void updateMember(ClassicGroupUpdate update, ClassicGroupMember member, Request request) {
        if (member.pendingJoin() != null) {
            update.reply(
                    member.pendingJoin(),
                    ClassicGroupResponses.joinError(member.memberId(), Errors.REBALANCE_IN_PROGRESS));
        }
        update.replaceGroup(
                update.group().withMember(member.withPendingJoin(request.parameters(), request.replyHandle())));
    }

    /**
     * Gives a static member that has returned a new member ID, and fences clients that use the previous one (KIP-345).
     */
    private void replaceStaticMember(
            ClassicGroupUpdate update, Request request, ClassicGroupMember previous, Join command) {
        ClassicGroup before = update.group();
        ClassicGroupMember renamed = previous.withMemberId(command.newMemberId());
        fence(update, previous);
        ClassicGroup group = before.withoutPendingSync(previous.memberId())
                .withMembers(before.members().without(previous).with(renamed));
        if (before.isLeader(previous.memberId())) {
            group = group.withLeader(renamed.memberId());
        }
        update.replaceGroup(group);
        ClassicGroupMember member =
                update.renewSession(renamed.withPendingJoin(request.parameters(), request.replyHandle()));
        update.replaceGroup(group.withMember(member));
        if (!(group.state() instanceof Stable)) {
            rebalance.prepareOrComplete(update);
        } else if (Objects.equals(update.group().members().selectProtocol(), group.protocol())
                && group.topicsOf(previous).equals(group.topicsOf(member))) {
            // Kafka ignores other topics here, so that nobody reads a new one until some later rebalance.
            keepGeneration(update, member, before.leader(), command.client().apiVersion());
        } else {
            rebalance.prepare(update);
        }
    }

    private static void fence(ClassicGroupUpdate update, ClassicGroupMember previous) {
        if (previous.pendingJoin() != null) {
            update.reply(
                    previous.pendingJoin(),
                    ClassicGroupResponses.joinError(previous.memberId(), Errors.FENCED_INSTANCE_ID));
        }
        if (previous.pendingSync() != null) {
            update.reply(previous.pendingSync(), ClassicGroupResponses.syncError(Errors.FENCED_INSTANCE_ID));
        }
    }

    /**
     * Returns a static member to its stable group without a rebalance. A leader must not compute a new assignment: the
     * response tells it so from version 9 on (KIP-814). Before that, the response names the leader's previous member ID
     * as leader.
     */
    private static void keepGeneration(
            ClassicGroupUpdate update, ClassicGroupMember member, @Nullable String previousLeader, short apiVersion) {
        ReplyHandle<JoinGroupResponseData> replyHandle = Objects.requireNonNull(member.pendingJoin());
        update.replaceGroup(update.group().withMember(member.withoutPendingJoin()));
        update.appendGroup();
        String memberId = member.memberId();
        ClassicGroup group = update.group();
        update.reply(
                replyHandle,
                JoinGroupRequest.supportsSkippingAssignment(apiVersion)
                        ? ClassicGroupResponses.joined(group, memberId).setSkipAssignment(group.isLeader(memberId))
                        : ClassicGroupResponses.joined(group, memberId, previousLeader));
    }

    /** A JoinGroup request, with defaults for fields that old versions do not have. */
    private record Request(
            GroupCoordinator.GroupClient client,
            JoinGroupRequestData data,
            ClassicGroupMember.JoinParameters parameters,
            ReplyHandle<JoinGroupResponseData> replyHandle) {
        static Request of(Join command) {
            JoinGroupRequestData data = command.request();
            boolean hasRebalanceTimeout = command.client().apiVersion() >= 1;
            List<ClassicGroupMember.Protocol> protocols = data.protocols().stream()
                    .map(protocol ->
                            new ClassicGroupMember.Protocol(protocol.name(), ImmutableBytes.of(protocol.metadata())))
                    .toList();
            ClassicGroupMember.JoinParameters parameters = new ClassicGroupMember.JoinParameters(
                    hasRebalanceTimeout ? data.rebalanceTimeoutMs() : data.sessionTimeoutMs(),
                    data.sessionTimeoutMs(),
                    protocols);
            return new Request(command.client(), data, parameters, command.replyHandle());
        }

        String memberId() {
            return data.memberId();
        }

        boolean hasMemberId() {
            return !data.memberId().equals(JoinGroupRequest.UNKNOWN_MEMBER_ID);
        }

        @Nullable
        String groupInstanceId() {
            return data.groupInstanceId();
        }

        boolean isStatic() {
            return data.groupInstanceId() != null;
        }

        String protocolType() {
            return data.protocolType();
        }

        long metadataBytes() {
            return parameters.protocols().stream()
                    .mapToLong(protocol -> protocol.metadata().size())
                    .sum();
        }

        ClassicGroupMember newMember(String memberId) {
            return new ClassicGroupMember(
                    memberId,
                    groupInstanceId(),
                    client.clientId(),
                    client.clientHost(),
                    parameters.rebalanceTimeoutMs(),
                    parameters.sessionTimeoutMs(),
                    parameters.protocols(),
                    ImmutableBytes.EMPTY,
                    0,
                    true,
                    replyHandle,
                    null);
        }
    }
}
