package io.millrace.remote.store;

import static io.millrace.remote.store.ObjectStoreContract.bytes;
import static io.millrace.remote.store.ObjectStoreContract.read;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.millrace.metadata.config.keys.BrokerRemoteKeys;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.remote.verify.CheckSettings;
import io.millrace.system.BulkInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the answers and faults that the real servers of {@link S3ServerContract} do not produce, with a mock on the loopback address. */
@ExtendWith(AwsProperties.class)
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class S3ObjectStoreTest {
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private static final Duration LONG = Duration.ofMinutes(1);

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<HttpServer> servers = new CopyOnWriteArrayList<>();
    private final List<Headers> requests = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> testEnded = new CompletableFuture<>();

    @AfterEach
    void stop() {
        testEnded.complete(null);
        servers.forEach(server -> server.stop(0));
        threads.shutdownNow();
    }

    private String serve(HttpServer server, HttpHandler handler) {
        server.createContext("/", exchange -> {
            try (exchange) {
                requests.add(exchange.getRequestHeaders());
                handler.handle(exchange);
            }
        });
        server.setExecutor(threads);
        server.start();
        servers.add(server);
        return (server instanceof HttpsServer ? "https" : "http") + "://127.0.0.1:"
                + server.getAddress().getPort();
    }

    private ObjectStore store(HttpHandler handler) throws IOException {
        return store(serve(HttpServer.create(ANY_PORT, 0), handler), LONG);
    }

    private static ObjectStore store(String endpoint, Duration timeout) {
        return new S3ObjectStore(
                new StoreLocation("s3://logs/p", Optional.of(endpoint), Optional.empty(), true), timeout, 1000);
    }

    private static void answer(HttpExchange exchange, int status, String body) throws IOException {
        exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
        exchange.sendResponseHeaders(status, body.isEmpty() ? -1 : body.length());
        exchange.getResponseBody().write(body.getBytes(UTF_8));
    }

    private static String error(String code) {
        return "<Error><Code>" + code + "</Code><Message>text of the server</Message></Error>";
    }

    private static ObjectStore.Content zeros(Runnable afterEightMegabytes) {
        return () -> new BulkInputStream() {
            private long position;

            @Override
            public int read(byte[] bytes, int offset, int length) {
                if (position > 8 << 20) {
                    afterEightMegabytes.run();
                }
                int count = (int) Math.min(length, (64 << 20) - position);
                Arrays.fill(bytes, offset, offset + count, (byte) 0);
                position += count;
                return position == 64 << 20 && count == 0 ? -1 : count;
            }
        };
    }

    @ParameterizedTest
    @CsvSource({
        "301, PermanentRedirect, eu-west-1, Set remote.storage.s3.region=eu-west-1",
        "400, AuthorizationHeaderMalformed, , Correct remote.storage.s3.region",
        "403, AccessDenied, , allow them s3:GetObject for the bucket logs",
        "400, ExpiredToken, , AWS_SESSION_TOKEN",
        "400, Other, , HTTP status 400 (Other: text of the server)",
        "404, , , remote.storage.s3.endpoint is the address of the S3 API"
    })
    void explainsRejections(int status, @Nullable String code, @Nullable String region, String advice)
            throws IOException {
        ObjectStore store = store(exchange -> {
            if (region != null) {
                exchange.getResponseHeaders().add("x-amz-bucket-region", region);
            }
            answer(exchange, status, code == null ? "<html>Not found</html>" : error(code));
        });

        assertThatThrownBy(() -> store.get("c/a", 0, 1))
                .isExactlyInstanceOf(IOException.class)
                .hasMessageContainingAll("s3://logs/p", advice);
    }

    @Test
    void retriesUploadAfter503WithoutOptionalChecksums() throws IOException {
        AtomicInteger opened = new AtomicInteger();
        ObjectStore store = store(exchange ->
                answer(exchange, requests.size() == 1 ? 503 : 200, requests.size() == 1 ? error("SlowDown") : ""));

        store.put("c/a", 10, () -> {
            opened.incrementAndGet();
            return new ByteArrayInputStream(bytes(10));
        });

        assertThat(opened).hasValue(2);
        assertThat(requests.getLast().keySet()).noneMatch(name -> name.matches("(?i).*(checksum|trailer|md5).*"));
    }

    @Test
    void addsChecksumsOnceABucketWithObjectLockAsksForThem() throws IOException {
        ObjectStore store = store(exchange -> {
            boolean hasChecksum = exchange.getRequestHeaders().containsKey("x-amz-trailer");
            answer(exchange, hasChecksum ? 200 : 400, hasChecksum ? "" : error("InvalidRequest"));
        });

        store.put("c/a", bytes(10));
        store.put("c/b", bytes(10));

        assertThat(requests)
                .extracting(headers -> headers.containsKey("x-amz-trailer"))
                .containsExactly(false, true, true);
    }

    @Test
    void sendsUploadWithChecksumWhileItIsRead() throws IOException {
        CompletableFuture<Void> arriving = new CompletableFuture<>();
        ObjectStore store = store(exchange -> {
            if (requests.size() == 3) {
                arriving.complete(null);
            }
            answer(exchange, requests.size() == 1 ? 400 : 200, "");
        });
        store.put("c/a", bytes(10));

        store.put("c/b", 64 << 20, zeros(arriving::join));

        assertThat(requests.getLast().getFirst("x-amz-trailer")).isEqualTo("x-amz-checksum-crc32");
    }

    @Test
    void sendsUploadWhileItIsRead() throws IOException {
        CompletableFuture<Void> arriving = new CompletableFuture<>();
        ObjectStore store = store(exchange -> {
            exchange.getRequestBody().readNBytes(1000);
            arriving.complete(null);
            answer(exchange, 200, "");
        });

        store.put("c/a", 64 << 20, zeros(arriving::join));

        assertThat(requests).hasSize(1);
    }

    @Test
    @Tag("system")
    void endsUploadOverTlsWhenTheServerStopsReading(@TempDir Path directory) throws Exception {
        SSLContext tls = selfSigned(directory);
        HttpsServer server = HttpsServer.create(ANY_PORT, 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        String endpoint = serve(server, _ -> testEnded.join());
        assertThatThrownBy(() -> store(endpoint, LONG).list("", "")).hasMessageContaining("javax.net.ssl.trustStore");
        SSLSocketFactory before = HttpsURLConnection.getDefaultSSLSocketFactory();
        HttpsURLConnection.setDefaultSSLSocketFactory(tls.getSocketFactory());
        try {
            assertThatThrownBy(() -> store(endpoint, Duration.ofSeconds(1)).put("c/a", 64 << 20, zeros(() -> {})))
                    .hasMessageContainingAll(endpoint, "timed out");
        } finally {
            HttpsURLConnection.setDefaultSSLSocketFactory(before);
        }
    }

    private static SSLContext selfSigned(Path directory) throws Exception {
        Path file = directory.resolve("server.p12");
        String options =
                " -genkeypair -keyalg EC -dname CN=test -ext san=ip:127.0.0.1 -storepass secret -keystore server.p12";
        ProcessBuilder keytool = new ProcessBuilder(("keytool" + options).split(" ", -1)).directory(directory.toFile());
        keytool.command().set(0, System.getProperty("java.home") + "/bin/keytool");
        assertThat(keytool.start().waitFor()).isZero();
        KeyStore keys = KeyStore.getInstance(file.toFile(), "secret".toCharArray());
        KeyManagerFactory own = KeyManagerFactory.getInstance("PKIX");
        own.init(keys, "secret".toCharArray());
        TrustManagerFactory trusted = TrustManagerFactory.getInstance("PKIX");
        trusted.init(keys);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(own.getKeyManagers(), trusted.getTrustManagers(), null);
        return context;
    }

    @Test
    void failsDownloadThatEndsEarly() throws IOException {
        ObjectStore store = store(exchange -> {
            exchange.sendResponseHeaders(200, 100);
            exchange.getResponseBody().write(bytes(40));
            exchange.getResponseBody().flush();
        });

        try (InputStream in = store.get("c/a", 0, 100)) {
            assertThatThrownBy(in::readAllBytes).hasMessageContaining("Cannot read c/a from s3://logs/p");
        }
    }

    @Test
    void failsDownloadIfTheServerIgnoresTheRange() throws IOException {
        ObjectStore store = store(exchange -> answer(exchange, 200, "whole object"));

        assertThatThrownBy(() -> store.get("c/a", 6, 3)).hasMessageContaining("ignored the range bytes=6-8");
    }

    @Test
    void reusesTheConnectionsOfParallelDownloads() throws Exception {
        Set<InetSocketAddress> connections = ConcurrentHashMap.newKeySet();
        Phaser together = new Phaser(20);
        ObjectStore store = store(exchange -> {
            connections.add(exchange.getRemoteAddress());
            together.arriveAndAwaitAdvance();
            answer(exchange, 200, "bytes");
        });

        for (int round = 0; round < 4; round++) {
            Callable<byte[]> download = () -> read(store, "c/a", 0, 5);
            for (Future<byte[]> result : threads.invokeAll(Collections.nCopies(20, download))) {
                assertThat(result.get()).hasSize(5);
            }
        }

        // The JDK's default would need 65. A pause of five seconds closes the idle ones.
        assertThat(connections).hasSizeLessThanOrEqualTo(60);
    }

    @Test
    void continuesListingAfterPageWithoutObjects() throws IOException {
        ObjectStore store = store(exchange -> answer(
                exchange,
                200,
                exchange.getRequestURI().getQuery().contains("continuation-token=next")
                        ? "<ListBucketResult><IsTruncated>false</IsTruncated><Contents><Key>p/c/a</Key><Size>7</Size>"
                                + "<LastModified>1970-01-01T00:00:01Z</LastModified></Contents></ListBucketResult>"
                        : "<ListBucketResult><IsTruncated>true</IsTruncated>"
                                + "<NextContinuationToken>next</NextContinuationToken></ListBucketResult>"));

        assertThat(store.list("c/", "")).containsExactly(new ObjectStore.Listed("c/a", 7, 1000));
    }

    @Test
    void rejectsWebPageAsListing() throws IOException {
        ObjectStore store = store(exchange -> answer(exchange, 200, "<html><body>Welcome</body></html>"));

        assertThatThrownBy(() -> store.list("c/", "")).hasMessageContaining("remote.storage.s3.endpoint");
    }

    @Test
    void reportsObjectsThatBatchDeletionHasLeft() throws IOException {
        ObjectStore store = store(exchange -> answer(
                exchange,
                200,
                "<DeleteResult><Error><Key>p/c/b</Key><Code>AccessDenied</Code></Error></DeleteResult>"));

        assertThatThrownBy(() -> store.delete(List.of("c/a", "c/b"))).hasMessageContainingAll("c/b", "s3:DeleteObject");
        assertThat(requests.getFirst().containsKey("Content-MD5")).isTrue();
    }

    @Test
    void namesEndpointThatRefusesConnections() throws IOException {
        String endpoint = "http://127.0.0.1:" + S3Server.freePorts(1).getFirst();

        assertThatThrownBy(() -> store(endpoint, LONG).list("", ""))
                .hasMessageContainingAll(endpoint, "Connection refused", "remote.storage.s3.endpoint");
    }

    private static void withoutAccessKey() {
        assumeTrue(
                System.getenv().keySet().stream()
                        .noneMatch(name -> name.matches("AWS_(ACCESS|CONTAINER|WEB|REGION|ENDPOINT).*")),
                "the environment configures AWS");
        System.clearProperty("aws.accessKeyId");
        System.clearProperty("aws.secretAccessKey");
    }

    @Test
    void namesMissingCredentials() throws IOException {
        withoutAccessKey();
        ObjectStore store = store(exchange -> answer(exchange, 200, ""));

        assertThatThrownBy(() -> store.list("", ""))
                .hasMessageContaining("no AWS credentials. Set AWS_ACCESS_KEY_ID")
                .hasMessageEndingWith("a role");
    }

    @ParameterizedTest
    @CsvSource({
        "aws.endpointUrlS3,",
        "aws.endpointUrl,",
        ", [default]|endpoint_url = URL",
        ", [default]|services = own|[services own]|s3 =|  endpoint_url = URL"
    })
    void serverOfTheAwsEnvironmentDoesNotCountAsAmazon(
            @Nullable String property, @Nullable String profile, @TempDir Path directory) throws IOException {
        String url = serve(HttpServer.create(ANY_PORT, 0), exchange -> answer(exchange, 200, ""));
        if (profile == null) {
            System.setProperty(Objects.requireNonNull(property), url);
        } else {
            String text = profile.replace('|', '\n').replace("URL", url);
            System.setProperty(
                    "aws.configFile",
                    Files.writeString(directory.resolve("config"), text).toString());
        }
        StoreLocation location = withoutEndpoint();
        assertThat(location.otherServer()).contains(url);
        assertThat(downloads(location)).isTrue();

        location.open().put("c/a", bytes(10));

        assertThat(requests.getLast().keySet()).noneMatch(name -> name.matches("(?i).*(checksum|trailer).*"));
    }

    /** Only the name is judged. Nothing connects. */
    @ParameterizedTest
    @CsvSource({
        ", false",
        "https://s3.eu-west-1.amazonaws.com/, false",
        "https://s3-fips.dualstack.us-gov-west-1.amazonaws.com, false",
        "https://bucket.vpce-1a2b-3c4d.s3.us-east-1.vpce.amazonaws.com, false",
        "https://s3.cn-north-1.amazonaws.com.cn, false",
        "https://s3-123.us-east-1.elb.amazonaws.com, true",
        "https://s3.amazonaws.com.example, true"
    })
    void downloadsNothingToCheckItOnlyFromAmazon(@Nullable String url, boolean downloads) {
        if (url != null) {
            System.setProperty("aws.endpointUrlS3", url);
        }

        assertThat(downloads(withoutEndpoint())).isEqualTo(downloads);
    }

    @ParameterizedTest
    @CsvSource({"no address", "''", "localhost:9"})
    void namesAnInvalidServerOfTheAwsEnvironment(String address) {
        System.setProperty("aws.endpointUrl", address);

        assertThatThrownBy(S3ObjectStoreTest::withoutEndpoint).hasMessageContaining("Correct AWS_ENDPOINT_URL_S3");
        assertThat(store("http://127.0.0.1:9", LONG).url())
                .as("with an endpoint of its own")
                .isEqualTo("s3://logs/p");
    }

    private static StoreLocation withoutEndpoint() {
        return new StoreLocation("s3://logs", Optional.empty(), Optional.of("eu-west-1"), false);
    }

    private static boolean downloads(StoreLocation location) {
        return CheckSettings.of(
                        new ConfigValues(key -> key.equals(BrokerRemoteKeys.VERIFY_DOWNLOADS) ? null : 1L), location)
                .downloads();
    }

    @Test
    void namesMissingRegion() throws IOException {
        withoutAccessKey();
        System.setProperty(
                "aws.endpointUrlS3", serve(HttpServer.create(ANY_PORT, 0), exchange -> answer(exchange, 200, "")));
        ObjectStore store = new StoreLocation("s3://logs", Optional.empty(), Optional.empty(), true).open();

        assertThatThrownBy(() -> store.list("", "")).hasMessageContaining("Set remote.storage.s3.region");
    }

    @Test
    void exchangesWebIdentityForCredentials(@TempDir Path directory) throws IOException {
        withoutAccessKey();
        Path token = Files.writeString(directory.resolve("token"), "rejected");
        System.setProperty("aws.webIdentityTokenFile", token.toString());
        System.setProperty("aws.roleArn", "arn:aws:iam::123456789012:role/brokers");
        System.setProperty("aws.region", "eu-west-1");
        System.setProperty("aws.endpointUrlSts", serve(HttpServer.create(ANY_PORT, 0), S3ObjectStoreTest::assumeRole));
        ObjectStore store = store(exchange -> answer(exchange, 200, ""));
        assertThatThrownBy(() -> store.put("c/a", bytes(1))).hasMessageContaining("text of the server");

        Files.writeString(token, "accepted");
        store(exchange -> answer(exchange, 200, "")).put("c/a", bytes(1));

        assertThat(requests.getLast().getFirst("Authorization")).contains("Credential=temporary/", "/eu-west-1/s3/");
        assertThat(requests.getLast().getFirst("X-Amz-Security-Token")).isEqualTo("session");
    }

    private static void assumeRole(HttpExchange exchange) throws IOException {
        if (new String(exchange.getRequestBody().readAllBytes(), UTF_8).contains("WebIdentityToken=accepted")) {
            answer(
                    exchange,
                    200,
                    "<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>"
                            + "<AccessKeyId>temporary</AccessKeyId><SecretAccessKey>secret</SecretAccessKey>"
                            + "<SessionToken>session</SessionToken><Expiration>2200-01-01T00:00:00Z</Expiration>"
                            + "</Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>");
        } else {
            answer(exchange, 403, "<ErrorResponse>" + error("AccessDenied") + "</ErrorResponse>");
        }
    }
}
