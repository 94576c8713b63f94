package io.millrace.broker.api.fetch;

import io.millrace.protocol.state.HeapSizes;
import io.millrace.replication.partition.FetchIsolation;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.LogPosition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * An incremental fetch session (KIP-227): remembers the partitions that a client fetches, so that its requests only
 * contain changes. Partitions are read in their order in the session; those that returned records move to the end.
 *
 * <p>A fetch reads only the partitions that are due: those that its request names, that have reported a change, or that were not idle at
 * the last fetch. So idle partitions cost it nothing.
 *
 * <p>Guarded by its own lock, which is taken before that of a partition. A follower may send a request while the one before it is still being
 * handled. Only the latest one changes the session.
 */
final class FetchSession {
    private static final int PARTITION_BYTES = 268;

    /** Idle partitions are read in turn at this interval, for what none reports: retention, and the replica that a consumer should prefer. */
    static final long REFRESH_INTERVAL_MS = 5_000;

    /** The partitions that are read at each interval. A larger session takes several intervals, so that its size costs nothing. */
    static final int REFRESHED_PARTITIONS = 50;

    private static final Comparator<FetchedPartition> READ_ORDER = Comparator.comparingLong(each -> each.order);

    private final int id;
    private final boolean usesTopicIds;
    private final long createdMs;

    /** In the order in which they are refreshed. */
    private final SequencedMap<FetchedPartition.Key, FetchedPartition> partitions = new LinkedHashMap<>();

    private final PartitionChanges changes = new PartitionChanges();
    private final List<FetchedPartition> due = new ArrayList<>();
    private long nextOrder;
    private @Nullable Conditions conditions;
    private long refreshedMs;
    private boolean closed;
    private int epoch = 1;
    private volatile long lastUsedMs;
    private volatile int size;
    private volatile long heapBytes;

    /**
     * What the results of all partitions depend on.
     *
     * @param imageVersion of the cluster metadata, which has the ACLs
     */
    record Conditions(FetchIsolation isolation, long imageVersion) {}

    FetchSession(int id, boolean usesTopicIds, List<FetchedPartition> initialPartitions, long nowMs) {
        this.id = id;
        this.usesTopicIds = usesTopicIds;
        this.createdMs = nowMs;
        this.lastUsedMs = nowMs;
        initialPartitions.forEach(this::add);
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
        changes.end();
        long bytes = heapBytes;
        for (FetchTopic topic : request.topics()) {
            for (FetchPartition requested : topic.partitions()) {
                bytes += heapBytes(addOrUpdate(topic, requested));
            }
        }
        for (ForgottenTopic topic : request.forgottenTopicsData()) {
            for (int index : topic.partitions()) {
                bytes -= heapBytes(forget(key(topic.topic(), topic.topicId(), index)));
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
            makeDue(existing);
            return null;
        }
        FetchedPartition added = new FetchedPartition(topic, requested);
        add(added);
        return added;
    }

    private void add(FetchedPartition partition) {
        partitions.put(partition.key(), partition);
        partition.order = nextOrder++;
        makeDue(partition);
    }

    private @Nullable FetchedPartition forget(FetchedPartition.Key key) {
        FetchedPartition forgotten = partitions.remove(key);
        if (forgotten != null) {
            forgotten.stopWatching();
            forgotten.isDue = false;
        }
        return forgotten;
    }

    private void makeDue(FetchedPartition partition) {
        if (!partition.isDue) {
            partition.isDue = true;
            due.add(partition);
        }
    }

    private static FetchedPartition.Key key(String topic, Uuid topicId, int partition) {
        return new FetchedPartition.Key(topic, topicId, partition);
    }

    /** False if the session has received another request since the one with this epoch. */
    private boolean isLatestRequest(int requestEpoch) {
        return epoch == nextEpoch(requestEpoch);
    }

    /** See {@link FetchContext#begin}. */
    synchronized void begin(int requestEpoch, FetchWait wait) {
        if (isLatestRequest(requestEpoch) && !closed) {
            changes.begin(wait);
        } else {
            wait.wake();
        }
    }

    /** See {@link FetchContext#partitionsToRead}. They stay due until {@link #recordSent}. */
    synchronized List<FetchedPartition> partitionsToRead(int requestEpoch, Conditions present, long nowMs) {
        if (!isLatestRequest(requestEpoch)) {
            return List.of();
        }
        changes.drain(this::makeDue);
        if (!present.equals(conditions)) {
            conditions = present;
            refreshedMs = nowMs;
            partitions.values().forEach(this::makeDue);
        } else if (nowMs - refreshedMs >= REFRESH_INTERVAL_MS) {
            refreshedMs = nowMs;
            refreshNext();
        }
        due.removeIf(partition -> !partition.isDue);
        due.sort(READ_ORDER);
        return new ArrayList<>(due);
    }

    private void refreshNext() {
        for (int left = Math.min(REFRESHED_PARTITIONS, partitions.size()); left > 0; left--) {
            FetchedPartition next = partitions.firstEntry().getValue();
            partitions.putLast(next.key(), next);
            makeDue(next);
        }
    }

    /** See {@link FetchContext#watch}. */
    synchronized LogPosition watch(
            int requestEpoch, FetchedPartition requested, Partition partition, FetchIsolation isolation, int maxBytes) {
        return isLatestRequest(requestEpoch) && !closed
                ? changes.watch(requested, partition, isolation, maxBytes)
                : partition.limit(isolation);
    }

    /** See {@link FetchContext#end}. */
    synchronized void end(int requestEpoch) {
        if (isLatestRequest(requestEpoch)) {
            changes.end();
        }
    }

    /**
     * Passes on the results that have to be sent, and records them as sent. Their partitions stay due, because the client may ask for the same
     * records again.
     *
     * @return false if the request is not the latest one. Its response would be out of date
     */
    synchronized boolean recordSent(int requestEpoch, List<FetchResult> results, Consumer<FetchResult> response) {
        if (!isLatestRequest(requestEpoch)) {
            return false;
        }
        due.clear();
        for (FetchResult result : results) {
            FetchedPartition partition = result.requested();
            partition.isDue = false;
            boolean isSent = partition.recordSent(result.data());
            if (isSent) {
                response.accept(result);
            }
            if (result.data().records().sizeInBytes() > 0) {
                partition.order = nextOrder++;
            }
            if (isSent || !result.isIdle()) {
                makeDue(partition);
            }
        }
        return true;
    }

    /** Stops watching the partitions. A fetch that waits responds now. */
    synchronized void close() {
        closed = true;
        changes.end();
        partitions.values().forEach(FetchedPartition::stopWatching);
    }
}
