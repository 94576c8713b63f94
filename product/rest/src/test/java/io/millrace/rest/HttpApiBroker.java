package io.millrace.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.formats.registry.RegistryRequest;
import io.millrace.formats.registry.RegistryResponse;
import io.millrace.http.HttpBudgets;
import io.millrace.http.HttpLimits;
import io.millrace.http.HttpLogins;
import io.millrace.http.HttpPort;
import io.millrace.http.HttpSecurity;
import io.millrace.http.PasswordLogins;
import io.millrace.http.ProxySettings;
import io.millrace.http.RequestGuard;
import io.millrace.metadata.MetadataLog;
import io.millrace.network.StandaloneBroker;
import io.millrace.rest.routes.RouteTable;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;

/** The HTTP API on a broker in this JVM, with logins, ACLs and an empty registry. The user ann may read all topics and groups. */
final class HttpApiBroker implements AutoCloseable {
    static final String PASSWORD = "secret";

    private static final String HOST = "127.0.0.1";
    private static final JsonMapper JSON = new JsonMapper();
    private static final int DESCRIPTORS = 1_024;
    private static final int PATIENCE_MS = 90_000;

    final Admin admin;
    final KafkaProducer<String, String> producer;
    final RouteTable routes;
    private final StandaloneBroker broker;
    private final HttpPort port;
    private final InetSocketAddress address;

    HttpApiBroker(Path data, Map<String, String> settings) throws Exception {
        Map<String, String> all = new HashMap<>(settings);
        all.put("super.users", "User:ANONYMOUS;User:admin");
        broker = new StandaloneBroker(data, all);
        MetadataLog metadata = broker.metadata();
        routes = new RouteTable(new RestSources(
                broker.users(),
                metadata,
                _ -> HttpApiBroker::emptyRegistry,
                broker::topicSettings,
                () -> broker.config().autoCreatesTopics(metadata.image()),
                RestSettings.of(broker.config().brokerValues(metadata.image()))));
        PasswordLogins passwords = broker::checkPassword;
        var logins = new HttpLogins(new HttpSecurity(null, passwords, 0), metadata::image);
        var anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        var budget =
                HttpBudgets.of(DESCRIPTORS, change -> broker.users().network().addHttpConnections(change, DESCRIPTORS));
        port = new HttpPort("http", anyPort, HttpLimits.of(anyPort), 1, budget);
        address = port.listen(
                null, routes.service(new RequestGuard(HOST, false, ProxySettings.of("", true, false)), logins));
        admin = Admin.create(client(Map.of()));
        producer = producer(Map.of("linger.ms", 60_000, "batch.size", 1 << 19));
        addUser("ann");
        allow("ann", ResourceType.TOPIC, "*");
        allow("ann", ResourceType.GROUP, "*");
    }

    void sendClientsAway(Duration patience) {
        broker.users().network().sendClientsAway(patience);
    }

    private static RegistryResponse emptyRegistry(RegistryRequest request) {
        return request.target().startsWith("/schemas/")
                ? new RegistryResponse(404, "{\"error_code\":40403,\"message\":\"Schema not found\"}")
                : new RegistryResponse(404, "{\"error_code\":40401,\"message\":\"Subject not found\"}");
    }

    String url() {
        return "http://" + HOST + ':' + address.getPort();
    }

    Map<String, Object> client(Map<String, Object> settings) {
        return broker.client(settings);
    }

    KafkaProducer<String, String> producer(Map<String, Object> settings) {
        return new KafkaProducer<>(client(settings), new StringSerializer(), new StringSerializer());
    }

    void addUser(String name) throws Exception {
        var credential = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(name, credential, PASSWORD)))
                .all()
                .get();
    }

    AclBinding allow(String user, ResourceType type, String name) throws Exception {
        var acl = new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", AclOperation.READ, AclPermissionType.ALLOW));
        admin.createAcls(List.of(acl)).all().get();
        return acl;
    }

    void create(String topic, int partitions) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1)))
                .all()
                .get();
    }

    /** Writes one batch. The key of a record is the first character of its value. */
    void send(String topic, int partition, String... values) {
        var sent = Stream.of(values)
                .map(value -> producer.send(new ProducerRecord<>(topic, partition, value.substring(0, 1), value)))
                .toList();
        producer.flush();
        assertThat(sent).allMatch(each -> each.state() == Future.State.SUCCESS);
    }

    /** Sends a request as HTTP/1.0, whose response has no chunks. */
    Exchange open(String user, String request, String body, String... headers) throws IOException {
        var socket = new Socket(address.getAddress(), address.getPort());
        socket.setSoTimeout(PATIENCE_MS);
        List<String> lines = new ArrayList<>(List.of(
                request + " HTTP/1.0",
                "Host: 127.0.0.1:" + socket.getPort(),
                "Content-Length: " + body.length(),
                "Authorization: Basic " + Base64.getEncoder().encodeToString((user + ':' + PASSWORD).getBytes(UTF_8))));
        lines.addAll(List.of(headers));
        socket.getOutputStream().write((String.join("\r\n", lines) + "\r\n\r\n" + body).getBytes(UTF_8));
        return new Exchange(socket, new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)));
    }

    JsonNode call(int status, String request) throws IOException {
        return open("ann", request, "").json(status);
    }

    static List<String> valuesOf(JsonNode page) {
        return page.get("records")
                .valueStream()
                .map(each -> each.get("value").asText())
                .toList();
    }

    record Event(String name, String id, JsonNode data) {}

    record Exchange(Socket socket, BufferedReader in) implements AutoCloseable {
        /** Reads up to the next empty line. */
        List<String> block() {
            return in.lines().takeWhile(line -> !line.isEmpty()).toList();
        }

        JsonNode json(int status) throws IOException {
            try (socket) {
                String statusLine = block().getFirst();
                String body = in.readLine();
                assertThat(statusLine).as(body).contains(" " + status + " ");
                return JSON.readTree(body);
            }
        }

        /** Skips heartbeats, but not for ever. */
        Event event() throws IOException {
            Map<String, String> fields = Stream.generate(this::block)
                    .limit(6)
                    .map(lines -> lines.stream()
                            .map(line -> line.split(": ?", 2))
                            .collect(Collectors.toMap(field -> field[0], field -> field[1])))
                    .filter(block -> !block.getOrDefault("event", "").equals("position"))
                    .findFirst()
                    .orElseThrow();
            return new Event(
                    fields.getOrDefault("event", "message"),
                    fields.getOrDefault("id", ""),
                    JSON.readTree(fields.get("data")));
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
        admin.close();
        port.close();
        broker.close();
    }
}
