package io.millrace.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.millrace.broker.api.ConnectionClosedException;
import io.millrace.broker.api.RequestDispatcher;
import io.millrace.network.NetworkConfig.ConnectionLimits;
import io.millrace.network.TestHandlers.EchoHandler;
import io.millrace.network.TestHandlers.ManualProduceHandler;
import io.millrace.network.TestHandlers.PendingRequest;
import io.millrace.network.limit.ChannelSlot;
import io.millrace.network.limit.ConnectionQuota;
import io.millrace.protocol.ProduceBatches;
import io.millrace.system.BlockingPool;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.epoll.Epoll;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Runs with the epoll transport and with the NIO transport. */
@ParameterizedClass
@ValueSource(booleans = {true, false})
class NetworkServerTest {
    private static final int VERSION = 4;
    private static final int PRODUCE_VERSION = 9;
    private static final ConnectionLimits LIMITS = NetworkConfig.DEFAULTS.connections();

    private final boolean epoll;
    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
    private final ManualProduceHandler produces = new ManualProduceHandler();
    private final RequestDispatcher dispatcher = new RequestDispatcher(List.of(new EchoHandler(), produces));
    private @Nullable NetworkServer running;

    NetworkServerTest(boolean epoll) {
        this.epoll = epoll && Epoll.isAvailable();
    }

    @AfterEach
    void releasesAllMemory() {
        if (running != null) {
            await().until(() -> server().queuedRequestBytes() == 0 && server().partialRequestBytes() == 0);
            server().close();
            assertThat(server().connectionCount()).isZero();
        }
        assertThat(allocator.metric().usedDirectMemory()).isZero();
    }

    @Test
    void answersARequest() throws IOException {
        try (TestClient client = connect(config(LIMITS))) {
            heartbeat(client, 7, 1234);

            assertThat(heartbeatResponse(client)).isEqualTo(1234);
        }
    }

    @Test
    void closesClientsDuringTheStartWithoutLoggingALimit() throws IOException {
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        Logger logger = (Logger) LoggerFactory.getLogger(ChannelSlot.class);
        logger.setLevel(Level.INFO);
        logger.addAppender(log);
        listen(config(LIMITS));
        int port;
        try (TestClient client = connectAgain()) {
            port = client.socket().getLocalPort();
            heartbeat(client, 1, 1);
            client.awaitClosedByServer();
        } finally {
            server().close();
            running = null;
            logger.detachAppender(log);
            logger.setLevel(null);
        }

        assertThat(log.list.toString()).doesNotContain(port + " has to wait");
    }

    @Test
    void answersThousandRequestsSentAtOnce() throws IOException {
        try (TestClient client = connect(config(LIMITS))) {
            ByteBuffer all = ByteBuffer.allocate(1 << 17);
            for (int i = 0; i < 1000; i++) {
                all.put(TestClient.frame(ApiKeys.HEARTBEAT, VERSION, i, new HeartbeatRequestData().setGenerationId(i)));
            }
            client.send(all.flip());

            for (int i = 0; i < 1000; i++) {
                HeartbeatResponseData response = new HeartbeatResponseData();
                assertThat(client.receive(ApiKeys.HEARTBEAT, VERSION, response)).isEqualTo(i);
                assertThat(response.throttleTimeMs()).isEqualTo(i);
            }
        }
    }

    @Test
    void answersRequestSentByteByByte() throws IOException {
        try (TestClient client = connect(config(LIMITS))) {
            client.socket().setTcpNoDelay(true);
            ByteBuffer frame =
                    TestClient.frame(ApiKeys.HEARTBEAT, VERSION, 1, new HeartbeatRequestData().setGenerationId(5));
            while (frame.hasRemaining()) {
                client.send(ByteBuffer.wrap(new byte[] {frame.get()}));
            }

            assertThat(heartbeatResponse(client)).isEqualTo(5);
        }
    }

    @Test
    void sendsResponsesInOrderOfRequests() throws IOException {
        try (TestClient client = connect(config(LIMITS))) {
            produce(client, 1, 100);
            produce(client, 2, 100);
            heartbeat(client, 3, 0);
            await().until(() -> produces.pending.size() == 2);
            PendingRequest<ProduceBatches> first = produces.pending.remove();
            produces.answerNext(new ProduceResponseData());
            assertThat(client.socket().getInputStream().available()).isZero();
            first.context().releaseBody();
            first.response().complete(new ProduceResponseData());

            assertThat(produceResponse(client)).isEqualTo(1);
            assertThat(produceResponse(client)).isEqualTo(2);
            assertThat(client.receive(ApiKeys.HEARTBEAT, VERSION, new HeartbeatResponseData()))
                    .isEqualTo(3);
        }
    }

    @Test
    void sendsNothingForRequestWithoutResponse() throws IOException {
        try (TestClient client = connect(config(LIMITS))) {
            produce(client, 1, 100);
            heartbeat(client, 2, 0);
            await().until(() -> produces.pending.size() == 1);
            produces.answerNext(null);

            assertThat(client.receive(ApiKeys.HEARTBEAT, VERSION, new HeartbeatResponseData()))
                    .isEqualTo(2);
        }
    }

    @Test
    void keepsBytesOfRequestUntilReleased() throws IOException {
        try (TestClient client = connect(config(LIMITS))) {
            for (int i = 0; i < 20; i++) {
                produce(client, i, 20_000 + i, (byte) i);
            }
            await().until(() -> produces.pending.size() == 20);
            for (int i = 0; i < 20; i++) {
                ByteBuffer records =
                        records(Objects.requireNonNull(produces.pending.peek()).request());
                assertThat(records.remaining()).isEqualTo(20_000 + i);
                while (records.hasRemaining()) {
                    assertThat(records.get()).isEqualTo((byte) i);
                }
                produces.answerNext(new ProduceResponseData());
                assertThat(produceResponse(client)).isEqualTo(i);
            }
        }
    }

    @Test
    void receivesRequestsLargerThanAChunk() throws IOException {
        try (TestClient client = connect(config(LIMITS))) {
            produce(client, 1, 5 << 20);
            await().until(() -> produces.pending.size() == 1);
            assertThat(records(produces.pending.element().request()).remaining())
                    .isEqualTo(5 << 20);
            produces.answerNext(new ProduceResponseData());

            assertThat(produceResponse(client)).isEqualTo(1);
        }
    }

    @Test
    void limitsRequestsInFlightPerConnection() throws IOException {
        ConnectionLimits three = new ConnectionLimits(1 << 20, 3, 10, 10, 600_000);
        try (TestClient client = connect(config(three))) {
            for (int i = 0; i < 10; i++) {
                produce(client, i, 10);
            }
            for (int i = 0; i < 10; i++) {
                int held = Math.min(3, 10 - i);
                await().until(() -> produces.pending.size() == held);
                produces.answerNext(new ProduceResponseData());
                assertThat(produceResponse(client)).isEqualTo(i);
            }
        }
    }

    @Test
    void limitsQueuedBytesPerConnection() throws IOException {
        ConnectionLimits few = new ConnectionLimits(50_000, 100, 10, 10, 600_000);
        try (TestClient client = connect(config(few))) {
            for (int i = 0; i < 6; i++) {
                produce(client, i, 40_000);
            }
            await().until(() -> produces.pending.size() == 2);
            for (int i = 0; i < 6; i++) {
                await().until(() -> !produces.pending.isEmpty());
                assertThat(produces.pending).hasSizeLessThanOrEqualTo(2);
                produces.answerNext(new ProduceResponseData());
                assertThat(produceResponse(client)).isEqualTo(i);
            }
        }
    }

    @Test
    void limitsQueuedBytesOfAllConnections() throws IOException {
        NetworkConfig config = new NetworkConfig(2, 1 << 20, 100_000, LIMITS, -1, -1, true);
        try (TestClient one = connect(config);
                TestClient two = connectAgain()) {
            for (int i = 0; i < 4; i++) {
                produce(one, i, 60_000);
                produce(two, i, 60_000);
            }
            for (int i = 0; i < 8; i++) {
                await().until(() -> !produces.pending.isEmpty());
                assertThat(server().queuedRequestBytes()).isLessThan(100_000 + 2 * 61_000);
                produces.answerNext(new ProduceResponseData());
            }
            for (int i = 0; i < 4; i++) {
                assertThat(produceResponse(one)).isEqualTo(i);
                assertThat(produceResponse(two)).isEqualTo(i);
            }
        }
    }

    @Test
    void closesOnlyTheConnectionThatSendsInvalidFrame() throws IOException {
        List<ByteBuffer> invalid = List.of(
                ByteBuffer.allocate(4).putInt(-1).flip(),
                ByteBuffer.allocate(4).putInt(Integer.MAX_VALUE).flip(),
                ByteBuffer.allocate(4).putInt(0).flip(),
                ByteBuffer.wrap(new byte[] {0, 0, 0, 4, 99, 99, 0, 0}),
                ByteBuffer.wrap(new byte[] {0, 0, 0, 4, 0, 12, 0, 99}),
                ByteBuffer.wrap("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII)));
        try (TestClient other = connect(config(LIMITS))) {
            for (ByteBuffer frame : invalid) {
                try (TestClient client = connectAgain()) {
                    client.send(frame);
                    assertThat(client.isClosedByServer()).isTrue();
                }
            }
            heartbeat(other, 1, 9);
            assertThat(heartbeatResponse(other)).isEqualTo(9);
        }
    }

    @Test
    void answersWithErrorIfHandlerThrows() throws IOException {
        try (TestClient client = connect(config(LIMITS))) {
            client.send(ApiKeys.HEARTBEAT, VERSION, 1, new HeartbeatRequestData().setGroupId("throw"));
            HeartbeatResponseData response = new HeartbeatResponseData();

            assertThat(client.receive(ApiKeys.HEARTBEAT, VERSION, response)).isEqualTo(1);
            assertThat(response.errorCode()).isEqualTo((short) -1);
        }
    }

    @Test
    void closesConnectionOnRequestOfHandler() throws IOException {
        try (TestClient client = connect(config(LIMITS))) {
            produce(client, 1, 10);
            await().until(() -> produces.pending.size() == 1);
            PendingRequest<ProduceBatches> request = produces.pending.remove();
            request.context().releaseBody();
            request.response().completeExceptionally(new ConnectionClosedException("requested by the test"));

            assertThat(client.isClosedByServer()).isTrue();
        }
    }

    @Test
    void releasesRequestsOfDisconnectedClient() throws IOException {
        try (TestClient client = connect(config(LIMITS))) {
            produce(client, 1, 30_000);
            client.send(TestClient.frame(ApiKeys.PRODUCE, PRODUCE_VERSION, 2, request(3 << 20, (byte) 0))
                    .limit(1 << 20));
            await().until(() -> produces.pending.size() == 1);
        }
        await().until(() -> server().connectionCount() == 0);
        assertThat(produces.pending.element().context().connected()).isFalse();
        produces.answerNext(new ProduceResponseData());
    }

    @Test
    void closesHalfClosedConnection() throws IOException {
        try (TestClient client = connect(config(LIMITS))) {
            produce(client, 1, 100);
            await().until(() -> produces.pending.size() == 1);
            client.socket().shutdownOutput();

            assertThat(client.isClosedByServer()).isTrue();
            produces.answerNext(new ProduceResponseData());
        }
    }

    @Test
    void closesIdleConnection() throws IOException {
        try (TestClient client = connect(config(new ConnectionLimits(1 << 20, 10, 10, 10, 200)))) {
            heartbeat(client, 1, 0);
            client.awaitClosedByServer();
        }
    }

    @Test
    void closesConnectionThatSendsALargeRequestByteByByte() throws IOException {
        try (TestClient client = connect(config(new ConnectionLimits(1 << 20, 10, 10, 10, 1_000)))) {
            client.send(ByteBuffer.allocate(16).putInt(0, 500_000));

            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThatThrownBy(() -> client.send(ByteBuffer.allocate(1)))
                            .isInstanceOf(IOException.class));
        }
    }

    @Test
    void refusesConnectionsAboveLimitPerAddress() throws IOException {
        try (TestClient _ = connect(config(new ConnectionLimits(1 << 20, 10, 10, 2, 600_000)));
                TestClient _ = connectAgain();
                TestClient third = connectAgain()) {
            assertThat(third.isClosedByServer()).isTrue();
            await().until(() -> server().connectionCount() == 2);
        }
        await().until(() -> server().connectionCount() == 0);
        try (TestClient next = connectAgain()) {
            heartbeat(next, 1, 3);
            assertThat(heartbeatResponse(next)).isEqualTo(3);
        }
    }

    @Test
    void delaysConnectionAboveBrokerLimitUntilAnotherCloses() throws IOException {
        try (TestClient first = connect(config(new ConnectionLimits(1 << 20, 10, 1, 10, 600_000)))) {
            heartbeat(first, 1, 3);
            assertThat(heartbeatResponse(first)).isEqualTo(3);
            try (TestClient second = connectAgain()) {
                heartbeat(second, 1, 4);
                heartbeat(first, 2, 5);
                assertThat(heartbeatResponse(first)).isEqualTo(5);
                assertThat(server().connectionCount()).isEqualTo(1);

                first.socket().close();
                assertThat(heartbeatResponse(second)).isEqualTo(4);
            }
        }
    }

    @Test
    void appliesChangedQuotaImmediately() throws IOException {
        try (TestClient idle = connect(config(LIMITS));
                TestClient busy = connectAgain()) {
            heartbeat(idle, 1, 3);
            assertThat(heartbeatResponse(idle)).isEqualTo(3);
            heartbeat(busy, 1, 4);
            assertThat(heartbeatResponse(busy)).isEqualTo(4);

            server().updateQuota(new ConnectionQuota(10, 2));
            try (TestClient third = connectAgain()) {
                assertThat(third.isClosedByServer()).isTrue();
            }
            server().updateQuota(new ConnectionQuota(1, 10));
            assertThat(idle.isClosedByServer()).isTrue();
            try (TestClient waiting = connectAgain()) {
                heartbeat(waiting, 1, 5);
                server().updateQuota(new ConnectionQuota(10, 10));
                assertThat(heartbeatResponse(waiting)).isEqualTo(5);
            }
            heartbeat(busy, 2, 6);
            assertThat(heartbeatResponse(busy)).isEqualTo(6);
        }
    }

    @Test
    void refusesClientsWhileRequested() throws IOException {
        try (TestClient client = connect(config(LIMITS))) {
            heartbeat(client, 1, 3);
            assertThat(heartbeatResponse(client)).isEqualTo(3);
            server().refuseClients(true);
            assertThat(client.isClosedByServer()).isTrue();
        }
        try (TestClient next = connectAgain()) {
            heartbeat(next, 1, 3);
            assertThat(next.isClosedByServer()).isTrue();
        }
        server().refuseClients(false);
        try (TestClient next = connectAgain()) {
            heartbeat(next, 1, 3);
            assertThat(heartbeatResponse(next)).isEqualTo(3);
        }
    }

    @Test
    void answersRequestsInFlightBeforeItCloses() throws Exception {
        try (TestClient client = connect(config(LIMITS))) {
            produce(client, 1, 100);
            await().until(() -> produces.pending.size() == 1);
            Thread closing = Thread.ofPlatform().daemon().start(() -> server().close(60_000));
            produces.answerNext(new ProduceResponseData());

            assertThat(produceResponse(client)).isEqualTo(1);
            assertThat(client.isClosedByServer()).isTrue();
            closing.join();
        }
    }

    private static NetworkConfig config(ConnectionLimits limits) {
        return new NetworkConfig(2, 16 << 20, 64 << 20, limits, -1, -1, true);
    }

    private @Nullable InetSocketAddress address;

    private TestClient connect(NetworkConfig config) throws IOException {
        listen(config);
        server().serve(dispatcher);
        return connectAgain();
    }

    private void listen(NetworkConfig config) throws IOException {
        running = new NetworkServer(
                config, (magic, socket) -> {}, new BlockingPool("request", BlockingPool.MANY_TASKS), epoll, allocator);
        address = running.listen("TEST", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null, null);
    }

    private TestClient connectAgain() throws IOException {
        return new TestClient(Objects.requireNonNull(address));
    }

    private NetworkServer server() {
        return Objects.requireNonNull(running);
    }

    private static void heartbeat(TestClient client, int correlationId, int generationId) throws IOException {
        client.send(
                ApiKeys.HEARTBEAT, VERSION, correlationId, new HeartbeatRequestData().setGenerationId(generationId));
    }

    private static int heartbeatResponse(TestClient client) throws IOException {
        HeartbeatResponseData response = new HeartbeatResponseData();
        client.receive(ApiKeys.HEARTBEAT, VERSION, response);
        return response.throttleTimeMs();
    }

    private static void produce(TestClient client, int correlationId, int bytes) throws IOException {
        produce(client, correlationId, bytes, (byte) 0);
    }

    private static void produce(TestClient client, int correlationId, int bytes, byte fill) throws IOException {
        client.send(ApiKeys.PRODUCE, PRODUCE_VERSION, correlationId, request(bytes, fill));
    }

    private static ProduceRequestData request(int bytes, byte fill) {
        byte[] records = new byte[bytes];
        Arrays.fill(records, fill);
        TopicProduceData topic = new TopicProduceData().setName("t");
        topic.partitionData()
                .add(new PartitionProduceData().setRecords(MemoryRecords.readableRecords(ByteBuffer.wrap(records))));
        ProduceRequestData request = new ProduceRequestData().setAcks((short) 1);
        request.topicData().add(topic);
        return request;
    }

    private static int produceResponse(TestClient client) throws IOException {
        return client.receive(ApiKeys.PRODUCE, PRODUCE_VERSION, new ProduceResponseData());
    }

    private static ByteBuffer records(ProduceBatches request) {
        return Objects.requireNonNull(
                        request.topics().getFirst().partitions().getFirst().records())
                .duplicate();
    }
}
