package io.millrace.metadata.legacy;

/**
 * Version 3 of the binary format of cluster images, in the notation of {@code CommandFormatV1}: {@link ImageFormatV2} with the users at the end. It
 * is only written if there are users, so that older brokers can read the images of clusters at their feature level. {@code bytes} is an int32
 * length and that many bytes.
 *
 * <pre>
 * image      = ... as in version 2 ..., users [name string, credentials [mechanism int8, credential]]
 * credential = iterations int32, salt bytes, storedKey bytes, serverKey bytes
 * </pre>
 */
public final class ImageFormatV3 {
    public static final int VERSION = 3;

    public static final int MIN_USER_BYTES = 4 + 4;
    public static final int MIN_CREDENTIAL_BYTES = 1 + 4 + 3 * 4;

    private ImageFormatV3() {}
}
