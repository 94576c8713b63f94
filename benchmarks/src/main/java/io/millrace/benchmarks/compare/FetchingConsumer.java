package io.millrace.benchmarks.compare;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.wire.BatchFetcher;
import io.millrace.protocol.wire.WireConnection;
import java.io.IOException;
import java.util.stream.IntStream;

/** Reads the partitions of a topic that one broker leads, in a fetch session with a consumer's default sizes. Looks at batch headers only. Used by one thread. */
final class FetchingConsumer implements AutoCloseable {

    interface BatchListener {
        void received(int partition, long baseOffset, int bytes);
    }

    private final WireConnection connection;
    private final boolean repeating;
    private final BatchFetcher fetcher;

    /** Reads from the leader of the first partition. */
    FetchingConsumer(LoadTopic topic, boolean repeating) throws IOException {
        this(topic, topic.leaderPorts().getFirst(), repeating);
    }

    /** @param repeating whether a partition is read again when its end is reached */
    FetchingConsumer(LoadTopic topic, int leaderPort, boolean repeating) throws IOException {
        this.repeating = repeating;
        this.connection = LoopbackChannel.connect(leaderPort);
        this.fetcher = new BatchFetcher(connection, topic.name(), 1 << 20, 50 << 20);
        IntStream.range(0, topic.partitions())
                .filter(i -> topic.leaderPorts().get(i) == leaderPort)
                .forEach(i -> fetcher.seek(i, 0));
    }

    void poll(BatchListener listener) throws IOException {
        fetcher.poll((partition, batch, highWatermark) -> {
            listener.received(partition, RecordBatchFormat.baseOffset(batch, 0), batch.remaining());
            if (repeating && RecordBatchFormat.lastOffset(batch, 0) + 1 >= highWatermark) {
                fetcher.seek(partition, 0);
            }
        });
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
