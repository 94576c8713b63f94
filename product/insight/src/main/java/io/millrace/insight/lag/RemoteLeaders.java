package io.millrace.insight.lag;

import static org.apache.kafka.common.requests.ListOffsetsRequest.EARLIEST_TIMESTAMP;
import static org.apache.kafka.common.requests.ListOffsetsRequest.LATEST_TIMESTAMP;

import io.millrace.broker.api.Await;
import io.millrace.insight.lag.BatchProbe.Missing;
import io.millrace.insight.lag.LeaderLogs.Range;
import io.millrace.metadata.PartitionImage;
import io.millrace.protocol.BrokerRequests;
import io.millrace.protocol.LeaderClient;
import io.millrace.protocol.RecordBatchFormat;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.stream.Stream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Reads offsets and records of partitions that other brokers lead, as a consumer does. */
public record RemoteLeaders(BrokerRequests requests) {
    Map<TopicPartition, Range> ranges(int leader, Collection<TopicPartition> partitions) throws IOException {
        Map<TopicPartition, Long> starts =
                offsets(leader, partitions, EARLIEST_TIMESTAMP, IsolationLevel.READ_UNCOMMITTED);
        Map<TopicPartition, Range> ranges = new HashMap<>();
        offsets(leader, partitions, LATEST_TIMESTAMP, IsolationLevel.READ_UNCOMMITTED)
                .forEach((partition, end) -> {
                    Long start = starts.get(partition);
                    if (start != null) {
                        ranges.put(partition, new Range(start, Math.max(0, end)));
                    }
                });
        return ranges;
    }

    /** Finds the last stable offsets. Partitions with an error are missing. */
    public Map<TopicPartition, Long> stableEnds(int leader, Collection<TopicPartition> partitions) throws IOException {
        return offsets(leader, partitions, LATEST_TIMESTAMP, IsolationLevel.READ_COMMITTED);
    }

    long offsetAt(int leader, TopicPartition partition, long timestampMs) throws IOException {
        long found = offset(leader, partition, timestampMs);
        return found >= 0 ? found : offset(leader, partition, LATEST_TIMESTAMP);
    }

    /** A failed search must not look like one without a result. */
    private long offset(int leader, TopicPartition partition, long timestamp) throws IOException {
        Long offset = offsets(leader, List.of(partition), timestamp, IsolationLevel.READ_UNCOMMITTED)
                .get(partition);
        if (offset == null) {
            throw new IOException("Broker " + leader + " cannot search " + partition
                    + " at the moment. Try again, and see the log of that broker if it keeps failing");
        }
        return offset;
    }

    private Map<TopicPartition, Long> offsets(
            int leader, Collection<TopicPartition> partitions, long timestamp, IsolationLevel level)
            throws IOException {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        Await.response(new LeaderClient(requests, leader)
                        .listOffsets(partitions, timestamp, level, _ -> RecordBatch.NO_PARTITION_LEADER_EPOCH))
                .forEach((id, found) -> {
                    if (found.errorCode() == Errors.NONE.code()) {
                        offsets.put(id, found.offset());
                    }
                });
        return offsets;
    }

    /**
     * Reads at most so many bytes of record batches, starting with the one that contains an offset. The last batch may be
     * incomplete, also if it is the first. Empty at the end of the partition.
     *
     * @param downloadWaitMs time to wait if the records have to come from tiered storage. With 0, no download is started
     */
    public PartitionData read(
            int leader, TopicPartition id, long offset, int maxBytes, IsolationLevel level, int downloadWaitMs)
            throws IOException {
        PartitionData data = fetch(leader, Map.of(id, offset), maxBytes, level, downloadWaitMs)
                .firstEntry()
                .getValue();
        Errors error = Errors.forCode(data.errorCode());
        if (error == Errors.OFFSET_NOT_AVAILABLE) {
            throw new IOException("Offset " + offset + " of " + id
                    + " is still being downloaded from tiered storage. Continue in a moment");
        } else if (error != Errors.NONE) {
            String reason = error == Errors.KAFKA_STORAGE_ERROR
                    ? "the disk or the object store has failed. The log of broker " + leader + " has the cause."
                    : error.message();
            throw new IOException("Cannot read " + id + " at offset " + offset + ": " + reason);
        }
        return data;
    }

    /** See {@link LeaderLogs#probe}. */
    Map<TopicPartition, BatchProbe> probe(
            int leader, Map<TopicPartition, Long> offsets, IsolationLevel level, int downloadWaitMs)
            throws IOException {
        Map<TopicPartition, BatchProbe> probes = new HashMap<>();
        for (var result : fetch(leader, offsets, RecordBatchFormat.HEADER_SIZE, level, downloadWaitMs)
                .entrySet()) {
            PartitionData data = result.getValue();
            BatchProbe probe = switch (Errors.forCode(data.errorCode())) {
                case NONE ->
                    BatchProbe.of(
                            LeaderClient.records(data),
                            Stream.ofNullable(data.abortedTransactions()).flatMap(List::stream));
                case OFFSET_NOT_AVAILABLE -> Missing.REMOTE;
                default -> Missing.FAILED;
            };
            probes.put(result.getKey(), probe);
        }
        return probes;
    }

    private SequencedMap<TopicPartition, PartitionData> fetch(
            int leader,
            Map<TopicPartition, Long> offsets,
            int partitionBytesMax,
            IsolationLevel level,
            int downloadWaitMs)
            throws IOException {
        if (leader == PartitionImage.NO_LEADER) {
            throw new IOException(
                    "Partition " + offsets.keySet().iterator().next() + " does not exist or has no leader");
        }
        var results = Await.response(
                new LeaderClient(requests, leader).fetch(offsets, level, partitionBytesMax, downloadWaitMs));
        if (results.isEmpty()) {
            throw new IOException("Broker " + leader + " has throttled or rejected the fetch. Try again");
        }
        return results;
    }
}
