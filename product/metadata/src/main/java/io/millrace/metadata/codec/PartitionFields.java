package io.millrace.metadata.codec;

import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.PartitionImage.Reassignment;
import io.millrace.metadata.PartitionImage.Recovery;
import io.millrace.metadata.legacy.ImageFormatV1;
import io.millrace.metadata.legacy.ImageFormatV2;
import io.millrace.metadata.legacy.ImageFormatV5;
import java.util.List;

/** Reads and writes the partitions of an image, in the formats of {@link ImageFormatV1}, {@link ImageFormatV2} and {@link ImageFormatV5}. */
final class PartitionFields {
    private static final int BASIC = 0;
    private static final int MORE = 1;
    private static final int MORE_AND_DAMAGE = 2;

    private PartitionFields() {}

    static void write(MetadataWriter out, PartitionImage partition) {
        int fields = fields(partition);
        out.ints(partition.replicas())
                .ints(partition.inSync())
                .int32(partition.leader())
                .int32(partition.leaderEpoch())
                .int32(partition.partitionEpoch())
                .int8(fields);
        if (fields == MORE_AND_DAMAGE) {
            out.ints(partition.recovery().damaged());
        }
        if (fields != BASIC) {
            out.ints(partition.recovery().eligible())
                    .ints(partition.recovery().lastLeader())
                    .bool(partition.recovery().recovering())
                    .ints(partition.reassignment().adding())
                    .ints(partition.reassignment().removing())
                    .list(partition.directories(), out::uuid);
        }
    }

    private static int fields(PartitionImage partition) {
        if (!partition.recovery().damaged().isEmpty()) {
            return MORE_AND_DAMAGE;
        }
        return hasMore(partition) ? MORE : BASIC;
    }

    private static boolean hasMore(PartitionImage partition) {
        return !partition.recovery().equals(Recovery.NONE)
                || !partition.reassignment().equals(Reassignment.NONE)
                || !partition.directories().isEmpty();
    }

    static PartitionImage read(MetadataReader in) {
        PartitionImage basic = readV1(in);
        int fields = in.int8();
        if (fields == BASIC) {
            return basic;
        }
        if (fields != MORE && fields != MORE_AND_DAMAGE) {
            throw new MetadataFormatException(
                    "Damaged metadata: " + fields + " instead of the kind of a partition's fields");
        }
        List<Integer> damaged = fields == MORE_AND_DAMAGE ? in.ints() : List.of();
        List<Integer> eligible = in.ints();
        List<Integer> lastLeader = in.ints();
        Recovery recovery = new Recovery(eligible, lastLeader, in.bool(), damaged);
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
