package io.millrace.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.millrace.security.admission.Requester;
import io.millrace.security.admission.SharedBudget;
import io.millrace.security.tls.ClusterIssuedCertificate;
import io.millrace.security.tls.ListenerTls;
import io.millrace.system.BlockingPool;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URLDecoder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(180)
@Tag("system")
class HttpPortTest {
    private static final int MB = 1 << 20;
    private static final HttpLimits PATIENT = new HttpLimits(2048, 600_000);
    private static final HttpLimits IMPATIENT = new HttpLimits(2048, 200);
    private static final String TEXT = "text/plain";

    /** More than the buffers of two sockets hold. */
    private static final int FLOOD_BYTES = 64 * MB;

    private final List<AutoCloseable> opened = new ArrayList<>();
    private final BlockingQueue<HttpCall> calls = new LinkedBlockingQueue<>();
    private final CompletableFuture<HttpAnswer> later = new CompletableFuture<>();
    private final AtomicLong moved = new AtomicLong();
    private HttpBudgets budgets = budgets(4L * FLOOD_BYTES, 4L * FLOOD_BYTES);

    private final HttpRoutes routes = new HttpRoutes()
            .on(
                    "GET",
                    "/say/(?<text>[^/]*)",
                    call -> HttpAnswer.text(200, call.parameter("text")).now())
            .on(
                    "GET",
                    "/query",
                    call -> HttpAnswer.text(200, URLDecoder.decode(String.valueOf(call.query()), UTF_8))
                            .now())
            .on(
                    "POST",
                    "/whole",
                    call -> admit(call)
                            .thenCompose(_ -> call.wholeBody(2 * MB))
                            .thenApply(body -> new HttpAnswer(200, TEXT, body)))
            .mount(
                    "/admitted",
                    call -> admit(call).thenCompose(_ -> {
                        calls.add(call);
                        return later;
                    }))
            .on("POST", "/echo", call -> new HttpAnswer(200, TEXT, call.body()).now())
            .mount("/path", call -> call.blocking(() -> HttpAnswer.text(200, call.path())))
            .mount("/bug", _ -> {
                throw new IllegalStateException("expected by the test");
            })
            .mount("/later", call -> {
                calls.add(call);
                return later;
            });
    private InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    private static HttpBudgets budgets(long beforeLoginBytes, long requestBytes) {
        return new HttpBudgets(
                new SharedBudget("memory before the login", beforeLoginBytes),
                new SharedBudget("memory", requestBytes),
                new SharedBudget("room for streams", 20 << 10),
                _ -> 1);
    }

    /** The query names the user. */
    private static CompletableFuture<Void> admit(HttpCall call) {
        return call.admit(new Requester("User " + call.query(), "admin".equals(call.query())));
    }

    private RawHttpClient open(HttpLimits limits) throws IOException {
        listen(limits, null);
        return connect();
    }

    private void listen(HttpLimits limits, @Nullable ListenerTls tls) throws IOException {
        HttpPort port = new HttpPort("test", address, limits, 1, budgets);
        opened.add(port);
        address = port.listen(tls, routes::answer);
    }

    private RawHttpClient connect() throws IOException {
        RawHttpClient client = new RawHttpClient(new Socket(), address);
        opened.add(client);
        return client;
    }

    /** Connects again if this thread pauses for so long that the port closes the connection before the request. */
    private RawHttpClient reachImpatientHandler() throws Exception {
        listen(IMPATIENT, null);
        while (true) {
            RawHttpClient client = connect().send("GET /later HTTP/1.1|Expect: 100-continue||");
            try {
                client.head();
                return client;
            } catch (IOException _) {
                Thread.sleep(10);
            }
        }
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    private void awaitEmpty(SharedBudget budget) {
        await().atMost(Duration.ofMinutes(1)).until(() -> budget.used() == 0);
    }

    @Test
    void closesItsSocketsWhileTheEventLoopIsBusy() throws Exception {
        RawHttpClient client = open(PATIENT).get("/later");
        closeWhileEventLoopIsBusy(calls.take());

        assertThatThrownBy(this::connect).isInstanceOf(IOException.class);
        assertThat(client.rest()).isEmpty();
    }

    @Test
    void closesTlsConnectionOfSlowReaderWhileTheEventLoopIsBusy(@TempDir Path folder) throws Exception {
        Path store = ClusterIssuedCertificate.of(folder, ClusterIssuedCertificate.authority(), List.of("host"));
        listen(PATIENT, new ListenerTls("SSL", Map.of("ssl.keystore.location", store.toString())));
        later.complete(new HttpAnswer(200, TEXT, this::endless));
        try (RawHttpClient client = connectWithTls(folder)) {
            client.get("/later").head();
            HttpCall call = calls.take();
            assertStalls();

            closeWhileEventLoopIsBusy(call);

            assertThat(call.ended()).isDone();
        }
    }

    private void closeWhileEventLoopIsBusy(HttpCall call) throws Exception {
        EventLoop loop = (EventLoop) call.eventLoop();
        var busy = new CompletableFuture<Void>();
        loop.execute(() -> {
            busy.complete(null);
            while (!loop.isShuttingDown()) {
                LockSupport.parkNanos(100_000);
            }
        });
        busy.join();
        opened.getFirst().close();
    }

    @Test
    void routesRequestsOfOneConnection() throws Exception {
        RawHttpClient client = open(PATIENT);

        assertThat(client.get("/say/a%2Fb+c?d").response()).isEqualTo("200 a/b+c");
        assertThat(client.get("//path/a%2Fb").response()).isEqualTo("200 /a%2Fb");
        assertThat(client.get("http://localhost/path").response()).isEqualTo("200");
        assertThat(client.get("/paths").response()).isEqualTo("404");
        assertThat(client.get("/bug").response()).startsWith("500").doesNotContain("by the test");
        assertThat(client.get("/whole").head()).contains(" 405 ", "Allow: POST", "Date: ", "timeout=595");
    }

    @Test
    void answersPipelinedRequestsInOrderAlsoAfterTheClientHasClosedItsSide() throws Exception {
        RawHttpClient client = open(PATIENT).get("/later");
        for (int i = 100; i < 400; i++) {
            client.startPost("/whole", 3).send("" + i);
        }
        client.socket.shutdownOutput();
        later.complete(new HttpAnswer(204));

        assertThat(client.response()).isEqualTo("204");
        for (int i = 100; i < 400; i++) {
            assertThat(client.response()).isEqualTo("200 " + i);
        }
        assertThat(client.rest()).isEmpty();
    }

    @Test
    void sendsNoBodyForHead() throws Exception {
        later.complete(new HttpAnswer(200, TEXT, this::endless));
        RawHttpClient client = open(PATIENT)
                .send("HEAD /path/a HTTP/1.1||HEAD /later HTTP/1.1||")
                .get("/say/b");

        assertThat(client.head()).contains("Content-Length: 3");
        assertThat(client.head()).startsWith("HTTP/1.1 200");
        assertThat(client.head()).startsWith("HTTP/1.1 200");
        assertThat(moved).hasValue(0);
    }

    @Test
    void servesHeadWithTheRouteForGet() throws Exception {
        RawHttpClient client = open(PATIENT);

        assertThat(client.send("HEAD /say/ab HTTP/1.1||").head()).contains(" 200 ", "Content-Length: 3");
        assertThat(client.send("HEAD /whole HTTP/1.1||").head()).contains(" 405 ", "Allow: POST|");
        assertThat(client.send("PUT /say/ab HTTP/1.1||").head()).contains(" 405 ", "Allow: GET, HEAD|");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a==1||b[0]<2", "{\"a\"}^`\\>", "n%2==0", "50%", "Müller€😀"})
    void acceptsCharactersThatClientsLeaveUnescaped(String query) throws Exception {
        RawHttpClient client = open(PATIENT);

        client.socket.getOutputStream().write(("GET /query?%41" + query).getBytes(UTF_8));

        assertThat(client.send(" HTTP/1.1||").response()).isEqualTo("200 A" + query);
        assertThat(client.get("/say/[€]").response()).isEqualTo("200 [€]");
        assertThat(client.get("http://[::1]/say/a").response()).isEqualTo("200 a");
    }

    @Test
    void asksForTheBodyIfTheClientExpectsIt() throws Exception {
        RawHttpClient client = open(PATIENT).send("POST /whole HTTP/1.1|Expect: 100-continue|Content-Length: 1||");

        assertThat(client.response()).isEqualTo("100");
        assertThat(client.send("a").response()).isEqualTo("200 a");
    }

    @Test
    void keepsConnectionsAsVersionAndHeaderSay() throws Exception {
        RawHttpClient client = open(PATIENT);

        assertThat(client.send("GET /none HTTP/1.0|Connection: keep-alive||").head())
                .contains("Connection: keep-alive");
        assertThat(client.send("GET /say/a HTTP/1.0||").rest())
                .contains("Connection: close")
                .endsWith("||a\n");
        assertThat(connect().send("GET /say/a HTTP/1.1|Connection: close||").rest())
                .endsWith("||a\n");
        assertThat(connect()
                        .send("POST /echo HTTP/1.0|Connection: keep-alive|Content-Length: 1||a")
                        .rest())
                .endsWith("||a");
    }

    static Stream<Arguments> invalidRequests() {
        String post = "POST /whole HTTP/1.1|";
        return Stream.of(
                Arguments.of(414, "GET /" + "a".repeat(HttpLimits.LINE_BYTES) + " HTTP/1.1||"),
                Arguments.of(431, post + "A: " + "a".repeat(MB) + "||"),
                Arguments.of(431, post + "A: a|".repeat(HttpLimits.HEADERS + 1) + '|'),
                Arguments.of(400, "hello||"),
                Arguments.of(400, "GET /%zz HTTP/1.1||"),
                Arguments.of(400, "GET a:b HTTP/1.1||"),
                Arguments.of(400, "GET /say/a HTTP/1.1|Host: a|Host: b||"),
                Arguments.of(400, post + "Content-Length: -1||"),
                Arguments.of(400, post + "Content-Length: 1|Content-Length: 2||ab"),
                Arguments.of(400, post + "Content-Length: 5|Transfer-Encoding: chunked||0||"),
                Arguments.of(400, post + "Transfer-Encoding: chunked||1|a|z|"),
                Arguments.of(501, post + "Transfer-Encoding: gzip, chunked||0||"));
    }

    @ParameterizedTest(name = "{index}: {0}")
    @MethodSource("invalidRequests")
    void refusesInvalidRequestAndServesNothingAfterIt(int status, String request) throws Exception {
        RawHttpClient client = open(PATIENT).send(request).get("/say/next");

        assertThat(client.response()).startsWith(status + " ");
        assertThat(client.rest()).isEmpty();
    }

    @Test
    void refusesLargeBodyAtOnceAndDiscardsIt() throws Exception {
        RawHttpClient client = open(PATIENT);
        String largest = "a".repeat(2 * MB);

        assertThat(client.startPost("/whole", 2 * MB + 1).response()).startsWith("413");
        client.send(largest + "aPOST /whole HTTP/1.1|Transfer-Encoding: chunked||200000|" + largest + "|1|a|");
        assertThat(client.response()).startsWith("413");
        assertThat(client.send("0||").startPost("/whole", 2 * MB).send(largest).response())
                .isEqualTo("200 " + largest);
    }

    @Test
    void refusesIncompleteBody() throws Exception {
        RawHttpClient client = open(PATIENT).startPost("/whole", 2).send("a");
        client.socket.shutdownOutput();

        assertThat(client.rest()).startsWith("HTTP/1.1 400");
    }

    @Test
    void slowReaderTakesOnlyTheShareOfItsUser() throws Exception {
        budgets = budgets(MB, 3L * FLOOD_BYTES);
        later.complete(new HttpAnswer(200, TEXT, new byte[FLOOD_BYTES]));
        RawHttpClient slow = open(PATIENT).get("/admitted?ann");
        assertThat(slow.head()).contains(" 200 ");
        RawHttpClient other = connect();
        String body = "a".repeat(MB);

        assertThat(other.get("/admitted?ann").response()).startsWith("503").contains("User ann has used up its share");
        assertThat(other.get("/later").response()).startsWith("413");
        assertThat(other.startPost("/whole?ann", 2).send("ab").response()).isEqualTo("200 ab");
        assertThat(other.startPost("/whole?bob", MB).send(body).response()).isEqualTo("200 " + body);

        slow.close();
        awaitEmpty(budgets.requests());
        assertThat(other.get("/admitted?ann").head()).contains(" 200 ");
    }

    @Test
    void refusesUnfinishedHeadsAboveTheShareOfTheirAddressAndServesSmallOnes() throws Exception {
        budgets = budgets(MB / 4, MB);
        String start = "GET /" + "a".repeat(30_000);
        RawHttpClient first = open(PATIENT).send(start);
        await().atMost(Duration.ofMinutes(1)).until(() -> budgets.beforeLogin().used() > 70_000);

        // Nothing is unread when the port closes the connection, so no reset discards the response.
        assertThat(connect().send(start.substring(0, 4_100)).response())
                .startsWith("503")
                .contains("The address 127.0.0.1");
        assertThat(connect().get("/say/small").response()).isEqualTo("200 small");

        first.close();
        awaitEmpty(budgets.beforeLogin());
    }

    @Test
    void usersWaitAboveTheirShareOfThePortWhileAnAdministratorGetsIn() throws Exception {
        listen(new HttpLimits(8, 600_000), null);
        for (String user : List.of("ann", "ann", "ann", "bob", "bob", "eve")) {
            connect().get("/admitted?" + user);
            assertThat(calls.take().query()).isEqualTo(user);
        }
        RawHttpClient waiting = connect().get("/admitted?ann");

        connect().get("/admitted?admin");

        assertThat(calls.take().query()).isEqualTo("admin");
        later.complete(new HttpAnswer(204));
        assertThat(waiting.response()).isEqualTo("204");
    }

    @Test
    void closedPortGivesBackTheMemoryOfUnansweredRequests() throws Exception {
        open(PATIENT).get("/admitted?ann");
        calls.take().memory().use(MB);

        opened.getFirst().close();

        assertThat(budgets.requests().used()).isZero();
    }

    @Test
    void fullPortClosesConnectionsWithoutAnAdmittedRequest() throws Exception {
        RawHttpClient admitted = open(new HttpLimits(4, 30_000)).get("/admitted?ann");
        calls.take();
        connect().send("GET /unfinished");
        connect().send("GET /unfinished");
        connect();

        RawHttpClient next = connect().get("/say/next");

        next.socket.setSoTimeout(20_000); // less than the time after which slow clients are disconnected anyway
        assertThat(next.response()).isEqualTo("200 next");
        later.complete(new HttpAnswer(204));
        assertThat(admitted.response()).isEqualTo("204");
    }

    @Test
    void streamsBothBodiesPieceByPiece() throws Exception {
        RawHttpClient client = open(PATIENT).send("POST /echo HTTP/1.1|Transfer-Encoding: chunked||");

        assertThat(client.head()).contains("Transfer-Encoding: chunked");
        assertThat(client.send("1|a|").until("a|")).isEqualTo("1|a|");
        assertThat(client.send("1|b|0||").until("||")).isEqualTo("1|b|0||");
        assertThat(client.get("/say/c").response()).isEqualTo("200 c");
    }

    @Test
    void readsNoFasterThanTheHandler() throws Exception {
        RawHttpClient client = open(PATIENT).startPost("/later", FLOOD_BYTES);
        FutureTask<Long> sender = new FutureTask<>(() -> {
            while (moved.get() < FLOOD_BYTES) {
                client.socket.getOutputStream().write(endless().join());
            }
            return moved.get();
        });
        Thread.ofPlatform().start(sender);
        HttpBody body = calls.take().body();
        assertStalls();

        long bytes = 0;
        for (byte[] piece = body.next().get();
                piece.length > 0;
                piece = body.next().get()) {
            bytes += piece.length;
        }
        assertThat(bytes).isEqualTo(sender.get());
    }

    @Test
    void streamsNoFasterThanTheClientReads() throws Exception {
        later.complete(new HttpAnswer(200, TEXT, this::endless));
        RawHttpClient client = open(PATIENT).get("/later");
        client.head();

        assertStalls();
        client.in.skipNBytes(moved.get() + MB);
    }

    private CompletableFuture<byte[]> endless() {
        moved.addAndGet(HttpLimits.PIECE_BYTES);
        return completedFuture(new byte[HttpLimits.PIECE_BYTES]);
    }

    private void assertStalls() {
        AtomicLong seen = new AtomicLong(-1);
        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(200))
                .until(() -> seen.getAndSet(moved.get()) == moved.get());
        assertThat(moved).hasValueLessThan(FLOOD_BYTES);
    }

    @Test
    void endsSilentStreamWhenTheClientCloses() throws Exception {
        later.complete(new HttpAnswer(200, TEXT, CompletableFuture::new));
        RawHttpClient client = open(PATIENT).get("/later");
        client.head();
        CompletableFuture<?> ended = calls.take().ended();
        assertThat(ended).isNotDone();

        client.close();
        ended.get();
    }

    @Test
    void sendsNoLastChunkIfTheStreamFails() throws Exception {
        later.complete(new HttpAnswer(200, TEXT, () -> CompletableFuture.failedFuture(new IOException("lost"))));
        RawHttpClient client = open(PATIENT).get("/later");

        assertThat(client.head()).contains("chunked");
        assertThat(client.rest()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET / HTTP/1.1|A: ",
                "POST /whole HTTP/1.1|Content-Length: 99999||",
                "POST /none HTTP/1.1|Content-Length: 99999||"
            })
    void closesConnectionOfSlowSender(String start) throws Exception {
        RawHttpClient client = open(IMPATIENT).send(start);

        assertThatThrownBy(() -> {
                    for (int i = 0; i < 6_000; i++) {
                        client.send("a");
                        Thread.sleep(10);
                    }
                })
                .isInstanceOf(IOException.class);
    }

    @Test
    void closesConnectionOfSlowReader() throws Exception {
        later.complete(new HttpAnswer(200, TEXT, new byte[FLOOD_BYTES]));
        RawHttpClient client = reachImpatientHandler();

        calls.take().ended().get();
        assertThat(client.in.readAllBytes().length).isLessThan(FLOOD_BYTES);
    }

    @Test
    void closesIdleConnectionsButWaitsForSlowHandlers() throws Exception {
        RawHttpClient waiting = reachImpatientHandler();
        assertThat(connect().rest()).isEmpty();

        later.complete(new HttpAnswer(204));
        assertThat(waiting.rest()).startsWith("HTTP/1.1 204");
    }

    @Test
    void holdsNoThreadForWaitingRequests() throws Exception {
        RawHttpClient first = open(PATIENT).get("/later");
        for (int i = 0; i < BlockingPool.MANY_TASKS; i++) {
            connect().get("/later");
            calls.take();
        }

        assertThat(connect().get("/path/a").response()).isEqualTo("200 /a");
        later.complete(new HttpAnswer(204));
        assertThat(first.response()).isEqualTo("204");
    }

    @Test
    void keepsHalfOfTheConnectionsAndLetsThoseAboveTheLimitWait() throws Exception {
        RawHttpClient kept = open(new HttpLimits(2, 600_000));
        assertThat(kept.get("/none").head()).contains("Connection: keep-alive");
        RawHttpClient gone = connect().get("/later");
        calls.take();
        gone.socket.setSoLinger(true, 0);
        gone.close();

        RawHttpClient third = connect().get("/later");
        assertThat(calls.poll(300, TimeUnit.MILLISECONDS)).isNull();
        later.complete(new HttpAnswer(204));
        assertThat(third.rest()).contains(" 204 ", "Connection: close");
    }

    @Test
    void countsParkedRequestsForTheBudgetInsteadOfThePort() throws Exception {
        RawHttpClient first = open(new HttpLimits(1, 600_000)).get("/admitted?ann");
        HttpCall left = calls.take();
        left.park();
        connect().get("/admitted?ann");
        calls.take().park();
        connect().get("/admitted?bob");
        calls.take().park();
        connect().get("/admitted?ann");
        HttpCall third = calls.take();
        assertThatThrownBy(third::park).hasMessageContainingAll("User ann", "room for streams");
        first.close();
        left.abandoned().get();
        assertThat(third.abandoned()).isNotDone();
    }

    @Test
    void servesTlsWithTheCurrentCertificate(@TempDir Path folder) throws Exception {
        String authority = ClusterIssuedCertificate.authority();
        Map<String, Object> store = Map.of(
                "ssl.keystore.location",
                ClusterIssuedCertificate.of(folder, authority, List.of("old")).toString());
        ListenerTls tls = new ListenerTls("SSL", store);
        var failure = new CompletableFuture<String>();
        tls.reportFailuresTo((client, reason) -> failure.complete(client.getHostAddress() + ' ' + reason));
        listen(PATIENT, tls);
        assertThat(connect().get("/say/plain").rest()).doesNotContain("plain");
        assertThat(failure.get()).isEqualTo("127.0.0.1 HTTP: it does not use TLS, which this port requires");
        assertThat(certificateAfterRequests(folder)).contains("DNSName: old");

        ClusterIssuedCertificate.of(folder, authority, List.of("renewed"));
        tls.reconfigure(store);
        assertThat(certificateAfterRequests(folder)).contains("DNSName: renewed");
    }

    private RawHttpClient connectWithTls(Path folder) throws IOException {
        var trust = new DefaultSslEngineFactory();
        trust.configure(Map.of(
                "ssl.protocol",
                "TLSv1.3",
                "ssl.enabled.protocols",
                List.of(),
                "ssl.cipher.suites",
                List.of(),
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                folder.resolve("ca.pem").toString()));
        return new RawHttpClient(trust.sslContext().getSocketFactory().createSocket(), address);
    }

    private String certificateAfterRequests(Path folder) throws IOException {
        try (RawHttpClient client = connectWithTls(folder)) {
            String body = "a".repeat(MB);
            client.startPost("/whole", MB).send(body + "GET /say/b HTTP/1.0||");
            assertThat(client.response()).isEqualTo("200 " + body);
            assertThat(client.rest()).endsWith("||b\n");
            return ((SSLSocket) client.socket)
                    .getSession()
                    .getPeerCertificates()[0]
                    .toString();
        }
    }
}
