package io.millrace.coordinator.group.classic;

import io.millrace.coordinator.group.GroupShardCommand.Leave;
import io.millrace.coordinator.group.state.ClassicGroupMembers;
import io.millrace.coordinator.group.state.ClassicGroupState.CompletingRebalance;
import io.millrace.coordinator.group.state.ClassicGroupState.PreparingRebalance;
import io.millrace.coordinator.group.state.ClassicGroupState.Stable;
import java.util.function.Function;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Serves LeaveGroup, versions 0 to 5. Up to version 2 a request names one member, from version 3 on several. Static
 * members can then be named by their instance ID alone (KIP-345).
 */
public record LeaveGroup(ClassicRebalance rebalance) {
    private static final int FIRST_VERSION_WITH_MEMBERS = 3;

    public void leave(ClassicGroupUpdate update, Leave command) {
        LeaveGroupResponseData response =
                response(command, member -> leave(update, member.memberId(), member.groupInstanceId()));
        boolean hasAnyLeft = response.members().isEmpty()
                ? response.errorCode() == Errors.NONE.code()
                : response.members().stream().anyMatch(member -> member.errorCode() == Errors.NONE.code());
        if (hasAnyLeft) {
            rebalance(update);
        }
        update.reply(command.replyHandle(), response);
    }

    /**
     * Creates the response in the version of the request.
     *
     * @param leave removes one member and returns the error code for it
     */
    public static LeaveGroupResponseData response(Leave command, Function<MemberIdentity, Errors> leave) {
        LeaveGroupRequestData request = command.request();
        if (command.client().apiVersion() < FIRST_VERSION_WITH_MEMBERS) {
            MemberIdentity member = new MemberIdentity().setMemberId(request.memberId());
            return ClassicGroupResponses.leaveError(leave.apply(member));
        }
        return new LeaveGroupResponseData()
                .setMembers(request.members().stream()
                        .map(member -> ClassicGroupResponses.left(
                                member.memberId(), member.groupInstanceId(), leave.apply(member)))
                        .toList());
    }

    private static Errors leave(ClassicGroupUpdate update, String memberId, @Nullable String instanceId) {
        ClassicGroupMembers members = update.group().members();
        if (memberId.equals(ClassicGroupResponses.NO_MEMBER_ID)) {
            String staticMember =
                    instanceId == null ? null : members.staticMembers().get(instanceId);
            return staticMember == null ? Errors.UNKNOWN_MEMBER_ID : remove(update, staticMember);
        }
        if (members.isPending(memberId)) {
            update.replaceGroup(update.group().withMembers(members.withoutPending(memberId)));
            return Errors.NONE;
        }
        Errors error = update.group().validateMember(memberId, instanceId);
        return error == Errors.NONE ? remove(update, memberId) : error;
    }

    private static Errors remove(ClassicGroupUpdate update, String memberId) {
        ClassicRebalance.remove(update, memberId);
        return Errors.NONE;
    }

    private void rebalance(ClassicGroupUpdate update) {
        switch (update.group().state()) {
            case Stable stable -> rebalance.prepareOrComplete(update);
            case CompletingRebalance completing -> rebalance.prepareOrComplete(update);
            case PreparingRebalance preparing -> rebalance.completeIfAllJoined(update);
            default -> {}
        }
    }
}
