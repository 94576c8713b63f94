package io.millrace.coordinator.group.classic;

import io.millrace.coordinator.group.GroupShardCommand.Heartbeat;
import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.ClassicGroupMember;
import io.millrace.coordinator.group.state.ClassicGroupState.PreparingRebalance;
import java.util.Objects;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.protocol.Errors;

/** Serves Heartbeat, versions 0 to 4: renews the member's session, and tells the member when it must join again. */
public final class GroupHeartbeat {
    private GroupHeartbeat() {}

    public static void heartbeat(ClassicGroupUpdate update, Heartbeat command) {
        Errors error = validate(update.group(), command.request());
        if (error == Errors.NONE || error == Errors.REBALANCE_IN_PROGRESS) {
            renewSession(update, command.request().memberId());
        }
        update.reply(command.replyHandle(), ClassicGroupResponses.heartbeat(error));
    }

    private static Errors validate(ClassicGroup group, HeartbeatRequestData request) {
        Errors error = group.validateMember(request.memberId(), request.groupInstanceId());
        if (error != Errors.NONE) {
            return error;
        }
        if (request.generationId() != group.generation()) {
            return Errors.ILLEGAL_GENERATION;
        }
        return group.state() instanceof PreparingRebalance ? Errors.REBALANCE_IN_PROGRESS : Errors.NONE;
    }

    /** Restarts the session timeout of a member, which must exist. */
    public static void renewSession(ClassicGroupUpdate update, String memberId) {
        ClassicGroupMember member =
                Objects.requireNonNull(update.group().members().get(memberId));
        update.replaceGroup(update.group().withMember(update.renewSession(member)));
    }
}
