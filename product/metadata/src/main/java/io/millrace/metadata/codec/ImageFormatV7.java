package io.millrace.metadata.codec;

/**
 * Version 7 of a whole image, in the notation of {@link CommandFormatV1}: {@link ImageFormatV6} followed by the state of feature level 9.
 * It is written only if there is such state.
 *
 * <pre>
 * image = ... as in version 6 ..., discarded [topicId uuid]
 * </pre>
 */
final class ImageFormatV7 {
    static final int VERSION = 7;

    private ImageFormatV7() {}
}
