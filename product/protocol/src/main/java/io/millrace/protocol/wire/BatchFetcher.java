package io.millrace.protocol.wire;

import io.millrace.protocol.LeaderClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchResponse;

/** Reads whole batches of some partitions from one broker, in a fetch session if the broker grants one. Used by one thread. */
public final class BatchFetcher {
    private static final short VERSION = 11;
    private static final int WAIT_MS = 500;

    /** Receives the batches of a fetch. */
    public interface BatchListener {
        /** @param batch starts at index 0, and is valid during the call. Its CRC has not been checked */
        void received(int partition, ByteBuffer batch, long highWatermark);
    }

    private final WireConnection connection;
    private final String topic;
    private final int partitionBytesMax;
    private final int responseBytesMax;

    /** The partition that has waited longest comes first, because a response may have no room for the last ones. */
    private final SequencedMap<Integer, FetchPartition> positions = new LinkedHashMap<>();

    private final Map<Integer, FetchPartition> changed = new LinkedHashMap<>();
    private int sessionId;
    private int sessionEpoch;

    public BatchFetcher(WireConnection connection, String topic, int partitionBytesMax, int responseBytesMax) {
        this.connection = connection;
        this.topic = topic;
        this.partitionBytesMax = partitionBytesMax;
        this.responseBytesMax = responseBytesMax;
    }

    /** Adds a partition, or changes its position. */
    public void seek(int partition, long offset) {
        var position = LeaderClient.fetchPartition(partition, offset, partitionBytesMax);
        positions.putLast(partition, position);
        changed.put(partition, position);
    }

    /** Reads the throttle time, which follows the correlation id of a response. */
    public static int throttleMs(ByteBuffer response) {
        return response.getInt(response.position() + Integer.BYTES);
    }

    /** Fetches once. A refusal is the exception of its Kafka error code. */
    public void poll(BatchListener listener) throws IOException {
        List<FetchPartition> named = List.copyOf((sessionId == 0 ? positions : changed).values());
        changed.clear();
        var request = new FetchRequestData()
                .setMaxWaitMs(WAIT_MS)
                .setMinBytes(1)
                .setMaxBytes(responseBytesMax)
                .setSessionId(sessionId)
                .setSessionEpoch(sessionEpoch)
                .setTopics(List.of(new FetchTopic().setTopic(topic).setPartitions(named)));
        FetchResponseData response = connection.call(request, VERSION, new FetchResponseData());
        WireConnection.requireSuccess(response.errorCode());
        sessionId = response.sessionId();
        sessionEpoch = sessionId == 0 ? 0 : sessionEpoch + 1;
        response.responses().forEach(each -> each.partitions().forEach(partition -> read(partition, listener)));
    }

    private void read(FetchResponseData.PartitionData partition, BatchListener listener) {
        WireConnection.requireSuccess(partition.errorCode());
        var records = (MemoryRecords) FetchResponse.recordsOrFail(partition);
        ByteBuffer bytes = records.buffer();
        int at = bytes.position();
        for (RecordBatch batch : records.batches()) {
            seek(partition.partitionIndex(), batch.nextOffset());
            listener.received(
                    partition.partitionIndex(), bytes.slice(at, batch.sizeInBytes()), partition.highWatermark());
            at += batch.sizeInBytes();
        }
    }
}
