package io.millrace.remote.log;

import org.apache.kafka.common.TopicPartition;

/**
 * Offsets of a remote log that cannot be read, because objects are missing or damaged.
 *
 * @param key the first of these objects
 * @param cause a sentence about that object, without a full stop
 */
public record UnreadableRange(long startOffset, long endOffset, String key, String cause) {
    public boolean overlaps(long fromOffset, long toOffset) {
        return startOffset < toOffset && fromOffset < endOffset;
    }

    /** Returns two sentences that name the offsets and the cause. */
    public String describe(TopicPartition partition) {
        return "The records of " + partition + " at offsets " + startOffset + " to " + (endOffset - 1)
                + " cannot be read from the object store. " + cause + '.';
    }
}
