package io.millrace.metadata.legacy;

/**
 * Version 2 of the binary format of cluster images, in the notation of {@code CommandFormatV1}. It differs from {@link ImageFormatV1} in brokers,
 * which have the format of {@code CommandFormatV2}, in partitions, and in the list of members at the end. Most partitions have no recovery,
 * reassignment or known directories, and end with {@code more = 0}.
 *
 * <pre>
 * image      = ... as in version 1 ..., members [id int32, directory uuid, address string, rack string, mayVote int8]
 * partition  = replicas [int32], inSync [int32], leader int32, leaderEpoch int32, partitionEpoch int32, more int8: 0 or 1,
 *              if 1: eligible [int32], lastLeader [int32], recovering int8, adding [int32], removing [int32],
 *                    directories [uuid]
 * </pre>
 */
public final class ImageFormatV2 {
    public static final int VERSION = 2;

    public static final int MIN_BROKER_BYTES = 4 + 16 + 8 + 4 + 4 + 4 + 4 + 4 + 1;
    public static final int MIN_MEMBER_BYTES = 4 + 16 + 4 + 4 + 1;
    public static final int MIN_PARTITION_BYTES = ImageFormatV1.MIN_PARTITION_BYTES + 1;

    private ImageFormatV2() {}
}
