package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.group.consumer.RequestRejection;
import io.millrace.coordinator.group.record.MemberState;
import io.millrace.coordinator.group.record.StreamsGroupRecord;
import io.millrace.coordinator.group.record.StreamsMemberAssignment;
import io.millrace.coordinator.group.record.StreamsMemberMetadata;
import io.millrace.coordinator.group.record.StreamsMemberMetadata.UserEndpoint;
import io.millrace.coordinator.group.record.StreamsTasks;
import io.millrace.coordinator.group.record.StreamsTopology;
import io.millrace.coordinator.group.streams.StreamsGroupState.Signals;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Serves StreamsGroupHeartbeat, versions 0 and 1 (KIP-1071). The member epoch of the request says what the member does:
 *
 * <pre>
 *  0   joins, with the topology of its application
 * >0   sends a heartbeat, with the fields that have changed
 * -1   leaves
 * -2   leaves temporarily; static members only
 * </pre>
 */
public final class StreamsGroupHeartbeat {
    private static final int JOIN = 0;
    private static final int UNCHANGED = -1;

    private StreamsGroupHeartbeat() {}

    /** The client that sent a request. */
    public record Client(short version, String id, String host) {}

    /** Expects a well-formed request, and a group that exists unless the member joins. */
    public static StreamsHeartbeat heartbeat(
            StreamsGroupUpdate update, StreamsGroupHeartbeatRequestData request, Client client) {
        RequestRejection rejection = StreamsMemberValidation.validate(update, request);
        if (rejection != null) {
            return StreamsHeartbeat.rejected(rejection);
        }
        if (request.memberEpoch() < JOIN) {
            return leave(update, request);
        }
        String memberId = request.memberId();
        if (request.memberEpoch() == JOIN) {
            rejection = join(update, request);
        }
        if (rejection != null) {
            return StreamsHeartbeat.rejected(rejection);
        }
        StreamsMember known = update.group().members().get(memberId);
        StreamsMember before = known == null ? StreamsMember.create(memberId) : known;
        StreamsMemberMetadata metadata = metadata(before.metadata(), request, client);
        if (known == null || !metadata.equals(before.metadata())) {
            update.append(new StreamsGroupRecord.MemberMetadata(request.groupId(), memberId, metadata));
        }
        update.reportTaskOffsets(request);
        update.refresh(known == null || metadata.affectsAssignment(before.metadata()));
        ReportedTasks reported = ReportedTasks.of(request);
        if (!reported.tasks().isEmpty() && update.topologyCheck().isReady()) {
            rejection = StreamsMemberValidation.validateTasks(update.topologyCheck(), reported.tasks());
            if (rejection != null) {
                return StreamsHeartbeat.rejected(rejection);
            }
        }
        boolean isChanged = reconcile(update, before, reported);
        // A member that reports other tasks may have missed a response.
        boolean isUpToDate = !reported.isKnown()
                || reported.tasks().equals(update.member(memberId).assignment().assigned());
        update.renewSession(memberId);
        signal(update, request, before, isChanged);
        return StreamsHeartbeatResponse.of(
                update, request, client.version(), isChanged || !isUpToDate || request.memberEpoch() == JOIN);
    }

    /** Takes over the topology of the first member, and the tasks of a static member that returns. */
    private static @Nullable RequestRejection join(
            StreamsGroupUpdate update, StreamsGroupHeartbeatRequestData request) {
        StreamsTopology topology = TopologyRequest.convert(Objects.requireNonNull(request.topology()));
        StreamsTopology known = update.group().topology();
        if (known != null && topology.epoch() >= known.epoch() && !topology.equals(known)) {
            return new RequestRejection(
                    Errors.INVALID_REQUEST,
                    "Topology updates are not supported yet. The topology differs from that of group "
                            + request.groupId() + ". Delete the group while it has no members, or use another"
                            + " application.id.");
        }
        if (update.group().isEmpty()) {
            update.delayFirstAssignment();
        }
        if (known == null) {
            update.initialize(topology);
        }
        StreamsMember previous = update.group().staticMember(request.instanceId());
        if (previous != null) {
            replace(update, previous, request.memberId());
        }
        return null;
    }

    /** Gives the metadata and tasks of a static member to the member that now joins with its instance ID. */
    private static void replace(StreamsGroupUpdate update, StreamsMember previous, String memberId) {
        String groupId = update.group().groupId();
        StreamsTasks target = update.group().targetAssignment(previous.memberId());
        if (!previous.memberId().equals(memberId)) {
            update.appendTombstones(previous.memberId());
            update.append(new StreamsGroupRecord.MemberMetadata(groupId, memberId, previous.metadata()));
            update.append(new StreamsGroupRecord.TargetAssignment(groupId, memberId, target));
        }
        update.append(new StreamsGroupRecord.CurrentAssignment(groupId, memberId, kept(previous.assignment(), JOIN)));
    }

    /** The tasks of a static member while nobody runs them. */
    private static StreamsMemberAssignment kept(StreamsMemberAssignment assignment, int epoch) {
        return new StreamsMemberAssignment(
                epoch,
                epoch == JOIN ? JOIN : assignment.epoch(),
                MemberState.STABLE,
                assignment.assigned(),
                StreamsTasks.NONE,
                assignment.activeSinceOf(assignment.assigned()));
    }

    /** Merges the fields of the request into the metadata. Members omit fields that have not changed. */
    private static StreamsMemberMetadata metadata(
            StreamsMemberMetadata before, StreamsGroupHeartbeatRequestData request, Client client) {
        var topology = request.topology();
        var endpoint = request.userEndpoint();
        boolean isJoining = request.memberEpoch() == JOIN;
        UserEndpoint userEndpoint = endpoint == null ? null : new UserEndpoint(endpoint.host(), endpoint.port());
        return new StreamsMemberMetadata(
                request.instanceId() == null ? before.instanceId() : request.instanceId(),
                request.rackId() == null ? before.rackId() : request.rackId(),
                client.id(),
                client.host(),
                request.rebalanceTimeoutMs() == UNCHANGED ? before.rebalanceTimeoutMs() : request.rebalanceTimeoutMs(),
                topology == null ? before.topologyEpoch() : topology.epoch(),
                request.processId() == null ? before.processId() : request.processId(),
                userEndpoint == null && !isJoining ? before.userEndpoint() : userEndpoint,
                request.clientTags() == null ? before.clientTags() : TopologyRequest.pairs(request.clientTags()));
    }

    /** Returns whether the member gets other tasks than before. */
    private static boolean reconcile(StreamsGroupUpdate update, StreamsMember before, ReportedTasks reported) {
        String memberId = before.memberId();
        StreamsMember member = update.member(memberId);
        StreamsMemberAssignment next = TaskReconciliation.next(update.group(), member, reported);
        if (!next.equals(member.assignment())) {
            update.append(
                    new StreamsGroupRecord.CurrentAssignment(update.group().groupId(), memberId, next));
            if (next.state() == MemberState.UNREVOKED_PARTITIONS) {
                update.startRebalanceTimeout(memberId);
            } else {
                update.cancelRebalanceTimeout(memberId);
            }
        }
        return !next.assigned().equals(before.assignment().assigned());
    }

    private static void signal(
            StreamsGroupUpdate update,
            StreamsGroupHeartbeatRequestData request,
            StreamsMember before,
            boolean hasOtherTasks) {
        Signals signals = update.group().signals();
        UserEndpoint endpoint = update.member(request.memberId()).metadata().userEndpoint();
        boolean isEndpointChanged =
                !Objects.equals(endpoint, before.metadata().userEndpoint()) || (endpoint != null && hasOtherTasks);
        if (isEndpointChanged || request.shutdownApplication()) {
            update.signal(new Signals(
                    signals.firstAssignmentMs(),
                    signals.endpointEpoch() + (isEndpointChanged ? 1 : 0),
                    request.shutdownApplication() ? request.memberId() : signals.shutdownMember()));
        }
    }

    private static StreamsHeartbeat leave(StreamsGroupUpdate update, StreamsGroupHeartbeatRequestData request) {
        StreamsMember member = update.member(request.memberId());
        if (request.shutdownApplication()) {
            Signals signals = update.group().signals();
            update.signal(new Signals(signals.firstAssignmentMs(), signals.endpointEpoch(), member.memberId()));
        }
        if (request.memberEpoch() == StreamsMember.TEMPORARILY_LEFT) {
            update.append(new StreamsGroupRecord.CurrentAssignment(
                    request.groupId(), member.memberId(), kept(member.assignment(), StreamsMember.TEMPORARILY_LEFT)));
            update.cancelRebalanceTimeout(member.memberId());
            update.renewSession(member.memberId());
        } else {
            update.remove(member.memberId());
        }
        return new StreamsHeartbeat(
                new StreamsGroupHeartbeatResponseData()
                        .setMemberId(request.memberId())
                        .setMemberEpoch(request.memberEpoch())
                        .setStatus(List.of()),
                List.of());
    }
}
