package io.millrace.metadata.legacy;

/**
 * Version 7 of a whole image, in the notation of {@code CommandFormatV1}: {@link ImageFormatV6} followed by the state of feature level 9.
 * It is written only if there is such state.
 *
 * <pre>
 * image = ... as in version 6 ..., discarded [topicId uuid], requests [id int64, plan, started int32, [result] (at most one)]
 * plan = broker int32, atOnce int32, bytesPerSecond int64, [topic string, partition int32, from [int32], to [int32], bytes int64]
 * result = cancelled int8, total int32, done int32, bytes int64
 * </pre>
 */
public final class ImageFormatV7 {
    public static final int VERSION = 7;

    public static final int MIN_REQUEST_BYTES = 2 * 8 + 5 * 4;
    public static final int MIN_STEP_BYTES = 4 * 4 + 8;
    public static final int RESULT_BYTES = 1 + 2 * 4 + 8;

    private ImageFormatV7() {}
}
