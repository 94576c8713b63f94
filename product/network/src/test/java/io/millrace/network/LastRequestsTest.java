package io.millrace.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.broker.api.RequestDispatcher;
import io.millrace.metadata.access.QuotaKey;
import io.millrace.network.NetworkConfig.ConnectionLimits;
import io.millrace.network.TestHandlers.EchoHandler;
import io.millrace.network.TestHandlers.ManualProduceHandler;
import io.millrace.security.ClusterKey;
import io.millrace.security.tls.BrokerTls;
import io.millrace.system.BlockingPool;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.epoll.Epoll;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A producer with acks=0 sends its last requests and closes the connection, while the server does not read it. */
@ParameterizedClass
@ValueSource(booleans = {true, false})
class LastRequestsTest {
    /** Together they are larger than the buffer of one read, and smaller than that of the socket. */
    private static final int REQUESTS = 300;

    private static final int REQUEST_BYTES = 400;
    private static final int SOCKET_BYTES = 200 << 10;
    private static final String PLAINTEXT = "PLAINTEXT";
    private static final int ANY = Integer.MAX_VALUE;

    @TempDir
    static Path folder = Path.of("");

    private final boolean epoll;
    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
    private final ManualProduceHandler produces = new ManualProduceHandler();
    private @Nullable NetworkServer running;
    private String protocol = PLAINTEXT;
    private InetSocketAddress address = new InetSocketAddress(0);

    LastRequestsTest(boolean epoll) {
        this.epoll = epoll && Epoll.isAvailable();
    }

    @BeforeAll
    static void makeCertificate() throws IOException, InterruptedException {
        certificate().create();
    }

    private static TestCertificate certificate() {
        return new TestCertificate(folder.resolve("a.p12"));
    }

    @AfterEach
    void releasesAllMemory() {
        server().close();
        assertThat(allocator.metric().usedDirectMemory()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {PLAINTEXT, "TLSv1.2", "TLSv1.3"})
    void handlesThemAtTheLimitOfRequests(String security) throws Exception {
        start(security, ANY, 10);

        sendAllAndClose(connect());

        assertAllAreHandled();
    }

    @ParameterizedTest
    @ValueSource(strings = {PLAINTEXT, "TLSv1.2", "TLSv1.3"})
    void handlesThemAtTheLimitOfQueuedBytes(String security) throws Exception {
        start(security, 10 * REQUEST_BYTES, ANY);

        sendAllAndClose(connect());

        assertAllAreHandled();
    }

    @ParameterizedTest
    @ValueSource(strings = {PLAINTEXT, "TLSv1.2", "TLSv1.3"})
    void handlesThemAfterTheThrottleTime(String security) throws Exception {
        start(security, ANY, ANY);
        TestClient client = connect();
        var entity = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "test"));
        server().clientQuotas().update(Map.of(entity, Map.of(QuotaKey.PRODUCER_BYTE_RATE.key(), 1.0)));
        client.send(request(-1));
        await().until(() -> !produces.pending.isEmpty());
        produces.answerNext(null);
        awaitEventLoop();

        sendAllAndClose(client);
        assertThat(produces.pending).isEmpty();
        server().clientQuotas().update(Map.of());

        assertAllAreHandled();
    }

    @ParameterizedTest
    @ValueSource(strings = {PLAINTEXT, "TLSv1.2", "TLSv1.3"})
    void handlesThoseThatArrivedBeforeAReset(String security) throws Exception {
        start(security, ANY, 10);
        TestClient client = connect();
        client.socket().setSoLinger(true, 0);

        sendAllAndClose(client);

        assertAllAreHandled();
    }

    private void start(String security, int queuedBytesMax, int requestsMax) throws IOException {
        protocol = security;
        var limits = new ConnectionLimits(queuedBytesMax, requestsMax, ANY, ANY, 600_000);
        running = new NetworkServer(
                new NetworkConfig(1, 1 << 20, 64 << 20, limits, -1, SOCKET_BYTES, true),
                (magic, socket) -> {},
                new BlockingPool("request", BlockingPool.MANY_TASKS),
                epoll,
                allocator);
        running.serve(new RequestDispatcher(List.of(new EchoHandler(), produces)));
        TlsListener tls = protocol.equals(PLAINTEXT)
                ? null
                : new TlsListener(certificate().listener(), new BrokerTls(ClusterKey.random()));
        address = running.listen("TEST", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), tls, null);
    }

    private NetworkServer server() {
        return Objects.requireNonNull(running);
    }

    /** Returns after one response, as a client has that of ApiVersions. */
    private TestClient connect() throws IOException, GeneralSecurityException {
        var client = new TestClient(
                address, 0, protocol.equals(PLAINTEXT) ? null : certificate().clients(protocol));
        client.socket().setTcpNoDelay(true);
        client.send(ApiKeys.HEARTBEAT, 4, 0, new HeartbeatRequestData());
        client.receive(ApiKeys.HEARTBEAT, 4, new HeartbeatResponseData());
        return client;
    }

    /** The server's only event loop has seen all that happened before a later connection. */
    private void awaitEventLoop() throws IOException, GeneralSecurityException {
        connect().close();
    }

    private void sendAllAndClose(TestClient client) throws IOException, GeneralSecurityException {
        try (client) {
            client.sendTogether(IntStream.range(0, REQUESTS)
                    .mapToObj(LastRequestsTest::request)
                    .toArray(ByteBuffer[]::new));
            awaitEventLoop();
            client.socket().setSoTimeout(0); // with a timeout, closing a socket with TLS 1.3 waits for a byte
        }
        awaitEventLoop();
    }

    /** The timeout carries the number. */
    private static ByteBuffer request(int number) {
        var request = new ProduceRequestData().setTimeoutMs(number).setTransactionalId("x".repeat(REQUEST_BYTES));
        return TestClient.frame(ApiKeys.PRODUCE, 9, number, request);
    }

    private void assertAllAreHandled() {
        List<Integer> handled = new ArrayList<>();
        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(1))
                .pollInSameThread()
                .until(() -> {
                    boolean isClosed = server().connectionCount() == 0;
                    while (!produces.pending.isEmpty()) {
                        handled.add(produces.pending.element().request().timeoutMs());
                        produces.answerNext(null);
                    }
                    return isClosed;
                });
        assertThat(handled).isEqualTo(IntStream.range(0, REQUESTS).boxed().toList());
    }
}
