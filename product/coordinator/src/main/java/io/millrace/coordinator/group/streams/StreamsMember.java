package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.group.record.MemberState;
import io.millrace.coordinator.group.record.StreamsMemberAssignment;
import io.millrace.coordinator.group.record.StreamsMemberMetadata;

/**
 * A member of a streams group: a stream thread of the application. Deadlines are steady-clock times in ms. They are not
 * persistent: a new leader of the shard starts them again.
 *
 * @param sessionDeadlineMs when the member is removed unless it sends a heartbeat; {@link #NO_DEADLINE} until its
 *     session starts
 * @param rebalanceDeadlineMs when the member is removed unless it has given up tasks; {@link #NO_DEADLINE} if it need
 *     not
 */
public record StreamsMember(
        String memberId,
        StreamsMemberMetadata metadata,
        StreamsMemberAssignment assignment,
        long sessionDeadlineMs,
        long rebalanceDeadlineMs,
        TaskOffsets taskOffsets) {
    static final long NO_DEADLINE = Long.MAX_VALUE;

    /** Member epoch of a static member that has left temporarily. */
    static final int TEMPORARILY_LEFT = -2;

    static StreamsMember create(String memberId) {
        return new StreamsMember(
                memberId,
                StreamsMemberMetadata.EMPTY,
                StreamsMemberAssignment.NONE,
                NO_DEADLINE,
                NO_DEADLINE,
                TaskOffsets.NONE);
    }

    int epoch() {
        return assignment.epoch();
    }

    boolean isReconciled(int assignmentEpoch) {
        return assignment.state() == MemberState.STABLE && epoch() == assignmentEpoch;
    }

    StreamsMember withMetadata(StreamsMemberMetadata next) {
        return new StreamsMember(memberId, next, assignment, sessionDeadlineMs, rebalanceDeadlineMs, taskOffsets);
    }

    StreamsMember withAssignment(StreamsMemberAssignment next) {
        return new StreamsMember(memberId, metadata, next, sessionDeadlineMs, rebalanceDeadlineMs, taskOffsets);
    }

    StreamsMember withTaskOffsets(TaskOffsets next) {
        return new StreamsMember(memberId, metadata, assignment, sessionDeadlineMs, rebalanceDeadlineMs, next);
    }

    StreamsMember withSessionDeadline(long deadlineMs) {
        return new StreamsMember(memberId, metadata, assignment, deadlineMs, rebalanceDeadlineMs, taskOffsets);
    }

    StreamsMember withRebalanceDeadline(long deadlineMs) {
        return new StreamsMember(memberId, metadata, assignment, sessionDeadlineMs, deadlineMs, taskOffsets);
    }
}
