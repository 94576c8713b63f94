package io.millrace.metadata.legacy;

/**
 * Version 6 of a whole image, in the notation of {@code CommandFormatV1}: {@link ImageFormatV5} followed by the state of tiered storage.
 * It is written only if there is such state.
 *
 * <pre>
 * image         = ... as in version 5 ..., [topicId uuid, folder string, generation int64, [partition]],
 *                 discarded [folder string, version int64], restorePoints
 * partition     = index int32, committed, hasSweep int8, committed (only with hasSweep), sweptStart int64, sweptEnd int64
 * committed     = remoteLog, version int64
 * remoteLog     = manifest string, startOffset int64, endOffset int64, lastLeaderEpoch int32, sizeInBytes int64, inheritedBytes int64,
 *                 segmentCount int64, maxTimestampMs int64, oldestEndOffset int64, oldestSizeInBytes int64, oldestTimestampMs int64
 * restorePoints = [keptPoint], begun int64, hasOrigin int8, origin (only with hasOrigin)
 * keptPoint     = number int64, timeMs int64, complete int8
 * origin        = clusterId uuid, point int64, timeMs int64, producerIds int64, complete int8, running int8
 * </pre>
 */
public final class ImageFormatV6 {
    public static final int VERSION = 6;

    public static final int MIN_TOPIC_BYTES = 16 + 4 + 8 + 4;
    public static final int MIN_LOG_BYTES = 4 + 4 + 9 * 8;
    public static final int MIN_DISCARDED_BYTES = 4 + 8;

    private ImageFormatV6() {}
}
