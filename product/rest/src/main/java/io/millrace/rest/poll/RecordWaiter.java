package io.millrace.rest.poll;

import io.millrace.metadata.TopicImage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntToLongFunction;
import org.apache.kafka.common.Uuid;

/**
 * One wait of a request for records.
 *
 * @param group a share group; empty for a reader
 * @param offsets the next offset of each partition, or {@link #NOT_AWAITED}. Another thread calls it
 * @param woken completes with the partitions that have records; with none for any other reason
 */
public record RecordWaiter(
        Uuid topicId,
        int partitionCount,
        String group,
        IntToLongFunction offsets,
        CompletableFuture<List<Integer>> woken) {
    public static final long NOT_AWAITED = Long.MAX_VALUE;

    public RecordWaiter(TopicImage topic, String group, IntToLongFunction offsets) {
        this(topic.id(), topic.partitions().size(), group, offsets, new CompletableFuture<>());
    }

    long offset(int partition) {
        return offsets.applyAsLong(partition);
    }
}
