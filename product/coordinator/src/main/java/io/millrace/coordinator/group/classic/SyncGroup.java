package io.millrace.coordinator.group.classic;

import io.millrace.coordinator.ReplyHandle;
import io.millrace.coordinator.group.GroupShardCommand.Sync;
import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.ClassicGroupMember;
import io.millrace.coordinator.group.state.ClassicGroupState.CompletingRebalance;
import io.millrace.coordinator.group.state.ClassicGroupState.PreparingRebalance;
import io.millrace.coordinator.group.state.ClassicGroupState.Stable;
import io.millrace.coordinator.record.ImmutableBytes;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Serves SyncGroup, versions 0 to 5: the leader sends the assignment of all members, the others wait for theirs. The
 * group becomes stable and the members get their responses when the assignment is committed to the log.
 */
public final class SyncGroup {
    private SyncGroup() {}

    public static void sync(ClassicGroupUpdate update, Sync command) {
        SyncGroupRequestData request = command.request();
        Errors error = validate(update.group(), request);
        if (error != Errors.NONE) {
            update.reply(command.replyHandle(), ClassicGroupResponses.syncError(error));
            return;
        }
        update.replaceGroup(update.group().withoutPendingSync(request.memberId()));
        if (update.group().state() instanceof Stable) {
            ClassicGroupMember member =
                    Objects.requireNonNull(update.group().members().get(request.memberId()));
            update.reply(command.replyHandle(), ClassicGroupResponses.synced(update.group(), member.assignment()));
        } else {
            waitForAssignment(update, request.memberId(), command.replyHandle());
            if (update.group().isLeader(request.memberId())) {
                assign(update, request);
            }
        }
    }

    private static Errors validate(ClassicGroup group, SyncGroupRequestData request) {
        Errors error = group.validateMember(request.memberId(), request.groupInstanceId());
        if (error != Errors.NONE) {
            return error;
        }
        if (request.generationId() != group.generation()) {
            return Errors.ILLEGAL_GENERATION;
        }
        if (isOther(request.protocolType(), group.protocolType())
                || isOther(request.protocolName(), group.protocol())) {
            return Errors.INCONSISTENT_GROUP_PROTOCOL;
        }
        return group.state() instanceof PreparingRebalance ? Errors.REBALANCE_IN_PROGRESS : Errors.NONE;
    }

    /** Compares a protocol of the request with that of the group. Requests before version 5 have none. */
    private static boolean isOther(@Nullable String requested, @Nullable String actual) {
        return requested != null && actual != null && !requested.equals(actual);
    }

    private static void waitForAssignment(
            ClassicGroupUpdate update, String memberId, ReplyHandle<SyncGroupResponseData> replyHandle) {
        ClassicGroupMember member =
                Objects.requireNonNull(update.group().members().get(memberId));
        if (member.pendingSync() != null) {
            update.reply(member.pendingSync(), ClassicGroupResponses.syncError(Errors.REBALANCE_IN_PROGRESS));
        }
        update.replaceGroup(update.group().withMember(member.withPendingSync(replyHandle)));
    }

    /** Stores the leader's assignment and answers the pending SyncGroup requests. */
    private static void assign(ClassicGroupUpdate update, SyncGroupRequestData request) {
        if (!(update.group().state() instanceof CompletingRebalance completing)) {
            throw new IllegalStateException("Group " + update.group().groupId() + " got an assignment in state "
                    + update.group().stateName());
        }
        Map<String, ImmutableBytes> assignments = new HashMap<>();
        request.assignments()
                .forEach(member -> assignments.put(member.memberId(), ImmutableBytes.of(member.assignment())));
        ClassicGroup stable = update.group().transitionTo(new Stable(completing.pendingSync()), update.wallMs());
        update.replaceGroup(stable.withMembers(stable.members().map(member -> {
            ImmutableBytes assignment = assignments.getOrDefault(member.memberId(), ImmutableBytes.EMPTY);
            return replyToPendingSync(update, stable, member.withAssignment(assignment));
        })));
        update.appendGroup();
    }

    private static ClassicGroupMember replyToPendingSync(
            ClassicGroupUpdate update, ClassicGroup group, ClassicGroupMember member) {
        if (member.pendingSync() == null) {
            return member;
        }
        update.reply(member.pendingSync(), ClassicGroupResponses.synced(group, member.assignment()));
        return update.renewSession(member.withPendingSync(null));
    }
}
