package io.millrace.coordinator.group.record;

import java.util.Set;

/**
 * The partitions that a share group member reads. Other members may read the same ones.
 *
 * @param previousEpoch still accepted, as the response with the current epoch may have been lost
 */
public record ShareMemberAssignment(int epoch, int previousEpoch, Set<AssignedPartition> partitions) {
    /** The assignment of a member that has just joined. */
    public static final ShareMemberAssignment NONE = new ShareMemberAssignment(0, 0, Set.of());

    public ShareMemberAssignment {
        partitions = Set.copyOf(partitions);
    }
}
