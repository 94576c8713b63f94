package io.millrace.coordinator.group.share;

import io.millrace.coordinator.group.record.ShareMemberAssignment;
import io.millrace.coordinator.group.record.ShareMemberMetadata;

/**
 * A member of a share group.
 *
 * @param sessionDeadlineMs steady-clock time at which the member is removed unless it sends a heartbeat;
 *     {@link #NO_DEADLINE} until its session starts. Not persistent
 */
public record ShareMember(
        String memberId, ShareMemberMetadata metadata, ShareMemberAssignment assignment, long sessionDeadlineMs) {
    static final long NO_DEADLINE = Long.MAX_VALUE;

    static ShareMember create(String memberId) {
        return new ShareMember(memberId, ShareMemberMetadata.EMPTY, ShareMemberAssignment.NONE, NO_DEADLINE);
    }

    ShareMember withMetadata(ShareMemberMetadata next) {
        return new ShareMember(memberId, next, assignment, sessionDeadlineMs);
    }

    ShareMember withAssignment(ShareMemberAssignment next) {
        return new ShareMember(memberId, metadata, next, sessionDeadlineMs);
    }

    ShareMember withSessionDeadline(long deadlineMs) {
        return new ShareMember(memberId, metadata, assignment, deadlineMs);
    }
}
