package io.millrace.replication.follower;

import io.millrace.replication.comparison.LogSummaryField;
import io.millrace.replication.follower.ReplicationConfig.FetchLimits;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Fetch session of a follower, or of a standby, with one leader (KIP-227): builds fetch requests that contain only the partitions that
 * have changed since the last one. Does no I/O. Not thread-safe.
 */
public final class FollowerFetchSession {
    private static final int NO_SESSION = 0;
    private static final int INITIAL_EPOCH = 0;

    private final FetchLimits limits;
    private final SequencedMap<ReplicaId, Supplier<FetchPosition>> partitions = new LinkedHashMap<>();
    private Set<ReplicaId> changed = new LinkedHashSet<>();
    private Set<ReplicaId> removed = new LinkedHashSet<>();
    private int sessionId = NO_SESSION;
    private int epoch = INITIAL_EPOCH;
    /** The leader has no room for a session: each request contains all partitions. */
    private boolean sessionRefused;

    /** Whether the request that creates the session has no response yet. Until then the id is that of the former session. */
    private boolean awaitsSession;

    private boolean needsRenewal;

    public FollowerFetchSession(FetchLimits limits) {
        this.limits = limits;
    }

    /**
     * Adds a partition, or reports its new position with the next request. Moves it behind the others: a leader without
     * room for a session reads in this order, and returns a batch that exceeds the limits only for the first partition.
     */
    public void put(ReplicaId partition, Supplier<FetchPosition> position) {
        partitions.putLast(partition, position);
        changed.add(partition);
        removed.remove(partition);
    }

    public void remove(ReplicaId partition) {
        if (partitions.remove(partition) != null) {
            changed.remove(partition);
            removed.add(partition);
        }
    }

    boolean contains(ReplicaId partition) {
        return partitions.containsKey(partition);
    }

    public boolean isEmpty() {
        return partitions.isEmpty();
    }

    /** Whether the leader does not have all current positions yet. */
    boolean hasChanges() {
        return !changed.isEmpty();
    }

    /**
     * Whether the leader has yet to answer the request that creates the session. Only later requests can be
     * incremental.
     */
    boolean isStarting() {
        return !sessionRefused && (epoch == INITIAL_EPOCH || awaitsSession);
    }

    /** Builds the next request, without the replica state. Its positions count as reported. */
    public FetchRequestData nextRequest() {
        if (needsRenewal) {
            needsRenewal = false;
            restart();
        }
        awaitsSession = epoch == INITIAL_EPOCH;
        FetchRequestData request = new FetchRequestData()
                .setMaxWaitMs(isStarting() ? 0 : limits.waitMaxMs())
                .setMinBytes(limits.minBytes())
                .setMaxBytes(limits.responseMaxBytes())
                .setSessionId(sessionId)
                .setSessionEpoch(epoch)
                .setTopics(topics(epoch == INITIAL_EPOCH ? partitions.keySet() : changed));
        if (epoch != INITIAL_EPOCH) {
            request.setForgottenTopicsData(forgottenTopics());
        }
        // Clearing would take as long as the sets were at their largest.
        changed = new LinkedHashSet<>();
        removed = new LinkedHashSet<>();
        epoch = epoch == Integer.MAX_VALUE ? INITIAL_EPOCH + 1 : epoch + 1;
        return request;
    }

    private List<FetchTopic> topics(Collection<ReplicaId> ids) {
        Map<Uuid, FetchTopic> topics = new LinkedHashMap<>();
        for (ReplicaId id : ids) {
            Supplier<FetchPosition> position = partitions.get(id);
            if (position != null) {
                topics.computeIfAbsent(id.topicId(), topicId -> new FetchTopic().setTopicId(topicId))
                        .partitions()
                        .add(fetchPartition(id.partition(), position.get()));
            }
        }
        return new ArrayList<>(topics.values());
    }

    private FetchPartition fetchPartition(int index, FetchPosition position) {
        FetchPartition partition = new FetchPartition()
                .setPartition(index)
                .setCurrentLeaderEpoch(position.replica().leaderEpoch())
                .setFetchOffset(position.replica().fetchOffset())
                .setLastFetchedEpoch(position.lastFetchedEpoch())
                .setLogStartOffset(position.replica().logStartOffset())
                .setPartitionMaxBytes(limits.partitionMaxBytes());
        DurableOffsetField.add(partition, position.replica().durableOffset());
        if (position.summary() != null) {
            LogSummaryField.add(partition, position.summary());
        }
        return partition;
    }

    private List<ForgottenTopic> forgottenTopics() {
        Map<Uuid, ForgottenTopic> topics = new HashMap<>();
        for (ReplicaId id : removed) {
            topics.computeIfAbsent(id.topicId(), topicId -> new ForgottenTopic().setTopicId(topicId))
                    .partitions()
                    .add(id.partition());
        }
        return new ArrayList<>(topics.values());
    }

    /**
     * Takes in the leader's response. Returns false if it has an error and therefore no partitions; the session then
     * starts again.
     */
    public boolean handleResponse(FetchResponseData response) {
        if (response.errorCode() != Errors.NONE.code()) {
            restart();
            return false;
        }
        awaitsSession = false;
        sessionId = response.sessionId();
        sessionRefused = sessionId == NO_SESSION;
        if (sessionRefused) {
            epoch = INITIAL_EPOCH;
        }
        return true;
    }

    /**
     * Makes sure that a later response contains all partitions. This is no {@linkplain #hasChanges change}, and must not cause a fetch that
     * overtakes: the overtaken response could ask for the next renewal, and the follower would never use a response.
     */
    void renew() {
        needsRenewal |= !sessionRefused && !isStarting();
    }

    /**
     * Makes the next request start a new session. To be called when it is unknown whether the leader has got the last
     * request.
     */
    public void restart() {
        epoch = INITIAL_EPOCH;
    }
}
