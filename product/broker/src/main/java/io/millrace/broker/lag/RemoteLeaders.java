package io.millrace.broker.lag;

import io.millrace.broker.lag.BatchProbe.Missing;
import io.millrace.broker.lag.LeaderLogs.Range;
import io.millrace.metadata.PartitionImage;
import io.millrace.protocol.BrokerRequests;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.StrictFetchLimitField;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Reads offsets and records of partitions that other brokers lead, as a consumer does. */
public record RemoteLeaders(BrokerRequests requests) {
    private static final long LATEST = -1;
    private static final long EARLIEST = -2;
    private static final int CONSUMER = -1;
    /** The last versions with topic names. */
    private static final short LIST_OFFSETS_VERSION = 7;

    private static final short FETCH_VERSION = 12;

    Map<TopicPartition, Range> ranges(int leader, Collection<TopicPartition> partitions) throws IOException {
        Map<TopicPartition, Long> starts = offsets(leader, partitions, EARLIEST);
        Map<TopicPartition, Range> ranges = new HashMap<>();
        offsets(leader, partitions, LATEST).forEach((partition, end) -> {
            Long start = starts.get(partition);
            if (start != null) {
                ranges.put(partition, new Range(start, Math.max(0, end)));
            }
        });
        return ranges;
    }

    long offsetAt(int leader, TopicPartition partition, long timestampMs) throws IOException {
        long found = offset(leader, partition, timestampMs);
        return found >= 0 ? found : offset(leader, partition, LATEST);
    }

    /** A failed search must not look like one without a result. */
    private long offset(int leader, TopicPartition partition, long timestamp) throws IOException {
        Long offset = offsets(leader, List.of(partition), timestamp).get(partition);
        if (offset == null) {
            throw new IOException("Broker " + leader + " cannot search " + partition
                    + " at the moment. Try again, and see the log of that broker if it keeps failing");
        }
        return offset;
    }

    private Map<TopicPartition, Long> offsets(int leader, Collection<TopicPartition> partitions, long timestamp)
            throws IOException {
        Map<String, ListOffsetsTopic> topics = new HashMap<>();
        for (TopicPartition partition : partitions) {
            topics.computeIfAbsent(partition.topic(), name -> new ListOffsetsTopic().setName(name))
                    .partitions()
                    .add(new ListOffsetsPartition()
                            .setPartitionIndex(partition.partition())
                            .setTimestamp(timestamp));
        }
        ListOffsetsRequestData request =
                new ListOffsetsRequestData().setReplicaId(CONSUMER).setTopics(List.copyOf(topics.values()));
        ListOffsetsResponseData response = Await.response(requests.send(
                leader, ApiKeys.LIST_OFFSETS, LIST_OFFSETS_VERSION, request, new ListOffsetsResponseData()));
        Map<TopicPartition, Long> offsets = new HashMap<>();
        response.topics()
                .forEach(topic -> topic.partitions().stream()
                        .filter(partition -> partition.errorCode() == Errors.NONE.code())
                        .forEach(partition -> offsets.put(
                                new TopicPartition(topic.name(), partition.partitionIndex()), partition.offset())));
        return offsets;
    }

    /**
     * Reads at most so many bytes of record batches, starting with the one that contains an offset. The last batch may be
     * incomplete, also if it is the first. Empty at the end of the partition.
     *
     * @param downloadWaitMs time to wait if the records have to come from tiered storage. With 0, no download is started
     */
    public ByteBuffer read(int leader, TopicPartition id, long offset, int maxBytes, int downloadWaitMs)
            throws IOException {
        FetchResponseData response =
                fetch(leader, Map.of(id, offset), maxBytes, IsolationLevel.READ_UNCOMMITTED, downloadWaitMs);
        FetchResponseData.PartitionData data =
                response.responses().getFirst().partitions().getFirst();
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
        return bytes(data);
    }

    /** See {@link LeaderLogs#probe}. Older brokers return a header only for the first partition that has one. */
    Map<TopicPartition, BatchProbe> probe(
            int leader, Map<TopicPartition, Long> offsets, IsolationLevel level, int downloadWaitMs)
            throws IOException {
        Map<TopicPartition, BatchProbe> probes = new HashMap<>();
        boolean hasBatch = false;
        for (var topic : fetch(leader, offsets, RecordBatchFormat.HEADER_SIZE, level, downloadWaitMs)
                .responses()) {
            for (var data : topic.partitions()) {
                BatchProbe probe = switch (Errors.forCode(data.errorCode())) {
                    case NONE ->
                        BatchProbe.of(
                                bytes(data),
                                Stream.ofNullable(data.abortedTransactions()).flatMap(List::stream));
                    case OFFSET_NOT_AVAILABLE -> Missing.REMOTE;
                    default -> Missing.FAILED;
                };
                if (!hasBatch || probe != Missing.NO_BATCH) {
                    probes.put(new TopicPartition(topic.topic(), data.partitionIndex()), probe);
                }
                hasBatch |= probe instanceof BatchProbe.Batch;
            }
        }
        return probes;
    }

    private FetchResponseData fetch(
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
        Map<String, FetchTopic> topics = new HashMap<>();
        offsets.forEach((id, offset) -> topics.computeIfAbsent(id.topic(), name -> new FetchTopic().setTopic(name))
                .partitions()
                .add(StrictFetchLimitField.addTo(new FetchPartition())
                        .setPartition(id.partition())
                        .setFetchOffset(offset)
                        .setPartitionMaxBytes(partitionBytesMax)));
        FetchRequestData request = new FetchRequestData()
                .setReplicaId(CONSUMER)
                .setIsolationLevel(level.id())
                .setMaxWaitMs(downloadWaitMs)
                .setMinBytes(0)
                .setMaxBytes(partitionBytesMax * offsets.size())
                .setSessionEpoch(-1)
                .setTopics(List.copyOf(topics.values()));
        FetchResponseData response =
                Await.response(requests.send(leader, ApiKeys.FETCH, FETCH_VERSION, request, new FetchResponseData()));
        if (response.responses().isEmpty()) {
            throw new IOException("Broker " + leader + " has throttled or rejected the fetch. Try again");
        }
        return response;
    }

    private static ByteBuffer bytes(FetchResponseData.PartitionData data) {
        return data.records() instanceof MemoryRecords records ? records.buffer() : ByteBuffer.allocate(0);
    }
}
