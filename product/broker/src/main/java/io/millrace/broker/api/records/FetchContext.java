package io.millrace.broker.api.records;

import java.util.List;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Decides which partition results a fetch response contains. That depends on the kind of fetch: without a session, the
 * first one of a session, or an incremental one (KIP-227).
 */
sealed interface FetchContext {
    /** The partitions to read, in this order. */
    List<FetchedPartition> partitions();

    /**
     * Builds the response, which takes over the records of the results. If the response is an error, it contains no
     * results, and the caller has to release their records.
     *
     * @param results one per partition, in the order of {@link #partitions}
     */
    FetchResponseData response(PartitionData[] results, long nowMs);

    /** A fetch without a session: the response contains all partitions. */
    record Sessionless(List<FetchedPartition> partitions) implements FetchContext {
        @Override
        public FetchResponseData response(PartitionData[] results, long nowMs) {
            return fullResponse(partitions, results);
        }
    }

    /** The first fetch of a session, if there is a free slot for one: the response contains all partitions. */
    record Full(List<FetchedPartition> partitions, FetchSessions sessions, boolean byTopicId) implements FetchContext {
        @Override
        public FetchResponseData response(PartitionData[] results, long nowMs) {
            for (int i = 0; i < results.length; i++) {
                partitions.get(i).recordSent(results[i]);
            }
            FetchSession session = sessions.create(partitions, byTopicId, nowMs);
            return fullResponse(partitions, results)
                    .setSessionId(session == null ? FetchSessions.NO_SESSION : session.id());
        }
    }

    /** A later fetch of a session: the response contains only partitions with changes. */
    record Incremental(FetchSession session, int epoch, List<FetchedPartition> partitions) implements FetchContext {
        @Override
        public FetchResponseData response(PartitionData[] results, long nowMs) {
            FetchResponseData response = new FetchResponseData().setSessionId(session.id());
            if (!session.isLatestRequest(epoch)) {
                return response.setErrorCode(Errors.INVALID_FETCH_SESSION_EPOCH.code());
            }
            for (int i = 0; i < results.length; i++) {
                FetchedPartition partition = partitions.get(i);
                if (session.recordSent(partition, results[i])) {
                    add(response, partition, results[i]);
                }
            }
            return response;
        }
    }

    private static FetchResponseData fullResponse(List<FetchedPartition> partitions, PartitionData[] results) {
        FetchResponseData response = new FetchResponseData();
        for (int i = 0; i < results.length; i++) {
            add(response, partitions.get(i), results[i]);
        }
        return response;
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
