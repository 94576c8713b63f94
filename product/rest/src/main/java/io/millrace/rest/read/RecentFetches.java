package io.millrace.rest.read;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.millrace.metadata.TopicImage;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Keeps fetched records for a moment, so that all streams at the same offset need one fetch. It checks no permission. Safe for any thread. */
final class RecentFetches {
    private static final int ENTRY_BYTES = 400;
    private static final int TRANSACTION_BYTES = 40;

    private final Cache<Key, PartitionData> fetches = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .expireAfterWrite(Duration.ofSeconds(2))
            .maximumWeight(Math.min(16 << 20, Runtime.getRuntime().maxMemory() / 64))
            .<Key, PartitionData>weigher((_, data) -> ENTRY_BYTES
                    + data.records().sizeInBytes()
                    + TRANSACTION_BYTES
                            * (data.abortedTransactions() == null
                                    ? 0
                                    : data.abortedTransactions().size()))
            .build();

    private record Key(Uuid topicId, int partition, int leaderEpoch, long offset) {
        Key(TopicImage topic, int partition, long offset) {
            this(topic.id(), partition, topic.partitions().get(partition).leaderEpoch(), offset);
        }
    }

    @Nullable
    PartitionData find(TopicImage topic, int partition, long offset) {
        return fetches.getIfPresent(new Key(topic, partition, offset));
    }

    /** Copies the records, which would otherwise keep their whole response on the heap. */
    void add(TopicImage topic, long offset, PartitionData data) {
        if (data.records() instanceof MemoryRecords records && records.sizeInBytes() > 0) {
            fetches.put(
                    new Key(topic, data.partitionIndex(), offset),
                    data.duplicate()
                            .setRecords(
                                    MemoryRecords.readableRecords(ByteBuffer.wrap(Utils.toArray(records.buffer())))));
        }
    }
}
