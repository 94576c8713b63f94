package io.millrace.broker.api.records;

import io.millrace.protocol.state.HeapSizes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * An incremental fetch session (KIP-227): remembers the partitions that a client fetches, so that its requests only
 * contain changes. Partitions are read in their order in the session; those that returned records move to the end.
 * Guarded by its own lock.
 */
final class FetchSession {
    private static final int PARTITION_BYTES = 190;

    private final int id;
    private final boolean usesTopicIds;
    private final long createdMs;
    private final Map<FetchedPartition.Key, FetchedPartition> partitions = new LinkedHashMap<>();
    private int epoch = 1;
    private volatile long lastUsedMs;
    private volatile int size;
    private volatile long heapBytes;

    FetchSession(int id, boolean usesTopicIds, List<FetchedPartition> initialPartitions, long nowMs) {
        this.id = id;
        this.usesTopicIds = usesTopicIds;
        this.createdMs = nowMs;
        this.lastUsedMs = nowMs;
        initialPartitions.forEach(partition -> partitions.put(partition.key(), partition));
        this.size = partitions.size();
        this.heapBytes = heapBytes(initialPartitions);
    }

    static long heapBytes(List<FetchedPartition> partitions) {
        return HeapSizes.sum(partitions, FetchSession::heapBytes);
    }

    private static long heapBytes(@Nullable FetchedPartition partition) {
        return partition == null ? 0 : PARTITION_BYTES + HeapSizes.of(partition.topic());
    }

    /** The estimated heap of the session. */
    long heapBytes() {
        return heapBytes;
    }

    int id() {
        return id;
    }

    long createdMs() {
        return createdMs;
    }

    long lastUsedMs() {
        return lastUsedMs;
    }

    int size() {
        return size;
    }

    /** Epochs start at 1 again after the largest integer. */
    static int nextEpoch(int epoch) {
        return epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
    }

    /** Applies the changes of an incremental request. If there is an error, the session stays as it is. */
    synchronized Errors update(FetchRequestData request, boolean byTopicId, long nowMs) {
        if (request.sessionEpoch() != epoch) {
            return Errors.INVALID_FETCH_SESSION_EPOCH;
        }
        if (byTopicId != usesTopicIds) {
            return Errors.FETCH_SESSION_TOPIC_ID_ERROR;
        }
        long bytes = heapBytes;
        for (FetchTopic topic : request.topics()) {
            for (FetchPartition requested : topic.partitions()) {
                bytes += heapBytes(addOrUpdate(topic, requested));
            }
        }
        for (ForgottenTopic topic : request.forgottenTopicsData()) {
            for (int index : topic.partitions()) {
                bytes -= heapBytes(partitions.remove(key(topic.topic(), topic.topicId(), index)));
            }
        }
        heapBytes = bytes;
        size = partitions.size();
        epoch = nextEpoch(epoch);
        lastUsedMs = nowMs;
        return Errors.NONE;
    }

    /** Returns the partition if it is new. */
    private @Nullable FetchedPartition addOrUpdate(FetchTopic topic, FetchPartition requested) {
        FetchedPartition existing = partitions.get(key(topic.topic(), topic.topicId(), requested.partition()));
        if (existing != null) {
            existing.update(requested);
            return null;
        }
        FetchedPartition added = new FetchedPartition(topic, requested);
        partitions.put(added.key(), added);
        return added;
    }

    private static FetchedPartition.Key key(String topic, Uuid topicId, int partition) {
        return new FetchedPartition.Key(topic, topicId, partition);
    }

    synchronized List<FetchedPartition> partitions() {
        return new ArrayList<>(partitions.values());
    }

    /**
     * False if the session has received another request since the one with this epoch. The response would be out of
     * date.
     */
    synchronized boolean isLatestRequest(int requestEpoch) {
        return epoch == nextEpoch(requestEpoch);
    }

    /** Returns whether the result has to be sent, and records it as sent. */
    synchronized boolean recordSent(FetchedPartition partition, PartitionData result) {
        boolean changed = partition.recordSent(result);
        if (changed && result.records().sizeInBytes() > 0 && partitions.remove(partition.key(), partition)) {
            partitions.put(partition.key(), partition);
        }
        return changed;
    }
}
