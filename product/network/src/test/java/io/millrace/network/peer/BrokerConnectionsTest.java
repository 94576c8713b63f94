package io.millrace.network.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.api.RequestDispatcher;
import io.millrace.network.NetworkConfig;
import io.millrace.network.NetworkServer;
import io.millrace.network.TestHandlers.EchoHandler;
import io.millrace.network.TestHandlers.ManualProduceHandler;
import io.millrace.system.BlockingPool;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

class BrokerConnectionsTest {
    private static final int BROKER = 3;
    private static final short VERSION = 4;

    private final NetworkServer server = new NetworkServer(
            NetworkConfig.DEFAULTS, (magic, socket) -> {}, new BlockingPool("request", BlockingPool.MANY_TASKS));
    private BrokerConnections connections =
            new BrokerConnections(0, broker -> Optional.empty(), _ -> false, null, null, 1, 1);

    @BeforeEach
    void serve() throws IOException {
        server.serve(new RequestDispatcher(List.of(new EchoHandler(), new ManualProduceHandler())));
        InetSocketAddress address =
                server.listen("PLAINTEXT", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null, null);
        connections = new BrokerConnections(
                0,
                broker -> broker == BROKER ? Optional.of(address) : Optional.empty(),
                _ -> false,
                null,
                null,
                TimeUnit.SECONDS.toMillis(20),
                2);
    }

    @AfterEach
    void close() {
        connections.close();
        server.close();
    }

    private CompletableFuture<HeartbeatResponseData> heartbeat(int broker, int number) {
        return connections.send(
                broker,
                ApiKeys.HEARTBEAT,
                VERSION,
                new HeartbeatRequestData().setGenerationId(number),
                new HeartbeatResponseData());
    }

    @Test
    void assignsResponsesToConcurrentRequests() {
        List<CompletableFuture<HeartbeatResponseData>> responses = IntStream.range(0, 100)
                .mapToObj(number -> heartbeat(BROKER, number))
                .toList();

        assertThat(responses)
                .extracting(response -> response.get(60, TimeUnit.SECONDS).throttleTimeMs())
                .containsExactlyElementsOf(IntStream.range(0, 100).boxed().toList());
    }

    @Test
    void reusesIdleConnection() throws Exception {
        for (int number = 0; number < 20; number++) {
            heartbeat(BROKER, number).get(60, TimeUnit.SECONDS);
        }

        assertThat(server.connectionCount()).isEqualTo(1);
    }

    @Test
    void stopsWaitingForCoordinatorThatIsFenced() throws Exception {
        try (var paused = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
                var client = new BrokerConnections(
                        0,
                        _ -> Optional.of((InetSocketAddress) paused.getLocalSocketAddress()),
                        id -> id == BROKER,
                        null,
                        null,
                        600_000,
                        1)) {
            var write = new WriteShareGroupStateRequestData();
            var toUnfenced = client.sendLatest(BROKER + 1, write, new WriteShareGroupStateResponseData());
            var ofOtherKind = client.sendLatest(BROKER, new HeartbeatRequestData(), new HeartbeatResponseData());
            var toFenced = client.sendLatest(BROKER, write, new WriteShareGroupStateResponseData());

            assertThatThrownBy(() -> toFenced.get(60, TimeUnit.SECONDS)).hasCauseInstanceOf(IOException.class);
            assertThat(toUnfenced).isNotDone();
            assertThat(ofOtherKind).isNotDone();
        }
    }

    @Test
    void servesTheFetchersOfOneLeaderOnDifferentEventLoops() throws Exception {
        List<CompletableFuture<Thread>> threads = new ArrayList<>();
        try (var silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
                var client = new BrokerConnections(
                        0,
                        _ -> Optional.of((InetSocketAddress) silent.getLocalSocketAddress()),
                        _ -> false,
                        null,
                        null,
                        1_000,
                        2)) {
            for (int fetcher = 0; fetcher < 3; fetcher++) {
                threads.add(client.forFetcher(fetcher)
                        .fetch(BROKER, new FetchRequestData())
                        .handle((_, _) -> Thread.currentThread()));
            }

            assertThat(threads.get(0).get(60, TimeUnit.SECONDS))
                    .isNotEqualTo(threads.get(1).get(60, TimeUnit.SECONDS))
                    .isEqualTo(threads.get(2).get(60, TimeUnit.SECONDS));
        }
    }

    @Test
    void failsIfAddressIsUnknown() {
        assertThatThrownBy(() -> heartbeat(BROKER + 1, 0).get(60, TimeUnit.SECONDS))
                .isInstanceOf(ExecutionException.class)
                .hasRootCauseMessage("Cannot connect to broker 4: its address is not known");
    }

    @Test
    void failsAfterItIsClosed() throws Exception {
        heartbeat(BROKER, 0).get(60, TimeUnit.SECONDS);
        connections.close();

        assertThatThrownBy(() -> heartbeat(BROKER, 1).getNow(new HeartbeatResponseData()))
                .hasRootCauseMessage("Cannot send a request to broker 3: this broker is shutting down");
    }

    @RepeatedTest(50)
    void completesRequestsThatAreSentWhileItCloses() throws Exception {
        heartbeat(BROKER, 0).get(60, TimeUnit.SECONDS);
        Thread closing = Thread.ofPlatform().start(connections::close);
        List<CompletableFuture<HeartbeatResponseData>> responses = IntStream.range(0, 20)
                .mapToObj(number -> heartbeat(BROKER, number))
                .toList();
        closing.join();

        assertThat(responses).allMatch(CompletableFuture::isDone);
    }

    @Test
    void failsIfBrokerHasStopped() throws Exception {
        heartbeat(BROKER, 0).get(60, TimeUnit.SECONDS);
        server.close();

        assertThatThrownBy(() -> heartbeat(BROKER, 1).get(60, TimeUnit.SECONDS)).hasCauseInstanceOf(IOException.class);
    }
}
