package io.millrace.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestDispatcher;
import io.millrace.broker.api.users.SaslAuthenticateHandler;
import io.millrace.broker.api.users.SaslHandshakeHandler;
import io.millrace.broker.cluster.join.PeerConnections;
import io.millrace.metadata.StoredScramCredential;
import io.millrace.network.TestHandlers.EchoHandler;
import io.millrace.network.limit.ConnectionQuota;
import io.millrace.network.limit.UnauthenticatedConnections;
import io.millrace.security.ClusterKey;
import io.millrace.security.acl.Authorizer;
import io.millrace.security.acl.Principals;
import io.millrace.security.sasl.ConfiguredUsers;
import io.millrace.security.sasl.Passwords;
import io.millrace.security.sasl.SaslExchange;
import io.millrace.security.sasl.SaslServers;
import io.millrace.security.sasl.UserCredentials;
import io.millrace.system.BlockingPool;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/** Connects clients to a SASL listener. */
class SaslLoginTest {
    private static final int HEARTBEAT_VERSION = 4;
    private static final int AUTHENTICATE_VERSION = 2;
    private static final byte[] SALT = {1, 2, 3};

    private volatile PMap<String, PMap<ScramMechanism, StoredScramCredential>> users = HashTreePMap.empty();
    private final List<ApiHandler<?>> handlers =
            new ArrayList<>(List.of(new SaslHandshakeHandler(), new SaslAuthenticateHandler()));
    private final NetworkServer server = new NetworkServer(
            new NetworkConfig(2, 100 << 20, 64 << 20, TestLimits.FREQUENT_CHECKS, -1, -1, true),
            (magic, socket) -> {},
            new BlockingPool("request", BlockingPool.MANY_TASKS));

    @BeforeEach
    void serve() throws Exception {
        handlers.add(new EchoHandler());
        server.serve(new RequestDispatcher(handlers));
        var formatter =
                new ScramFormatter(org.apache.kafka.common.security.scram.internals.ScramMechanism.SCRAM_SHA_256);
        StoredScramCredential password = Passwords.verifier(
                ScramMechanism.SCRAM_SHA_256, 4096, SALT, formatter.saltedPassword("geheim", SALT, 4096));
        users = HashTreePMap.singleton("ann", HashTreePMap.singleton(ScramMechanism.SCRAM_SHA_256, password));
    }

    @AfterEach
    void releasesAllConnectionsAndMemory() {
        server.close();
        assertThat(server.connectionCount()).isZero();
        assertThat(server.queuedRequestBytes()).isZero();
    }

    private TestClient connect(long sessionMsMax, long authenticationMsMax) throws IOException {
        var listener = new SaslListener(
                List.of(SaslExchange.PLAIN),
                sessionMsMax,
                new SaslServers(
                        new UserCredentials(() -> users, ClusterKey.random()), ConfiguredUsers.NONE, null, null),
                authenticationMsMax);
        return new TestClient(
                server.listen("TEST", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null, listener));
    }

    private TestClient connect() throws IOException {
        return connect(0, 600_000);
    }

    private static Errors handshake(TestClient client, String mechanism) throws IOException {
        client.send(ApiKeys.SASL_HANDSHAKE, 1, 1, new SaslHandshakeRequestData().setMechanism(mechanism));
        SaslHandshakeResponseData response = new SaslHandshakeResponseData();
        client.receive(ApiKeys.SASL_HANDSHAKE, 1, response);
        assertThat(response.mechanisms()).containsExactly("PLAIN");
        return Errors.forCode(response.errorCode());
    }

    private static SaslAuthenticateRequestData token(String user, String password) {
        return new SaslAuthenticateRequestData()
                .setAuthBytes(("\0" + user + "\0" + password).getBytes(StandardCharsets.UTF_8));
    }

    private static SaslAuthenticateResponseData receive(TestClient client) throws IOException {
        SaslAuthenticateResponseData response = new SaslAuthenticateResponseData();
        client.receive(ApiKeys.SASL_AUTHENTICATE, AUTHENTICATE_VERSION, response);
        return response;
    }

    private static SaslAuthenticateResponseData authenticate(TestClient client, String user, String password)
            throws IOException {
        assertThat(handshake(client, "PLAIN")).isEqualTo(Errors.NONE);
        client.send(ApiKeys.SASL_AUTHENTICATE, AUTHENTICATE_VERSION, 2, token(user, password));
        return receive(client);
    }

    private static void heartbeat(TestClient client) throws IOException {
        client.send(ApiKeys.HEARTBEAT, HEARTBEAT_VERSION, 3, new HeartbeatRequestData().setGenerationId(7));
    }

    private static boolean isServed(TestClient client) throws IOException {
        heartbeat(client);
        HeartbeatResponseData response = new HeartbeatResponseData();
        client.receive(ApiKeys.HEARTBEAT, HEARTBEAT_VERSION, response);
        return response.throttleTimeMs() == 7;
    }

    @Test
    void servesAuthenticatedClient() throws IOException {
        try (TestClient client = connect()) {
            SaslAuthenticateResponseData response = authenticate(client, "ann", "geheim");
            assertThat(response.errorCode()).isZero();
            assertThat(response.sessionLifetimeMs()).isZero();
            assertThat(isServed(client)).isTrue();
            client.send(
                    ApiKeys.HEARTBEAT,
                    HEARTBEAT_VERSION,
                    4,
                    new HeartbeatRequestData().setGenerationId(8).setMemberId("m".repeat(30_000)));
            client.receive(ApiKeys.HEARTBEAT, HEARTBEAT_VERSION, new HeartbeatResponseData());
        }
    }

    @Test
    void administratorLogsInAtTheLimitOfConnectionsWhileAUserWaits() throws IOException {
        users = users.plus("admin", Objects.requireNonNull(users.get("ann")));
        server.authorizer().configure(new Authorizer.Settings(Set.of(Principals.parse("User:admin")), false, false));
        server.authorizer().update(Set.of(), true);
        server.updateQuota(new ConnectionQuota(1, 1_000));
        try (TestClient silent = connect();
                TestClient waiting = new TestClient(addressOf(silent));
                TestClient admin = new TestClient(addressOf(silent))) {
            assertThat(authenticate(waiting, "ann", "geheim").errorCode()).isZero();
            heartbeat(waiting);

            assertThat(authenticate(admin, "admin", "geheim").errorCode()).isZero();
            assertThat(isServed(admin)).isTrue();

            assertThat(silent.isClosedByServer()).isTrue();
            assertThat(server.connectionCount()).isEqualTo(1);
            assertThat(waiting.socket().getInputStream().available()).isZero();
            admin.socket().close();
            waiting.receive(ApiKeys.HEARTBEAT, HEARTBEAT_VERSION, new HeartbeatResponseData());
            assertThat(isServed(waiting)).isTrue();
        }
    }

    private static InetSocketAddress addressOf(TestClient connected) {
        return (InetSocketAddress) connected.socket().getRemoteSocketAddress();
    }

    /** Old clients do not know SaslAuthenticate (KIP-43). */
    @Test
    void acceptsTokensWithoutRequestHeaders() throws IOException {
        for (String password : List.of("geheim", "wrong")) {
            try (TestClient client = connect()) {
                client.send(ApiKeys.SASL_HANDSHAKE, 0, 1, new SaslHandshakeRequestData().setMechanism("PLAIN"));
                client.receive(ApiKeys.SASL_HANDSHAKE, 0, new SaslHandshakeResponseData());
                byte[] token = token("ann", password).authBytes();
                client.send(ByteBuffer.allocate(4 + token.length)
                        .putInt(token.length)
                        .put(token)
                        .flip());
                if (password.equals("geheim")) {
                    assertThat(client.receive().hasRemaining()).isFalse();
                    assertThat(isServed(client)).isTrue();
                } else {
                    assertThat(client.isClosedByServer()).isTrue();
                }
            }
        }
    }

    @Test
    void closesConnectionThatSendsOtherRequestsBeforeAuthentication() throws IOException {
        try (TestClient client = connect()) {
            heartbeat(client);
            assertThat(client.isClosedByServer()).isTrue();
        }
        try (TestClient client = connect()) {
            assertThat(handshake(client, "PLAIN")).isEqualTo(Errors.NONE);
            heartbeat(client);
            assertThat(client.isClosedByServer()).isTrue();
        }
        try (TestClient client = connect()) {
            client.send(ByteBuffer.allocate(8)
                    .putInt(PeerConnections.MAGIC)
                    .putInt(1)
                    .flip());
            assertThat(client.isClosedByServer()).isTrue();
        }
    }

    @Test
    void answersUnknownUserAndWrongPasswordAlike() throws IOException {
        List<String> messages = new ArrayList<>();
        for (String user : List.of("ann", "bob")) {
            try (TestClient client = connect()) {
                SaslAuthenticateResponseData response = authenticate(client, user, "wrong");
                assertThat(response.errorCode()).isEqualTo(Errors.SASL_AUTHENTICATION_FAILED.code());
                messages.add(response.errorMessage());
                assertThat(client.isClosedByServer()).isTrue();
            }
        }
        assertThat(messages.getFirst()).isEqualTo(messages.getLast()).doesNotContain("wrong\0", "ann");
    }

    /** A client that sends several guesses without waiting has only the first one evaluated. */
    @Test
    void allowsOneAttemptPerConnection() throws IOException {
        try (TestClient client = connect()) {
            assertThat(handshake(client, "PLAIN")).isEqualTo(Errors.NONE);
            client.sendTogether(
                    TestClient.frame(ApiKeys.SASL_AUTHENTICATE, AUTHENTICATE_VERSION, 2, token("ann", "wrong")),
                    TestClient.frame(
                            ApiKeys.SASL_HANDSHAKE, 1, 3, new SaslHandshakeRequestData().setMechanism("PLAIN")),
                    TestClient.frame(ApiKeys.SASL_AUTHENTICATE, AUTHENTICATE_VERSION, 4, token("ann", "geheim")));
            assertThat(receive(client).errorCode()).isEqualTo(Errors.SASL_AUTHENTICATION_FAILED.code());
            SaslHandshakeResponseData second = new SaslHandshakeResponseData();
            client.receive(ApiKeys.SASL_HANDSHAKE, 1, second);
            assertThat(second.errorCode()).isEqualTo(Errors.ILLEGAL_SASL_STATE.code());
        }
    }

    @Test
    void rejectsUnknownMechanismAndNamesSupportedOnes() throws IOException {
        try (TestClient client = connect()) {
            assertThat(handshake(client, "GSSAPI")).isEqualTo(Errors.UNSUPPORTED_SASL_MECHANISM);
            assertThat(client.isClosedByServer()).isTrue();
        }
    }

    @Test
    void limitsSizeAndTimeOfAuthentication() throws IOException {
        try (TestClient client = connect()) {
            assertThat(handshake(client, "PLAIN")).isEqualTo(Errors.NONE);
            client.send(ApiKeys.SASL_AUTHENTICATE, AUTHENTICATE_VERSION, 2, token("ann", "x".repeat(20_000)));
            assertThat(client.isClosedByServer()).isTrue();
        }
        try (TestClient silent = connect(0, 200)) {
            assertThat(silent.isClosedByServer()).isTrue();
        }
        try (TestClient slow = connect(0, 200)) {
            slow.sendTogether(
                    TestClient.frame(
                            ApiKeys.SASL_HANDSHAKE, 1, 1, new SaslHandshakeRequestData().setMechanism("PLAIN")),
                    ByteBuffer.wrap(new byte[] {0, 0, 1}));
            slow.awaitClosedByServer();
        }
    }

    @Test
    void limitsUnauthenticatedConnectionsButKeepsAuthenticatedOnes() throws IOException {
        List<TestClient> silent = new ArrayList<>();
        try (TestClient authenticated = connect()) {
            assertThat(authenticate(authenticated, "ann", "geheim").errorCode()).isZero();
            for (int i = 0; i <= SaslListener.UNAUTHENTICATED_MAX / UnauthenticatedConnections.NETWORK_FRACTION; i++) {
                silent.add(new TestClient(
                        (InetSocketAddress) authenticated.socket().getRemoteSocketAddress()));
            }

            // The last connection is refused, or replaces one that is older than a second. Which one is closed depends
            // on the event loops, which accept concurrently.
            await().until(() -> isAnyClosed(silent));
            await().until(() -> server.connectionCount() == silent.size());
            assertThat(isServed(authenticated)).isTrue();
        } finally {
            for (TestClient client : silent) {
                client.close();
            }
        }
    }

    private static boolean isAnyClosed(List<TestClient> clients) throws IOException {
        for (TestClient client : clients) {
            if (isClosed(client)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isClosed(TestClient client) throws IOException {
        client.socket().setSoTimeout(1);
        try {
            return client.isClosedByServer();
        } catch (SocketTimeoutException open) {
            return false;
        }
    }

    @Test
    void endsSessionUnlessClientAuthenticatesAgain() {
        // On a busy machine a session can end before its first request.
        await().until(() -> requestsServedInSecondSession() > 0);
    }

    /** Lets a session end, authenticates again, and sends requests until the server closes the connection. */
    private int requestsServedInSecondSession() throws Exception {
        AtomicInteger served = new AtomicInteger();
        try (TestClient client = connect(500, 600_000)) {
            assertThat(authenticate(client, "ann", "geheim").sessionLifetimeMs())
                    .isEqualTo(500);
            TimeUnit.MILLISECONDS.sleep(600);
            assertThat(authenticate(client, "ann", "geheim").errorCode()).isZero();
            assertThatThrownBy(() -> {
                        while (isServed(client)) {
                            served.incrementAndGet();
                            TimeUnit.MILLISECONDS.sleep(10);
                        }
                    })
                    .isInstanceOf(IOException.class);
        }
        return served.get();
    }

    @Test
    void rejectsChangeOfUserOnConnection() throws IOException {
        users = users.plus("bob", java.util.Objects.requireNonNull(users.get("ann")));
        try (TestClient client = connect()) {
            assertThat(authenticate(client, "ann", "geheim").errorCode()).isZero();
            assertThat(authenticate(client, "bob", "geheim").errorCode())
                    .isEqualTo(Errors.SASL_AUTHENTICATION_FAILED.code());
            assertThat(client.isClosedByServer()).isTrue();
        }
    }

    @Test
    void closesConnectionOfDeletedUser() throws IOException {
        try (TestClient client = connect()) {
            assertThat(authenticate(client, "ann", "geheim").errorCode()).isZero();
            users = HashTreePMap.empty();
            assertThat(client.isClosedByServer()).isTrue();
        }
    }
}
