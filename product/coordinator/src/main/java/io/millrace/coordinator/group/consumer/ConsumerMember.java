package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.group.record.CurrentAssignmentValue;
import io.millrace.coordinator.group.record.MemberMetadataValue;
import io.millrace.coordinator.group.record.MemberState;

/**
 * A member of a consumer group. Deadlines are steady-clock times in ms. They are not persistent: a new leader of the
 * shard starts all of them again.
 *
 * @param sessionDeadlineMs when the member is removed unless it sends a heartbeat; {@link #NO_DEADLINE} until the
 *     session starts
 * @param rebalanceDeadlineMs when the member is removed unless it has revoked partitions or rejoined;
 *     {@link #NO_DEADLINE} if it need not
 */
public record ConsumerMember(
        String memberId,
        MemberMetadataValue metadata,
        CurrentAssignmentValue assignment,
        long sessionDeadlineMs,
        long rebalanceDeadlineMs) {
    public static final long NO_DEADLINE = Long.MAX_VALUE;

    /** Member epoch of a static member that has left temporarily. */
    static final int TEMPORARILY_LEFT = -2;

    static ConsumerMember create(String memberId) {
        return new ConsumerMember(
                memberId, MemberMetadataValue.EMPTY, CurrentAssignmentValue.NONE, NO_DEADLINE, NO_DEADLINE);
    }

    public int epoch() {
        return assignment.memberEpoch();
    }

    /** Whether the member uses the classic protocol. */
    public boolean isClassic() {
        return metadata.classic() != null;
    }

    public boolean hasTemporarilyLeft() {
        return epoch() == TEMPORARILY_LEFT;
    }

    boolean isReconciled(int assignmentEpoch) {
        return assignment.state() == MemberState.STABLE && epoch() == assignmentEpoch;
    }

    ConsumerMember withMetadata(MemberMetadataValue newMetadata) {
        return new ConsumerMember(memberId, newMetadata, assignment, sessionDeadlineMs, rebalanceDeadlineMs);
    }

    ConsumerMember withAssignment(CurrentAssignmentValue newAssignment) {
        return new ConsumerMember(memberId, metadata, newAssignment, sessionDeadlineMs, rebalanceDeadlineMs);
    }

    ConsumerMember withSessionDeadline(long deadlineMs) {
        return new ConsumerMember(memberId, metadata, assignment, deadlineMs, rebalanceDeadlineMs);
    }

    ConsumerMember withRebalanceDeadline(long deadlineMs) {
        return new ConsumerMember(memberId, metadata, assignment, sessionDeadlineMs, deadlineMs);
    }
}
