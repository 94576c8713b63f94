package io.millrace.benchmarks.compare;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.HdrHistogram.Recorder;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Produces as fast as the servers acknowledge, with acks=all and one batch per request. The requests are encoded once. One broker gets four
 * connections, each of three brokers two.
 *
 * @param inFlight requests per connection
 * @param sharesPartitions whether each connection writes to all partitions. Otherwise each has its own, if there are enough
 */
record ProduceLoad(int recordsPerBatch, int recordBytes, int inFlight, boolean sharesPartitions) {
    private static final short VERSION = 11;
    static final ProduceLoad USUAL = new ProduceLoad(15, 1024, 5, false);
    static final ProduceLoad LARGE_BATCHES = new ProduceLoad(1000, 1024, 2, false);

    private MemoryRecords batch() {
        Random random = new Random(1);
        SimpleRecord[] records = new SimpleRecord[recordsPerBatch];
        long nowMs = System.currentTimeMillis();
        Arrays.setAll(records, _ -> {
            byte[] value = new byte[recordBytes];
            random.nextBytes(value);
            return new SimpleRecord(nowMs, value);
        });
        return MemoryRecords.withRecords(Compression.NONE, records);
    }

    /** Returns a request for each partition. */
    List<ByteBuffer> requests(LoadTopic topic) {
        MemoryRecords batch = batch();
        List<ByteBuffer> frames = new ArrayList<>();
        for (int i = 0; i < topic.partitions(); i++) {
            var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
            var partition = new PartitionProduceData().setIndex(i).setRecords(batch);
            request.topicData().add(new TopicProduceData().setName(topic.name()).setPartitionData(List.of(partition)));
            ByteBuffer frame = WireConnection.request(request, VERSION);
            frames.add(ByteBuffer.allocateDirect(frame.remaining()).put(frame).flip());
        }
        return frames;
    }

    static void awaitAcknowledgement(WireConnection connection) throws IOException {
        for (var topic : connection.receive(new ProduceResponseData(), VERSION).responses()) {
            WireConnection.requireSuccess(topic.partitionResponses().getFirst().errorCode());
        }
    }

    /** @param latenciesNanos receives the time from each request to its acknowledgement */
    LoadThreads start(LoadTopic topic, Recorder latenciesNanos) {
        List<ByteBuffer> requests = requests(topic);
        Set<Integer> leaders = Set.copyOf(topic.leaderPorts());
        int connections = leaders.size() == 1 ? 4 : 2;
        int batchBytes = batch().sizeInBytes();
        var threads = new LoadThreads();
        for (int leader : leaders) {
            List<ByteBuffer> led = IntStream.range(0, topic.partitions())
                    .filter(i -> topic.leaderPorts().get(i) == leader)
                    .mapToObj(requests::get)
                    .toList();
            for (int i = 0; i < connections; i++) {
                List<ByteBuffer> sent = ofConnection(led, i, connections);
                threads.start(() -> produce(leader, sent, batchBytes, threads, latenciesNanos));
            }
        }
        return threads;
    }

    private List<ByteBuffer> ofConnection(List<ByteBuffer> requests, int connection, int connections) {
        List<ByteBuffer> rotated = new ArrayList<>(requests);
        int first = connection * requests.size() / connections;
        int next = (connection + 1) * requests.size() / connections;
        Collections.rotate(rotated, -first);
        return sharesPartitions || first == next ? rotated : rotated.subList(0, next - first);
    }

    private void produce(
            int port, List<ByteBuffer> requests, int batchBytes, LoadThreads threads, Recorder latenciesNanos)
            throws IOException {
        long[] sentNanos = new long[inFlight];
        int sent = 0;
        int acknowledged = 0;
        try (var connection = new WireConnection(port)) {
            while (threads.isRunning() || acknowledged < sent) {
                if (threads.isRunning() && sent - acknowledged < inFlight) {
                    sentNanos[sent % inFlight] = System.nanoTime();
                    connection.send(requests.get(sent++ % requests.size()));
                } else if (acknowledged < sent) {
                    awaitAcknowledgement(connection);
                    latenciesNanos.recordValue(System.nanoTime() - sentNanos[acknowledged++ % inFlight]);
                    threads.moved(batchBytes);
                }
            }
        }
    }
}
