package io.millrace.benchmarks.compare;

import io.millrace.protocol.wire.EncodedProduce;
import io.millrace.protocol.wire.ProducePipeline;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.HdrHistogram.Recorder;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Produces as fast as the servers acknowledge, with acks=all and one batch per request. The requests are encoded once. One broker gets four
 * connections, each of three brokers two.
 *
 * @param inFlight requests per connection
 * @param sharesPartitions whether each connection writes to all partitions. Otherwise each has its own, if there are enough
 */
record ProduceLoad(int recordsPerBatch, int recordBytes, int inFlight, boolean sharesPartitions) {

    static final ProduceLoad USUAL = new ProduceLoad(15, 1024, 5, false);
    static final ProduceLoad MEDIUM_BATCHES = new ProduceLoad(125, 1024, 5, false);
    static final ProduceLoad LARGE_BATCHES = new ProduceLoad(1000, 1024, 2, false);

    private MemoryRecords batch() {
        return EncodedProduce.randomBatch(recordsPerBatch, recordBytes);
    }

    EncodedProduce request(LoadTopic topic) {
        return new EncodedProduce(topic.name(), batch(), LoopbackChannel.CLIENT_ID);
    }

    /** @param latenciesNanos receives the time from each request to its acknowledgement */
    LoadThreads start(LoadTopic topic, Recorder latenciesNanos) {

        Set<Integer> leaders = Set.copyOf(topic.leaderPorts());
        int connections = leaders.size() == 1 ? 4 : 2;
        int batchBytes = batch().sizeInBytes();
        var threads = new LoadThreads();
        for (int leader : leaders) {
            List<Integer> led = IntStream.range(0, topic.partitions())
                    .filter(i -> topic.leaderPorts().get(i) == leader)
                    .boxed()
                    .toList();
            for (int i = 0; i < connections; i++) {
                EncodedProduce request = request(topic);
                List<Integer> sent = ofConnection(led, i, connections);
                threads.start(() -> produce(leader, request, sent, batchBytes, threads, latenciesNanos));
            }
        }
        return threads;
    }

    private List<Integer> ofConnection(List<Integer> partitions, int connection, int connections) {
        List<Integer> rotated = new ArrayList<>(partitions);
        int first = connection * partitions.size() / connections;
        int next = (connection + 1) * partitions.size() / connections;
        Collections.rotate(rotated, -first);
        return sharesPartitions || first == next ? rotated : rotated.subList(0, next - first);
    }

    private void produce(
            int port,
            EncodedProduce request,
            List<Integer> partitions,
            int batchBytes,
            LoadThreads threads,
            Recorder latenciesNanos)
            throws IOException {
        try (var connection = LoopbackChannel.connect(port)) {
            var pipeline = new ProducePipeline(connection, inFlight);
            for (int next = 0; threads.isRunning(); next = (next + 1) % partitions.size()) {
                long sentNanos = System.nanoTime();
                pipeline.send(request.to(partitions.get(next)), _ -> {
                    latenciesNanos.recordValue(System.nanoTime() - sentNanos);
                    threads.moved(batchBytes);
                });
            }
            pipeline.flush();
        }
    }
}
