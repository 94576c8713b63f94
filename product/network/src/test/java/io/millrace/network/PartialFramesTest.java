package io.millrace.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.broker.api.RequestDispatcher;
import io.millrace.network.TestHandlers.ManualProduceHandler;
import io.millrace.system.BlockingPool;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PartialFramesTest {
    private static final int PRODUCE_VERSION = 9;

    private final ManualProduceHandler produces = new ManualProduceHandler();
    private final NetworkServer server = new NetworkServer(
            new NetworkConfig(2, 500_000_000, 16 << 20, NetworkConfig.DEFAULTS.connections(), -1, -1, true),
            (magic, socket) -> {},
            new BlockingPool("request", BlockingPool.MANY_TASKS));
    private final InetSocketAddress address;

    PartialFramesTest() throws IOException {
        server.serve(new RequestDispatcher(List.of(produces)));
        address = server.listen("TEST", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null, null);
    }

    @AfterEach
    void releasesAllMemory() {
        try (server) {
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> server.partialRequestBytes() + server.queuedRequestBytes() == 0);
        }
    }

    /** The server closes stalled connections if others wait for them. */
    @Test
    void servesOthersWhileFramesAreAnnouncedOrOnlyPartlySent() throws IOException {
        List<TestClient> stalled = new ArrayList<>();
        try (TestClient client = new TestClient(address)) {
            for (int i = 0; i < 60; i++) {
                stalled.add(new TestClient(address));
                stalled.getLast().send(ByteBuffer.allocate(500).putInt(0, i % 2 == 0 ? 369_295_617 : 1 << 20));
            }
            stalled.add(new TestClient(address));
            stalled.getLast().send(ByteBuffer.allocate(9 << 20).putInt(0, 30 << 20));
            await().atMost(Duration.ofSeconds(60)).until(() -> server.partialRequestBytes() > 30 << 20);

            for (int bytes : new int[] {100, 1 << 20, 3 << 20}) {
                produce(client, bytes, bytes);
                await().atMost(Duration.ofSeconds(60)).until(() -> !produces.pending.isEmpty());
                produces.answerNext(new ProduceResponseData());
                assertThat(produceResponse(client)).isEqualTo(bytes);
            }

            assertThat(server.connectionCount()).isEqualTo(stalled.size() + 1);
        } finally {
            for (TestClient client : stalled) {
                client.close();
            }
        }
    }

    @Test
    void receivesConcurrentFramesThatEachExceedTheLimit() throws Exception {
        try (var senders = Executors.newCachedThreadPool()) {
            List<Future<Integer>> answers = new ArrayList<>();
            for (int i = 0; i < 6; i++) {
                answers.add(senders.submit(() -> {
                    try (TestClient client = new TestClient(address)) {
                        produce(client, 5, 17 << 20);
                        return produceResponse(client);
                    }
                }));
            }
            for (int i = 0; i < answers.size(); i++) {
                await().atMost(Duration.ofSeconds(60)).until(() -> !produces.pending.isEmpty());
                assertThat(server.partialRequestBytes() + server.queuedRequestBytes())
                        .isLessThan(64 << 20);
                produces.answerNext(new ProduceResponseData());
            }
            for (Future<Integer> answer : answers) {
                assertThat(answer.get()).isEqualTo(5);
            }
        }
    }

    private static void produce(TestClient client, int correlationId, int bytes) throws IOException {
        TopicProduceData topic = new TopicProduceData().setName("t");
        topic.partitionData()
                .add(new PartitionProduceData().setRecords(MemoryRecords.readableRecords(ByteBuffer.allocate(bytes))));
        ProduceRequestData request = new ProduceRequestData().setAcks((short) 1);
        request.topicData().add(topic);
        client.send(ApiKeys.PRODUCE, PRODUCE_VERSION, correlationId, request);
    }

    private static int produceResponse(TestClient client) throws IOException {
        return client.receive(ApiKeys.PRODUCE, PRODUCE_VERSION, new ProduceResponseData());
    }
}
