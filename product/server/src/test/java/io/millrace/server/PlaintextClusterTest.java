package io.millrace.server;

import static io.millrace.server.TestLogins.OPEN;
import static io.millrace.server.TestLogins.WITH_LOGIN;
import static io.millrace.server.TestLogins.address;
import static io.millrace.server.TestLogins.createUser;
import static io.millrace.server.TestLogins.login;
import static io.millrace.server.TestLogins.withoutLogin;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.broker.cluster.join.PeerConnections;
import io.millrace.security.ClusterKey;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cluster with ACLs whose brokers use no TLS among each other. */
@Timeout(300)
class PlaintextClusterTest {
    private static final String LISTENERS = OPEN + "," + WITH_LOGIN;
    private static final long IDENTITY_PROBE = 0x4d525045_77686f31L;

    @TempDir
    private Path data;

    private final List<BrokerServer> brokers = new CopyOnWriteArrayList<>();

    private BrokerServer start(String name, Map<String, String> settings) throws IOException {
        Map<String, String> all = new HashMap<>(settings);
        all.putIfAbsent("listen", LISTENERS);
        all.put("data.dir", data.resolve(name).toString());
        BrokerServer broker = BrokerServer.start(BrokerConfig.of(Map.of(), Map.of(), all));
        brokers.add(broker);
        return broker;
    }

    @AfterEach
    void close() {
        brokers.forEach(BrokerServer::close);
    }

    /** Makes ann the only super user, so that clients without a login are restricted. */
    private static void restrict(BrokerServer broker) throws Exception {
        try (Admin admin = Admin.create(withoutLogin(broker))) {
            createUser(admin, "ann", ScramMechanism.SCRAM_SHA_256);
            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.BROKER, ""),
                            List.of(new AlterConfigOp(
                                    new ConfigEntry("super.users", "User:ann"), AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
        }
    }

    private static int firstByteOfAnswer(BrokerServer broker) throws IOException {
        return firstByteOfAnswer(
                Objects.requireNonNull(broker.addresses().get("PLAINTEXT")).getPort(),
                (long) PeerConnections.MAGIC << Integer.SIZE);
    }

    private static int firstByteOfAnswer(int port, long magic) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(60_000);
            new DataOutputStream(socket.getOutputStream()).writeLong(magic);
            return socket.getInputStream().read();
        }
    }

    @Test
    void acceptsOnlyBrokersThatKnowTheKey() throws Exception {
        BrokerServer first = start("first", Map.of());
        restrict(first);
        await().untilAsserted(() -> assertThat(firstByteOfAnswer(first)).isEqualTo(-1));
        Path key = data.resolve("first/meta/broker.key");
        await().until(() -> Files.exists(key));
        start("second", Map.of("join", address(first, "PLAINTEXT"), "join.key.file", key.toString()));
        Map<String, Object> ann = login(first, "ann");
        try (Admin admin = Admin.create(ann);
                KafkaProducer<String, String> producer =
                        new KafkaProducer<>(ann, new StringSerializer(), new StringSerializer())) {
            admin.createTopics(List.of(new NewTopic("replicated", 2, (short) 2)))
                    .all()
                    .get();
            for (int partition = 0; partition < 2; partition++) {
                producer.send(new ProducerRecord<>("replicated", partition, "k", "v"))
                        .get(30, TimeUnit.SECONDS);
            }
        }
    }

    @Test
    void joiningBrokerAcceptsOnlyBrokersThatKnowTheGivenKey() throws Exception {
        BrokerServer first = start("first", Map.of());
        restrict(first);
        Path key = data.resolve("first/meta/broker.key");
        await().until(() -> Files.exists(key));
        String seed = address(first, "PLAINTEXT");
        int port;
        try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        brokers.removeFirst().close();

        var joining = new FutureTask<>(() -> start(
                "second",
                Map.of(
                        "listen",
                        "PLAINTEXT://127.0.0.1:" + port + "," + WITH_LOGIN,
                        "join",
                        seed,
                        "join.key.file",
                        key.toString())));
        Thread.ofPlatform().daemon().start(joining);
        int answer = await().atMost(Duration.ofMinutes(1))
                .ignoreExceptionsInstanceOf(ConnectException.class)
                .until(() -> firstByteOfAnswer(port, IDENTITY_PROBE), _ -> true);
        start("first", Map.of("listen", "PLAINTEXT://" + seed + "," + WITH_LOGIN));
        joining.get();

        assertThat(answer).isEqualTo(-1);
    }

    @Test
    void joinsAClusterWithoutAclsWithTheKeyOfAnotherOne() throws Exception {
        BrokerServer first = start("first", Map.of());
        Path key =
                Files.writeString(data.resolve("other.key"), ClusterKey.random().text());

        BrokerServer second =
                start("second", Map.of("join", address(first, "PLAINTEXT"), "join.key.file", key.toString()));

        int port = Objects.requireNonNull(second.addresses().get("PLAINTEXT")).getPort();
        await().until(() -> firstByteOfAnswer(port, IDENTITY_PROBE) >= 0);
    }

    @Test
    void startingBrokerAcceptsOnlyBrokersThatKnowTheKey() throws Exception {
        BrokerServer first = start("first", Map.of());
        BrokerServer second = start("second", Map.of("join", address(first, "PLAINTEXT")));
        int port = Objects.requireNonNull(second.addresses().get("PLAINTEXT")).getPort();
        assertThat(firstByteOfAnswer(port, IDENTITY_PROBE)).isNotNegative();
        restrict(first);
        await().until(() -> Files.exists(data.resolve("second/meta/broker.key.required")));
        Map<String, String> ofFirst = Map.of("listen", "PLAINTEXT://" + address(first, "PLAINTEXT") + "," + WITH_LOGIN);
        Map<String, String> ofSecond =
                Map.of("listen", "PLAINTEXT://" + address(second, "PLAINTEXT") + "," + WITH_LOGIN);
        brokers.reversed().forEach(BrokerServer::close);
        brokers.clear();

        var starting = new FutureTask<>(() -> start("second", ofSecond));
        Thread.ofPlatform().daemon().start(starting);
        int answer = await().atMost(Duration.ofMinutes(1))
                .ignoreExceptionsInstanceOf(ConnectException.class)
                .until(() -> firstByteOfAnswer(port, IDENTITY_PROBE), _ -> true);
        start("first", ofFirst);
        starting.get();

        assertThat(answer).isEqualTo(-1);
    }
}
