package io.millrace.api.queues;

import io.millrace.metadata.TopicImage;
import io.millrace.protocol.operation.OperationType;
import java.util.List;
import java.util.Optional;

/** Lists which records the dead letters of a share group name, one page of one partition of its dead-letter topic at a time. */
public final class ListDeadLettersCall {
    public static final OperationType<Request, Page> TYPE =
            OperationType.json("ListDeadLetters", Request.class, Page.class);

    /**
     * @param endOffset excluded; it may lie behind the end of the log
     * @param copiedSinceMs older letters from before a copy count as handled. Without it, letters from before a copy are refused until a
     *     redrive has passed them
     */
    public record Request(String group, int partition, long offset, long endOffset, Optional<Long> copiedSinceMs) {}

    /** @param topicId empty if the letters have none, and the topic does not exist */
    public record Source(String topic, String topicId, int partition) {
        public boolean isIn(TopicImage image) {
            return topicId.equals(image.id().toString()) && image.hasPartition(partition);
        }
    }

    public record Letters(Source source, List<Letter> letters) {}

    /**
     * The id, the number of partitions and the offsets are those of the dead-letter topic.
     *
     * @param expired on the first page, the letters that were deleted before a redrive has reached them. They may belong to other groups
     */
    public record Page(
            String topicId, int partitions, long nextOffset, long endOffset, List<Letters> bySource, long expired) {}

    /** The offset of a dead letter, and that of the record that it names. */
    public record Letter(long offset, long recordOffset) {
        public static final long NO_RECORD = -1;

        /** A letter that the redrive only passes, because it was handled in another cluster. */
        public static Letter handled(long offset) {
            return new Letter(offset, NO_RECORD);
        }
    }

    private ListDeadLettersCall() {}
}
