package io.millrace.coordinator.group.consumer.upgrade;

import io.millrace.coordinator.group.consumer.ConsumerGroupState;
import io.millrace.coordinator.group.consumer.ConsumerGroupUpdate;
import io.millrace.coordinator.group.consumer.ConsumerMember;
import io.millrace.coordinator.group.consumer.MemberValidation;
import io.millrace.coordinator.group.consumer.MigrationPolicy;
import io.millrace.coordinator.group.consumer.Reconciliation;
import io.millrace.coordinator.group.consumer.Reconciliation.ReportedPartitions;
import io.millrace.coordinator.group.consumer.RequestRejection;
import io.millrace.coordinator.group.consumer.StaticMembers;
import io.millrace.coordinator.group.consumer.Subscriptions;
import io.millrace.coordinator.group.consumer.TargetAssignments;
import io.millrace.coordinator.group.record.CurrentAssignmentValue;
import io.millrace.coordinator.group.record.MemberMetadataValue.ClassicMetadata;
import io.millrace.coordinator.group.record.MemberMetadataValue.ClassicProtocol;
import io.millrace.coordinator.group.record.MemberState;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Serves JoinGroup, SyncGroup and Heartbeat for members of a consumer group that still use the classic protocol
 * (KIP-848).
 *
 * <p>The coordinator translates between the protocols. The member epoch is the member's generation, and its current
 * assignment is what SyncGroup returns. A heartbeat returns REBALANCE_IN_PROGRESS when the member must revoke
 * partitions or can get others. No request waits for other members, and no member is the leader.
 */
public final class ClassicProtocolRequests {
    private static final String PROTOCOL_TYPE = "consumer";

    private ClassicProtocolRequests() {}

    /** Serves JoinGroup for a member that has a member ID, either its own or a new one. */
    public static JoinGroupResponseData join(
            ConsumerGroupUpdate update, ClassicProtocolMember request, String protocolType) {
        Optional<ClassicSubscription> subscription = ClassicSubscription.read(request.classic());
        Errors error = validateJoin(update, request, protocolType);
        if (error != Errors.NONE || subscription.isEmpty()) {
            return new JoinGroupResponseData()
                    .setMemberId("")
                    .setProtocolName(null)
                    .setErrorCode((error == Errors.NONE ? Errors.INCONSISTENT_GROUP_PROTOCOL : error).code());
        }
        String memberId = request.memberId();
        ConsumerMember known = update.group().members().get(memberId);
        if (known == null || known.hasTemporarilyLeft()) {
            // A member that repeats its request is not replaced, because it may still have to revoke partitions.
            StaticMembers.replace(update, memberId, request.instanceId());
        }
        boolean isSubscriptionChanged =
                Subscriptions.updateMember(update, memberId, request.metadata(subscription.get()));
        TargetAssignments.onHeartbeat(update, isSubscriptionChanged);
        CurrentAssignmentValue assignment = Reconciliation.reconcile(
                update, memberId, new ReportedPartitions(subscription.get().ownedPartitions(update.topics()), true));
        update.renewSession(update.member(memberId));
        update.startRebalanceTimeout(update.member(memberId));
        return new JoinGroupResponseData()
                .setMemberId(memberId)
                .setGenerationId(assignment.memberEpoch())
                .setProtocolType(PROTOCOL_TYPE)
                .setProtocolName(
                        commonProtocol(update.group(), request.classic().protocols())
                                .orElseThrow())
                .setLeader("");
    }

    /**
     * Whether another member has replaced this static member, which must then not join under its old member ID.
     *
     * @param memberId empty if the request has none yet
     */
    public static boolean isFenced(ConsumerGroupState group, String memberId, @Nullable String instanceId) {
        String staticMember = group.index().staticMember(instanceId);
        return !memberId.isEmpty() && staticMember != null && !staticMember.equals(memberId);
    }

    /** Checks whether a member may join. Returns NONE if it may. */
    public static Errors validateJoin(ConsumerGroupUpdate update, ClassicProtocolMember request, String protocolType) {
        ConsumerGroupState group = update.group();
        if (update.context().config().migration() == MigrationPolicy.DISABLED
                || !protocolType.equals(PROTOCOL_TYPE)
                || commonProtocol(group, request.classic().protocols()).isEmpty()) {
            return Errors.INCONSISTENT_GROUP_PROTOCOL;
        }
        RequestRejection rejection = null;
        if (group.members().containsKey(request.memberId())) {
            rejection = MemberValidation.validateMember(group, request.memberId(), request.instanceId());
        } else if (group.index().staticMember(request.instanceId()) == null) {
            // A static member is replaced even if it has not left: members of the classic protocol cannot leave
            // temporarily.
            rejection = MemberValidation.validateJoin(update, request.memberId(), request.instanceId());
        }
        return rejection == null ? Errors.NONE : rejection.error();
    }

    /** The first of these protocols that all classic members of the group support. */
    private static Optional<String> commonProtocol(ConsumerGroupState group, List<ClassicProtocol> protocols) {
        return protocols.stream()
                .map(ClassicProtocol::name)
                .filter(name -> group.members().values().stream()
                        .map(member -> member.metadata().classic())
                        .filter(Objects::nonNull)
                        .allMatch(classic -> supports(classic, name)))
                .findFirst();
    }

    private static boolean supports(ClassicMetadata classic, String protocolName) {
        return classic.protocols().stream().anyMatch(protocol -> protocol.name().equals(protocolName));
    }

    /** Serves SyncGroup: returns the current assignment, unless the member must join again first. */
    public static SyncGroupResponseData sync(ConsumerGroupUpdate update, SyncGroupRequestData request) {
        Errors error =
                validateMember(update.group(), request.memberId(), request.groupInstanceId(), request.generationId());
        if (error != Errors.NONE) {
            return new SyncGroupResponseData().setErrorCode(error.code());
        }
        ConsumerMember member = update.member(request.memberId());
        ClassicMetadata classic = Objects.requireNonNull(member.metadata().classic());
        String protocolName = request.protocolName();
        boolean isOtherType =
                request.protocolType() != null && !request.protocolType().equals(PROTOCOL_TYPE);
        if (isOtherType || (protocolName != null && !supports(classic, protocolName))) {
            return new SyncGroupResponseData().setErrorCode(Errors.INCONSISTENT_GROUP_PROTOCOL.code());
        }
        if (member.assignment().state() != MemberState.UNREVOKED_PARTITIONS) {
            if (isBehind(update, member)) {
                return new SyncGroupResponseData()
                        .setErrorCode(startRebalance(update, member).code());
            }
            update.cancelRebalanceTimeout(member);
        }
        update.renewSession(update.member(request.memberId()));
        return new SyncGroupResponseData()
                .setProtocolType(PROTOCOL_TYPE)
                .setProtocolName(
                        protocolName == null ? classic.protocols().getFirst().name() : protocolName)
                .setAssignment(ClassicSubscription.currentAssignment(member, update.topics())
                        .bytes());
    }

    /**
     * Serves Heartbeat. REBALANCE_IN_PROGRESS makes the member join again, for a new assignment or to report revoked
     * partitions.
     */
    public static Errors heartbeat(ConsumerGroupUpdate update, HeartbeatRequestData request) {
        Errors error =
                validateMember(update.group(), request.memberId(), request.groupInstanceId(), request.generationId());
        if (error != Errors.NONE) {
            return error;
        }
        TargetAssignments.assignIfDue(update);
        update.renewSession(update.member(request.memberId()));
        ConsumerMember member = update.member(request.memberId());
        return mustRejoin(update, member) ? startRebalance(update, member) : Errors.NONE;
    }

    private static boolean mustRejoin(ConsumerGroupUpdate update, ConsumerMember member) {
        return switch (member.assignment().state()) {
            case STABLE -> isBehind(update, member);
            case UNREVOKED_PARTITIONS -> true;
            case UNRELEASED_PARTITIONS -> isBehind(update, member) || canBecomeStable(update, member);
        };
    }

    /** Whether the other members have released all partitions that this member waits for. */
    private static boolean canBecomeStable(ConsumerGroupUpdate update, ConsumerMember member) {
        CurrentAssignmentValue next =
                Reconciliation.next(update.group(), update.topics(), member, ReportedPartitions.NONE);
        return next.state() == MemberState.STABLE;
    }

    private static boolean isBehind(ConsumerGroupUpdate update, ConsumerMember member) {
        return member.epoch() < update.group().epochs().assignmentEpoch();
    }

    /** Returns the error that makes the member join again, and starts the timeout for that unless it is running. */
    private static Errors startRebalance(ConsumerGroupUpdate update, ConsumerMember member) {
        if (member.rebalanceDeadlineMs() == ConsumerMember.NO_DEADLINE) {
            update.startRebalanceTimeout(member);
        }
        return Errors.REBALANCE_IN_PROGRESS;
    }

    private static Errors validateMember(
            ConsumerGroupState group, String memberId, @Nullable String instanceId, int generation) {
        RequestRejection rejection = MemberValidation.validateMember(group, memberId, instanceId);
        if (rejection != null) {
            return rejection.error();
        }
        ConsumerMember member = Objects.requireNonNull(group.members().get(memberId));
        if (!member.isClassic()) {
            return Errors.UNKNOWN_MEMBER_ID;
        }
        return member.epoch() == generation ? Errors.NONE : Errors.ILLEGAL_GENERATION;
    }
}
