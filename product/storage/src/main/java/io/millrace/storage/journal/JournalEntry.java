package io.millrace.storage.journal;

import java.nio.ByteBuffer;
import org.apache.kafka.common.TopicIdPartition;

/**
 * New bytes of a segment.
 *
 * @param segmentBaseOffset identifies the segment
 * @param position position of the bytes in the segment's file
 * @param endOffset offset after the last record
 * @param bytes whole batches
 */
public record JournalEntry(
        TopicIdPartition partition, long segmentBaseOffset, int position, long endOffset, ByteBuffer bytes) {

    /** Whether it has no bytes, and instead discards all earlier entries of its log. */
    public boolean isDiscard() {
        return position == JournalFormatV3.DISCARD_POSITION;
    }
}
