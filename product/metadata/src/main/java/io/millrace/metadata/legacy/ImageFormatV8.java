package io.millrace.metadata.legacy;

/**
 * Version 8 of a whole image, in the notation of {@code CommandFormatV1}: {@link ImageFormatV7} followed by the groups of users. It is
 * written only if there are any.
 *
 * <pre>
 * image = ... as in version 7 ..., [user string, [group string]], inactive [group string]
 * </pre>
 */
public final class ImageFormatV8 {
    public static final int VERSION = 8;
    public static final int MIN_USER_BYTES = 4 + 4;

    private ImageFormatV8() {}
}
