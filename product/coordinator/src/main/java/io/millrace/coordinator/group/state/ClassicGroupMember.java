package io.millrace.coordinator.group.state;

import io.millrace.coordinator.ReplyHandle;
import io.millrace.coordinator.group.record.GroupMetadataValue.MemberMetadata;
import io.millrace.coordinator.record.ImmutableBytes;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.jspecify.annotations.Nullable;

/**
 * A member of a classic group. Immutable.
 *
 * @param groupInstanceId set for static members (KIP-345)
 * @param protocols the assignment protocols that the member supports, in order of preference
 * @param assignment the assignment from the group leader; empty outside of a stable generation
 * @param sessionDeadlineMs when the member is removed unless it sends a heartbeat, steady clock
 * @param isNew whether the member has not got a response to its first JoinGroup yet, so that it cannot send heartbeats
 * @param pendingJoin the JoinGroup request that waits for other members
 * @param pendingSync the SyncGroup request that waits for the leader's assignment
 */
public record ClassicGroupMember(
        String memberId,
        @Nullable String groupInstanceId,
        String clientId,
        String clientHost,
        int rebalanceTimeoutMs,
        int sessionTimeoutMs,
        List<Protocol> protocols,
        ImmutableBytes assignment,
        long sessionDeadlineMs,
        boolean isNew,
        @Nullable ReplyHandle<JoinGroupResponseData> pendingJoin,
        @Nullable ReplyHandle<SyncGroupResponseData> pendingSync) {

    /** An assignment protocol, with the member's subscription in its format. */
    public record Protocol(String name, ImmutableBytes metadata) {}

    /** The parameters of a JoinGroup request that can differ from the previous one. */
    public record JoinParameters(int rebalanceTimeoutMs, int sessionTimeoutMs, List<Protocol> protocols) {
        public JoinParameters {
            protocols = List.copyOf(protocols);
        }
    }

    /** Restores a member from the group's record, which has its subscription for the group's protocol only. */
    static ClassicGroupMember fromRecord(MemberMetadata value, @Nullable String protocol) {
        List<Protocol> protocols = protocol == null ? List.of() : List.of(new Protocol(protocol, value.subscription()));
        return new ClassicGroupMember(
                value.memberId(),
                value.groupInstanceId(),
                value.clientId(),
                value.clientHost(),
                value.rebalanceTimeoutMs(),
                value.sessionTimeoutMs(),
                protocols,
                value.assignment(),
                Long.MAX_VALUE,
                false,
                null,
                null);
    }

    MemberMetadata toRecord(@Nullable String protocol) {
        return new MemberMetadata(
                memberId,
                groupInstanceId,
                clientId,
                clientHost,
                rebalanceTimeoutMs,
                sessionTimeoutMs,
                metadata(protocol),
                assignment);
    }

    public boolean isStatic() {
        return groupInstanceId != null;
    }

    /** Whether the member takes part in the current join phase. */
    public boolean isJoining() {
        return pendingJoin != null;
    }

    /**
     * Whether the session timeout is suspended. While a request is pending, the member sends no heartbeats. A new
     * member can still time out, because it may have given up.
     */
    public boolean isSessionSuspended() {
        return !isNew && (pendingJoin != null || pendingSync != null);
    }

    /** The member's subscription for this protocol; empty if it does not support the protocol. */
    public ImmutableBytes metadata(@Nullable String protocolName) {
        return protocols.stream()
                .filter(protocol -> protocol.name().equals(protocolName))
                .map(Protocol::metadata)
                .findFirst()
                .orElse(ImmutableBytes.EMPTY);
    }

    /** The protocol that the member prefers among the candidates; null if it supports none of them. */
    @Nullable
    String vote(Set<String> candidates) {
        return protocols.stream()
                .map(Protocol::name)
                .filter(candidates::contains)
                .findFirst()
                .orElse(null);
    }

    /** Stores a JoinGroup request that waits for other members. */
    public ClassicGroupMember withPendingJoin(
            JoinParameters parameters, ReplyHandle<JoinGroupResponseData> replyHandle) {
        return new ClassicGroupMember(
                memberId,
                groupInstanceId,
                clientId,
                clientHost,
                parameters.rebalanceTimeoutMs(),
                parameters.sessionTimeoutMs(),
                parameters.protocols(),
                assignment,
                sessionDeadlineMs,
                isNew,
                replyHandle,
                pendingSync);
    }

    /** Removes the pending JoinGroup request, which has been answered. */
    public ClassicGroupMember withoutPendingJoin() {
        return with(assignment, sessionDeadlineMs, false, null, pendingSync);
    }

    public ClassicGroupMember withPendingSync(@Nullable ReplyHandle<SyncGroupResponseData> replyHandle) {
        return with(assignment, sessionDeadlineMs, isNew, pendingJoin, replyHandle);
    }

    public ClassicGroupMember withAssignment(ImmutableBytes newAssignment) {
        return with(newAssignment, sessionDeadlineMs, isNew, pendingJoin, pendingSync);
    }

    public ClassicGroupMember withSessionDeadline(long deadlineMs) {
        return with(assignment, deadlineMs, isNew, pendingJoin, pendingSync);
    }

    /** The same static member after it has returned under a new member ID, without pending requests. */
    public ClassicGroupMember withMemberId(String newMemberId) {
        return new ClassicGroupMember(
                newMemberId,
                groupInstanceId,
                clientId,
                clientHost,
                rebalanceTimeoutMs,
                sessionTimeoutMs,
                protocols,
                assignment,
                sessionDeadlineMs,
                isNew,
                null,
                null);
    }

    private ClassicGroupMember with(
            ImmutableBytes newAssignment,
            long newSessionDeadlineMs,
            boolean newIsNew,
            @Nullable ReplyHandle<JoinGroupResponseData> newPendingJoin,
            @Nullable ReplyHandle<SyncGroupResponseData> newPendingSync) {
        return new ClassicGroupMember(
                memberId,
                groupInstanceId,
                clientId,
                clientHost,
                rebalanceTimeoutMs,
                sessionTimeoutMs,
                protocols,
                newAssignment,
                newSessionDeadlineMs,
                newIsNew,
                newPendingJoin,
                newPendingSync);
    }
}
