package io.millrace.broker.api.fetch;

import io.millrace.replication.partition.FetchIsolation;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.LogPosition;
import java.util.List;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Decides which partitions a fetch reads, and which results its response contains. That depends on the kind of fetch: without a session, the
 * first one of a session, or an incremental one (KIP-227).
 */
sealed interface FetchContext {
    /** Reports the growth of all partitions to a wait, until {@link #end}. */
    void begin(FetchWait wait);

    /** The partitions to read now, in this order. */
    List<FetchedPartition> partitionsToRead(FetchSession.Conditions conditions, long nowMs);

    /** The number of partitions, including the idle ones that need not be read. */
    int size();

    /** To be called before a partition is read. Returns the end of what the fetch may read. */
    LogPosition watch(FetchedPartition requested, Partition partition, FetchIsolation isolation, int maxBytes);

    /** To be called when the fetch has its last results, or has failed. */
    void end();

    /**
     * Builds the response, which takes over the records of the results. If the response is an error, it contains no
     * results, and the caller has to release their records.
     *
     * @param results one for each of the last {@link #partitionsToRead}
     */
    FetchResponseData response(List<FetchResult> results, long nowMs);

    /**
     * A fetch that names all its partitions: the response contains all of them.
     *
     * @param sessions where the fetch starts a session if there is room. Null if the client wants none
     */
    record Full(
            List<FetchedPartition> partitions,
            @Nullable FetchSessions sessions,
            boolean byTopicId,
            PartitionChanges changes)
            implements FetchContext {
        Full(List<FetchedPartition> partitions, @Nullable FetchSessions sessions, boolean byTopicId) {
            this(partitions, sessions, byTopicId, new PartitionChanges());
        }

        @Override
        public void begin(FetchWait wait) {
            changes.begin(wait);
        }

        @Override
        public List<FetchedPartition> partitionsToRead(FetchSession.Conditions conditions, long nowMs) {
            return partitions;
        }

        @Override
        public int size() {
            return partitions.size();
        }

        @Override
        public LogPosition watch(
                FetchedPartition requested, Partition partition, FetchIsolation isolation, int maxBytes) {
            return changes.watch(requested, partition, isolation, maxBytes);
        }

        @Override
        public void end() {
            partitions.forEach(FetchedPartition::stopWatching);
        }

        @Override
        public FetchResponseData response(List<FetchResult> results, long nowMs) {
            FetchResponseData response = new FetchResponseData();
            for (FetchResult result : results) {
                result.requested().recordSent(result.data());
                add(response, result.requested(), result.data());
            }
            FetchSession session = sessions == null ? null : sessions.create(partitions, byTopicId, nowMs);
            return response.setSessionId(session == null ? FetchSessions.NO_SESSION : session.id());
        }
    }

    /** A later fetch of a session: it reads only the partitions that may have changed, and the response contains those that have. */
    record Incremental(FetchSession session, int epoch) implements FetchContext {
        @Override
        public void begin(FetchWait wait) {
            session.begin(epoch, wait);
        }

        @Override
        public List<FetchedPartition> partitionsToRead(FetchSession.Conditions conditions, long nowMs) {
            return session.partitionsToRead(epoch, conditions, nowMs);
        }

        @Override
        public int size() {
            return session.size();
        }

        @Override
        public LogPosition watch(
                FetchedPartition requested, Partition partition, FetchIsolation isolation, int maxBytes) {
            return session.watch(epoch, requested, partition, isolation, maxBytes);
        }

        @Override
        public void end() {
            session.end(epoch);
        }

        @Override
        public FetchResponseData response(List<FetchResult> results, long nowMs) {
            FetchResponseData response = new FetchResponseData().setSessionId(session.id());
            return session.recordSent(epoch, results, result -> add(response, result.requested(), result.data()))
                    ? response
                    : response.setErrorCode(Errors.INVALID_FETCH_SESSION_EPOCH.code());
        }
    }

    private static void add(FetchResponseData response, FetchedPartition partition, PartitionData result) {
        List<FetchableTopicResponse> topics = response.responses();
        FetchableTopicResponse last = topics.isEmpty() ? null : topics.getLast();
        if (last == null
                || !last.topicId().equals(partition.topicId())
                || !last.topic().equals(partition.topic())) {
            last = new FetchableTopicResponse().setTopic(partition.topic()).setTopicId(partition.topicId());
            topics.add(last);
        }
        last.partitions().add(result);
    }
}
