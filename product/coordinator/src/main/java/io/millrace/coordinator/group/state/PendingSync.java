package io.millrace.coordinator.group.state;

import java.util.Collection;
import org.pcollections.HashTreePSet;
import org.pcollections.PSet;

/**
 * The members of a generation that have not sent SyncGroup yet.
 *
 * @param memberIds IDs of these members
 * @param deadlineMs when they are removed, steady clock; without effect if there are none
 */
public record PendingSync(PSet<String> memberIds, long deadlineMs) {
    public static final PendingSync NONE = new PendingSync(HashTreePSet.empty(), Long.MAX_VALUE);

    public static PendingSync of(Collection<String> memberIds, long deadlineMs) {
        return new PendingSync(HashTreePSet.from(memberIds), deadlineMs);
    }

    PendingSync without(String memberId) {
        return new PendingSync(memberIds.minus(memberId), deadlineMs);
    }
}
