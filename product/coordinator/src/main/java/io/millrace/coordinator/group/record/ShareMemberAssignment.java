package io.millrace.coordinator.group.record;

import io.millrace.coordinator.record.RecordFieldReader;
import io.millrace.coordinator.record.RecordFieldWriter;
import java.util.Set;

/**
 * The partitions that a share group member reads. Other members may read the same ones.
 *
 * @param previousEpoch still accepted, as the response with the current epoch may have been lost
 */
public record ShareMemberAssignment(int epoch, int previousEpoch, Set<AssignedPartition> partitions) {
    /** The assignment of a member that has just joined. */
    public static final ShareMemberAssignment NONE = new ShareMemberAssignment(0, 0, Set.of());

    /** The only state: members of share groups never wait for each other. */
    private static final int STABLE = 0;

    public ShareMemberAssignment {
        partitions = Set.copyOf(partitions);
    }

    void write(RecordFieldWriter out) {
        out.int32(epoch).int32(previousEpoch).int8(STABLE);
        PartitionLists.write(out, partitions);
        out.unsignedVarint(0);
    }

    static ShareMemberAssignment read(RecordFieldReader in) {
        int epoch = in.int32();
        int previousEpoch = in.int32();
        in.skip(Byte.BYTES);
        return new ShareMemberAssignment(epoch, previousEpoch, PartitionLists.read(in));
    }
}
