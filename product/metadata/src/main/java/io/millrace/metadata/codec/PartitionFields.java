package io.millrace.metadata.codec;

import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.PartitionImage.Reassignment;
import io.millrace.metadata.PartitionImage.Recovery;
import java.util.List;

/** Reads and writes the partitions of an image, in the formats of {@link ImageFormatV1} and {@link ImageFormatV2}. */
final class PartitionFields {
    private PartitionFields() {}

    static void write(MetadataWriter out, PartitionImage partition) {
        out.ints(partition.replicas())
                .ints(partition.inSync())
                .int32(partition.leader())
                .int32(partition.leaderEpoch())
                .int32(partition.partitionEpoch())
                .bool(hasMore(partition));
        if (hasMore(partition)) {
            out.ints(partition.recovery().eligible())
                    .ints(partition.recovery().lastLeader())
                    .bool(partition.recovery().recovering())
                    .ints(partition.reassignment().adding())
                    .ints(partition.reassignment().removing())
                    .list(partition.directories(), out::uuid);
        }
    }

    private static boolean hasMore(PartitionImage partition) {
        return !partition.recovery().equals(Recovery.NONE)
                || !partition.reassignment().equals(Reassignment.NONE)
                || !partition.directories().isEmpty();
    }

    static PartitionImage read(MetadataReader in) {
        PartitionImage basic = readV1(in);
        if (!in.bool()) {
            return basic;
        }
        List<Integer> eligible = in.ints();
        List<Integer> lastLeader = in.ints();
        Recovery recovery = new Recovery(eligible, lastLeader, in.bool());
        List<Integer> adding = in.ints();
        Reassignment reassignment = new Reassignment(adding, in.ints());
        return new PartitionImage(
                basic.replicas(),
                basic.inSync(),
                basic.leader(),
                basic.leaderEpoch(),
                basic.partitionEpoch(),
                recovery,
                reassignment,
                in.list(CommandFormatV1.UUID_BYTES, in::uuid));
    }

    static PartitionImage readV1(MetadataReader in) {
        List<Integer> replicas = in.ints();
        List<Integer> inSync = in.ints();
        int leader = in.int32();
        int leaderEpoch = in.int32();
        return new PartitionImage(replicas, inSync, leader, leaderEpoch, in.int32());
    }
}
