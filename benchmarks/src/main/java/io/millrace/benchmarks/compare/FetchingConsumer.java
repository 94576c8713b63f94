package io.millrace.benchmarks.compare;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Reads the partitions of a topic that the leader of its first one has, in a fetch session with a consumer's default sizes. Looks at batch headers only. Used by one thread. */
final class FetchingConsumer implements AutoCloseable {
    static final short VERSION = 11;

    interface BatchListener {
        void received(int partition, long baseOffset, int bytes);
    }

    private final LoadTopic topic;
    private final WireConnection connection;
    private final boolean repeating;
    private List<FetchPartition> changed;
    private int sessionId;
    private int sessionEpoch;

    /** @param repeating whether a partition is read again when its end is reached */
    FetchingConsumer(LoadTopic topic, boolean repeating) throws IOException {
        this.topic = topic;
        this.repeating = repeating;
        this.connection = new WireConnection(topic.leaderPorts().getFirst());
        this.changed = IntStream.range(0, topic.partitions())
                .filter(i ->
                        topic.leaderPorts().get(i).equals(topic.leaderPorts().getFirst()))
                .mapToObj(i -> position(i, 0))
                .toList();
    }

    private static FetchPartition position(int partition, long offset) {
        return new FetchPartition()
                .setPartition(partition)
                .setFetchOffset(offset)
                .setPartitionMaxBytes(1 << 20);
    }

    void poll(BatchListener listener) throws IOException {
        var request = new FetchRequestData()
                .setMaxWaitMs(500)
                .setMinBytes(1)
                .setMaxBytes(50 << 20)
                .setSessionId(sessionId)
                .setSessionEpoch(sessionEpoch++)
                .setTopics(List.of(new FetchTopic().setTopic(topic.name()).setPartitions(changed)));
        FetchResponseData response = connection.call(request, VERSION, new FetchResponseData());
        WireConnection.requireSuccess(response.errorCode());
        sessionId = response.sessionId();
        changed = new ArrayList<>();
        response.responses().forEach(each -> each.partitions().forEach(partition -> read(partition, listener)));
    }

    private void read(FetchResponseData.PartitionData partition, BatchListener listener) {
        WireConnection.requireSuccess(partition.errorCode());
        long next = -1;
        for (RecordBatch batch : ((MemoryRecords) partition.records()).batches()) {
            listener.received(partition.partitionIndex(), batch.baseOffset(), batch.sizeInBytes());
            next = batch.nextOffset();
        }
        if (next >= 0) {
            changed.add(
                    position(partition.partitionIndex(), repeating && next >= partition.highWatermark() ? 0 : next));
        }
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
