package io.millrace.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.broker.api.RequestDispatcher;
import io.millrace.network.NetworkConfig.ConnectionLimits;
import io.millrace.network.frame.GroupedWrites;
import io.millrace.protocol.ProduceBatches;
import io.millrace.system.BlockingPool;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class GroupedWritesTest {
    private static final int PRODUCE_VERSION = 9;
    private static final int HEARTBEAT_VERSION = 4;

    private final List<String> events = new CopyOnWriteArrayList<>();
    private final NetworkServer server = new NetworkServer(
            NetworkConfig.DEFAULTS,
            (_, _) -> {},
            new BlockingPool("request", BlockingPool.MANY_TASKS),
            false,
            new UnpooledByteBufAllocator(true));

    @AfterEach
    void stopServer() {
        server.close();
    }

    @Test
    void writesAfterAllProduceRequestsOfOneReadAreQueued() throws IOException {
        try (TestClient client = connect()) {
            client.sendTogether(produce(1), produce(2));

            assertThat(produceResponse(client)).isEqualTo(1);
            assertThat(produceResponse(client)).isEqualTo(2);
            assertThat(events).containsExactly("queue 1", "queue 2", "write 1", "write 2");
        }
    }

    @Test
    void writesBeforeAnotherKindOfRequestIsHandled() throws IOException {
        try (TestClient client = connect()) {
            client.sendTogether(
                    produce(1),
                    TestClient.frame(ApiKeys.HEARTBEAT, HEARTBEAT_VERSION, 2, new HeartbeatRequestData()),
                    produce(3));

            await().until(() -> events.contains("write 3"));
            assertThat(events).containsExactly("queue 1", "write 1", "heartbeat", "queue 3", "write 3");
        }
    }

    @Test
    void answersMoreRequestsThanAConnectionMayHaveInFlight() throws IOException {
        ConnectionLimits limits = NetworkConfig.DEFAULTS.connections();
        int count = 3 * limits.requestsMax() + 1;
        try (TestClient client = connect()) {
            client.sendTogether(IntStream.range(0, count)
                    .mapToObj(GroupedWritesTest::produce)
                    .toArray(ByteBuffer[]::new));

            for (int i = 0; i < count; i++) {
                assertThat(produceResponse(client)).isEqualTo(i);
            }
        }
    }

    @Test
    void writesWhenAnInvalidRequestClosesTheConnection() throws IOException {
        try (TestClient client = connect()) {
            client.sendTogether(produce(1), ByteBuffer.allocate(Integer.BYTES).putInt(0, -1));

            client.awaitClosedByServer();
            assertThat(events).containsExactly("queue 1", "write 1");
        }
    }

    @Test
    void limitsTheSizeOfAGroupAndDoesNotDelayLargeRequests() {
        var writes = new GroupedWrites(new EmbeddedChannel().eventLoop());

        writes.add(100 << 10);
        writes.execute(() -> events.add("first"));
        assertThat(events).isEmpty();

        writes.add(100 << 10);
        writes.execute(() -> events.add("second"));
        assertThat(events).containsExactly("first");

        writes.add(1 << 20);
        writes.execute(() -> events.add("large"));
        assertThat(events).containsExactly("first", "second", "large");
    }

    private TestClient connect() throws IOException {
        server.serve(new RequestDispatcher(List.of(new WritingHandler(), new NotingHandler())));
        return new TestClient(
                server.listen("TEST", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null, null));
    }

    /** The timeout carries the number to the handler. */
    private static ByteBuffer produce(int number) {
        return TestClient.frame(
                ApiKeys.PRODUCE, PRODUCE_VERSION, number, new ProduceRequestData().setTimeoutMs(number));
    }

    private static int produceResponse(TestClient client) throws IOException {
        return client.receive(ApiKeys.PRODUCE, PRODUCE_VERSION, new ProduceResponseData());
    }

    private final class WritingHandler implements ApiHandler<ProduceBatches> {
        @Override
        public ApiKeys key() {
            return ApiKeys.PRODUCE;
        }

        @Override
        public Class<ProduceBatches> requestType() {
            return ProduceBatches.class;
        }

        @Override
        public CompletionStage<ProduceResponseData> handle(RequestContext context, ProduceBatches request) {
            events.add("queue " + request.timeoutMs());
            return CompletableFuture.supplyAsync(
                    () -> {
                        events.add("write " + request.timeoutMs());
                        return new ProduceResponseData();
                    },
                    context.writes());
        }
    }

    private final class NotingHandler implements ApiHandler<HeartbeatRequestData> {
        @Override
        public ApiKeys key() {
            return ApiKeys.HEARTBEAT;
        }

        @Override
        public Class<HeartbeatRequestData> requestType() {
            return HeartbeatRequestData.class;
        }

        @Override
        public CompletionStage<HeartbeatResponseData> handle(RequestContext context, HeartbeatRequestData request) {
            events.add("heartbeat");
            return CompletableFuture.completedFuture(new HeartbeatResponseData());
        }
    }
}
