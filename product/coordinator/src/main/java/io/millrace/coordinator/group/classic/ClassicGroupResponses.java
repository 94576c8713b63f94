package io.millrace.coordinator.group.classic;

import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.record.ImmutableBytes;
import java.util.List;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData.JoinGroupResponseMember;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupResponseData.MemberResponse;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Creates the responses of the classic group protocol. */
public final class ClassicGroupResponses {
    /** The member ID of a response that has none. */
    static final String NO_MEMBER_ID = "";

    private ClassicGroupResponses() {}

    public static JoinGroupResponseData joinError(String memberId, Errors error) {
        return new JoinGroupResponseData()
                .setMemberId(memberId)
                .setProtocolName(null)
                .setErrorCode(error.code());
    }

    /** The response for a member of the current generation. The leader also gets the subscriptions of all members. */
    static JoinGroupResponseData joined(ClassicGroup group, String memberId) {
        return joined(group, memberId, group.leader())
                .setMembers(group.isLeader(memberId) ? members(group) : List.of());
    }

    /** As {@link #joined(ClassicGroup, String)}, but without subscriptions and with a given leader. */
    static JoinGroupResponseData joined(ClassicGroup group, String memberId, @Nullable String leader) {
        return new JoinGroupResponseData()
                .setMemberId(memberId)
                .setGenerationId(group.generation())
                .setProtocolType(group.protocolType())
                .setProtocolName(group.protocol())
                .setLeader(leader == null ? NO_MEMBER_ID : leader);
    }

    private static List<JoinGroupResponseMember> members(ClassicGroup group) {
        return group.members().all().stream()
                .map(member -> new JoinGroupResponseMember()
                        .setMemberId(member.memberId())
                        .setGroupInstanceId(member.groupInstanceId())
                        .setMetadata(member.metadata(group.protocol()).bytes()))
                .toList();
    }

    public static SyncGroupResponseData syncError(Errors error) {
        return new SyncGroupResponseData().setErrorCode(error.code());
    }

    static SyncGroupResponseData synced(ClassicGroup group, ImmutableBytes assignment) {
        return new SyncGroupResponseData()
                .setProtocolType(group.protocolType())
                .setProtocolName(group.protocol())
                .setAssignment(assignment.bytes());
    }

    public static HeartbeatResponseData heartbeat(Errors error) {
        return new HeartbeatResponseData().setErrorCode(error.code());
    }

    public static LeaveGroupResponseData leaveError(Errors error) {
        return new LeaveGroupResponseData().setErrorCode(error.code());
    }

    static MemberResponse left(String memberId, @Nullable String groupInstanceId, Errors error) {
        return new MemberResponse()
                .setMemberId(memberId)
                .setGroupInstanceId(groupInstanceId)
                .setErrorCode(error.code());
    }
}
