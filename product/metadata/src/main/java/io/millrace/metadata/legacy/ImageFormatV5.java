package io.millrace.metadata.legacy;

/**
 * Version 5 of a whole image, in the notation of {@code CommandFormatV1}: {@link ImageFormatV4} followed by the state of feature level 7.
 * It is written only if there is such state. {@code MoveFields} numbers the kinds, causes and states.
 *
 * <pre>
 * image  = ... as in version 4 ..., moves, deleted
 * moves  = onByDefault int8, inProgress [topicId uuid, [partition int32, kind int8, original [int32]]], latestBatch [batch] (at most one),
 *          outages [outage], maintenance [brokerId int32, sinceMs int64], withFailedDisk [brokerId int32]
 * batch  = version int64, kind int8, reason string, partitions int32
 * outage = brokerId int32, cause int8, elapsedMs int64, state int8
 *
 * deleted  = [currentId uuid, [deletion]], kept [topic, configs [key string, value string], deletedMs int64]
 * deletion = topicId uuid, name string, timeMs int64, lastLeaderEpoch int32, [outcome]
 * outcome  = producerId int64, producerEpoch int32, commit int8, coordinatorEpoch int32, transactionVersion int32
 * </pre>
 *
 * In a partition with damaged replicas, the byte that announces further fields is 2, and {@code damaged [int32]} comes first among them.
 */
public final class ImageFormatV5 {
    public static final int VERSION = 5;

    public static final int MIN_TOPIC_MOVES_BYTES = 16 + 4;
    public static final int MIN_MOVE_BYTES = 4 + 1 + 4;
    public static final int MIN_BATCH_BYTES = 8 + 1 + 4 + 4;
    public static final int OUTAGE_BYTES = 4 + 1 + 8 + 1;
    public static final int MAINTENANCE_BYTES = 4 + 8;

    private ImageFormatV5() {}
}
