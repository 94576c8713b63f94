package io.millrace.broker.api.fetch;

import io.millrace.protocol.StrictFetchLimitField;
import io.millrace.replication.comparison.LogSummary;
import io.millrace.replication.comparison.LogSummaryField;
import io.millrace.replication.follower.DurableOffsetField;
import io.millrace.replication.partition.FollowerPosition;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * One partition of a fetch: the latest request for it and, in a session, the values that were last sent to the client.
 * Owned by the connection's event loop, or guarded by the lock of its session.
 */
final class FetchedPartition {
    /** Identifies a partition in a request: by topic name or, from version 13 on, by topic id. */
    record Key(String topic, Uuid topicId, int partition) {}

    private static final long NOT_SENT = -1;

    private final Key key;
    private int currentLeaderEpoch;
    private long fetchOffset;
    private int lastFetchedEpoch;
    private int maxBytes;
    private boolean strictLimit;
    private long durableOffset;
    private long logStartOffset;
    private @Nullable LogSummary summary;
    private long sentHighWatermark = NOT_SENT;
    private long sentLogStartOffset = NOT_SENT;
    private volatile @Nullable CachedAhead cachedAhead;
    private PartitionChanges.@Nullable Watch watch;

    /** Its place in its session: partitions are read in ascending order. */
    long order;

    /** Whether the next fetch of its session has to read it. */
    boolean isDue;

    FetchedPartition(FetchTopic topic, FetchPartition requested) {
        this.key = new Key(topic.topic(), topic.topicId(), requested.partition());
        update(requested);
    }

    /** If the request names a partition more than once, the last entry counts. */
    static List<FetchedPartition> allOf(FetchRequestData request) {
        Map<Key, FetchedPartition> partitions = new LinkedHashMap<>();
        for (FetchTopic topic : request.topics()) {
            for (FetchPartition requested : topic.partitions()) {
                FetchedPartition partition = new FetchedPartition(topic, requested);
                partitions.put(partition.key(), partition);
            }
        }
        return List.copyOf(partitions.values());
    }

    void update(FetchPartition requested) {
        currentLeaderEpoch = requested.currentLeaderEpoch();
        fetchOffset = requested.fetchOffset();
        lastFetchedEpoch = requested.lastFetchedEpoch();
        maxBytes = requested.partitionMaxBytes();
        strictLimit = maxBytes > 0 && StrictFetchLimitField.isIn(requested);
        durableOffset = DurableOffsetField.read(requested);
        logStartOffset = requested.logStartOffset();
        summary = LogSummaryField.read(requested);
    }

    Key key() {
        return key;
    }

    String topic() {
        return key.topic();
    }

    Uuid topicId() {
        return key.topicId();
    }

    int partition() {
        return key.partition();
    }

    int currentLeaderEpoch() {
        return currentLeaderEpoch;
    }

    long fetchOffset() {
        return fetchOffset;
    }

    /** Leader epoch of the last record that the client has, or -1 if the request has none (KIP-595, version 12). */
    int lastFetchedEpoch() {
        return lastFetchedEpoch;
    }

    /** Whether even the first batch is cut at the partition's limit of bytes. */
    boolean hasStrictLimit() {
        return strictLimit;
    }

    /** Position of the follower that sent this request. */
    FollowerPosition position() {
        return new FollowerPosition(currentLeaderEpoch, logStartOffset, fetchOffset, durableOffset);
    }

    /** The follower's log, until it is accepted. A rejection must be repeated: the follower ignores the response to an overtaken fetch. */
    @Nullable
    LogSummary summary() {
        return summary;
    }

    void summaryAccepted() {
        summary = null;
    }

    /** The result of the last prefetch, null before the first. Safe for any thread. */
    @Nullable
    CachedAhead cachedAhead() {
        return cachedAhead;
    }

    void cachedAhead(CachedAhead found) {
        cachedAhead = found;
    }

    PartitionChanges.@Nullable Watch watch() {
        return watch;
    }

    void watch(PartitionChanges.Watch started) {
        watch = started;
    }

    void stopWatching() {
        if (watch != null) {
            watch.stop();
            watch = null;
        }
    }

    int maxBytes() {
        return maxBytes;
    }

    /** Returns whether the result contains anything that the client does not know yet, and records it as sent. */
    boolean recordSent(PartitionData result) {
        boolean changed = result.records() != null && result.records().sizeInBytes() > 0;
        changed |= result.divergingEpoch().epoch() >= 0 || result.preferredReadReplica() >= 0;
        if (result.highWatermark() != sentHighWatermark) {
            sentHighWatermark = result.highWatermark();
            changed = true;
        }
        if (result.logStartOffset() != sentLogStartOffset) {
            sentLogStartOffset = result.logStartOffset();
            changed = true;
        }
        // A follower may not have applied the new log start offset yet, and DeleteRecords waits for it.
        changed |= durableOffset >= 0 && logStartOffset < result.logStartOffset();
        if (result.errorCode() != Errors.NONE.code()) {
            // The next result is sent in any case.
            sentHighWatermark = NOT_SENT;
            changed = true;
        }
        return changed;
    }
}
