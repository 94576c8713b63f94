package io.millrace.metadata.codec;

/**
 * Version 9 of a whole image, in the notation of {@link CommandFormatV1}: version 8 followed by the typed state. It is written from feature
 * level 12 on, and its configuration has only what users set.
 *
 * <pre>
 * image  = ... as in version 8 ..., state, ofDeletedTopics [topicId uuid, state, heapBytes int64]
 * state  = [change], sorted by their bytes
 * change = part int32, key, [value] (at most one)
 * </pre>
 *
 * {@link ValueFields} writes keys and values, with the types that {@code StateParts} declares.
 */
final class ImageFormatV9 {
    static final int VERSION = 9;
    static final int MIN_CHANGE_BYTES = 4 + 4;
    static final int MIN_DELETED_TOPIC_BYTES = 16 + 4 + 8;

    private ImageFormatV9() {}
}
