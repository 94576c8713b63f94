package io.millrace.server.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.quorum.local.LocalMetadataLog;
import io.millrace.registry.route.RegistryRouter;
import io.millrace.server.BrokerServer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The registry of a single broker without logins. */
@Timeout(180)
class RegistryBrokerTest {
    private static final String TOPIC = InternalTopics.SCHEMAS;
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static BrokerServer broker;
    private static RegistryCalls registry;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        broker = RegistryCalls.startBroker(data, Map.of("schema.registry.listen", "0", "metrics.listen", "0"));
        registry = RegistryCalls.of(HTTP, broker);
        assertThat(registry.register("a%2Fb", "First")).startsWith("200 {'id':1");
    }

    @AfterAll
    static void close() {
        HTTP.shutdownNow();
        broker.close();
    }

    private static String console() {
        return "http://127.0.0.1:"
                + broker.consoleAddress().join().orElseThrow().getPort();
    }

    private static Admin admin(BrokerServer of) {
        return Admin.create(Map.of("bootstrap.servers", RegistryCalls.address(of)));
    }

    @Test
    void storesTheMessageIndexesOfTheNodeClient(@TempDir Path data) throws Exception {
        String body = "{'schemaType':'PROTOBUF','schema':'message Order { repeated LabelsEntry labels = 1;"
                + " message LabelsEntry { option map_entry = true; optional string key = 1; optional string value = 2; }"
                + " message Paid {} }'}";
        try (BrokerServer fresh = RegistryCalls.startBroker(data, Map.of())) {
            RegistryCalls calls = RegistryCalls.of(HTTP, fresh);
            RegistryCalls node = calls.with("Confluent-Client-Version", "javascript/1.10.1");

            assertThat(calls.send("POST", "/subjects/s/versions", body)).startsWith("200 {'id':1");
            assertThat(node.send("POST", "/subjects/s", body)).contains("'version':1,'id':2");
            assertThat(node.send("POST", "/subjects/s/versions?normalize=false", body))
                    .startsWith("200 {'id':2");
            assertThat(calls.with("User-Agent", "axios/1.7.3").send("POST", "/subjects/s", body))
                    .contains("'id':2");
            assertThat(calls.get("/schemas/ids/2")).contains("map<").doesNotContain("map_entry");
        }
    }

    @Test
    void createsItsTopicAtTheFirstValidWriteAndKeepsSchemasAcrossRestart(@TempDir Path data) throws Exception {
        try (BrokerServer fresh = RegistryCalls.startBroker(data, Map.of());
                Admin admin = admin(fresh)) {
            RegistryCalls calls = RegistryCalls.of(HTTP, fresh);
            assertThat(calls.url()).endsWith("/registry");
            assertThat(calls.get("/subjects")).isEqualTo("200 []");
            assertThat(calls.register("s", "not a name")).startsWith("422");
            assertThatThrownBy(admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1)))
                            .all()::get)
                    .hasMessageContaining("reserved");
            assertThat(fresh.image().topics()).isEmpty();

            assertThat(calls.register("s", "Kept")).startsWith("200 {'id':1");
            assertThat(admin.listTopics().names().get()).isEmpty();
            assertThat(fresh.image().topics()).containsKey(TOPIC);
        }
        try (BrokerServer restarted = RegistryCalls.startBroker(data, Map.of())) {
            assertThat(RegistryCalls.of(HTTP, restarted).get("/schemas/ids/1")).contains("Kept");
        }
    }

    @Test
    void deletesTheLatestVersion(@TempDir Path data) throws Exception {
        try (BrokerServer fresh = RegistryCalls.startBroker(data, Map.of())) {
            RegistryCalls calls = RegistryCalls.of(HTTP, fresh);
            String latest = "/subjects/a%2Fb/versions/latest";
            assertThat(calls.send("DELETE", latest, "")).startsWith("404 {'error_code':40401");
            calls.send("PUT", "/config", "{'compatibility':'NONE'}");
            calls.register("a%2Fb", "First");
            calls.register("a%2Fb", "Second");

            assertThat(calls.send("DELETE", latest, "")).isEqualTo("200 2");
            assertThat(calls.send("DELETE", latest + "?permanent=true", "")).isEqualTo("200 2");
            assertThat(calls.get("/subjects/a%2Fb/versions?deleted=true")).isEqualTo("200 [1]");
        }
    }

    @Test
    void leavesAnOrdinaryTopicOfItsNameAlone(@TempDir Path data) throws Exception {
        int id;
        try (BrokerServer earlier = RegistryCalls.startBroker(data, Map.of())) {
            id = earlier.brokerId();
        }
        try (var metadata = LocalMetadataLog.open(data.resolve("meta"))) {
            metadata.submit(new CreateTopic(TOPIC, Uuid.randomUuid(), List.of(List.of(id)), Map.of()))
                    .get();
        }
        try (BrokerServer upgraded = RegistryCalls.startBroker(data, Map.of());
                Admin admin = admin(upgraded)) {
            RegistryCalls calls = RegistryCalls.of(HTTP, upgraded);
            assertThat(calls.get("/subjects")).isEqualTo("200 []");
            assertThat(calls.register("s", "A")).startsWith("500").contains("an ordinary topic");
            assertThat(produce(upgraded, "app").offset()).isZero();
            assertThat(admin.listTopics().names().get()).containsExactly(TOPIC);

            admin.deleteTopics(List.of(TOPIC)).all().get();

            assertThat(calls.register("s", "A")).startsWith("200 {'id':1");
        }
    }

    private static RecordMetadata produce(BrokerServer to, String clientId) throws Exception {
        Map<String, Object> config = Map.of("bootstrap.servers", RegistryCalls.address(to), "client.id", clientId);
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            return producer.send(new ProducerRecord<>(TOPIC, "key", "value")).get();
        }
    }

    @Test
    void protectsItsTopic() throws Exception {
        assertThatThrownBy(() -> produce(broker, "__admin_client")).hasCauseInstanceOf(InvalidTopicException.class);
        try (Admin admin = admin(broker)) {
            assertThatThrownBy(admin.deleteTopics(List.of(TOPIC)).all()::get).hasMessageContaining("cannot be deleted");
            assertThatThrownBy(admin.createPartitions(Map.of(TOPIC, NewPartitions.increaseTo(2)))
                            .all()::get)
                    .hasMessageContaining("single partition");
            assertThatThrownBy(
                            admin.deleteRecords(Map.of(new TopicPartition(TOPIC, 0), RecordsToDelete.beforeOffset(1)))
                                    .all()::get)
                    .hasCauseInstanceOf(InvalidTopicException.class);
            assertThatThrownBy(() -> alter(admin, "cleanup.policy", "delete", AlterConfigOp.OpType.APPEND))
                    .hasMessageContaining("Cannot change cleanup.policy");
            assertThatThrownBy(() -> alter(admin, "durability", "", AlterConfigOp.OpType.DELETE))
                    .hasMessageContaining("Cannot change durability");
            alter(admin, "min.insync.replicas", "1", AlterConfigOp.OpType.SET);
        }
    }

    private static void alter(Admin admin, String key, String value, AlterConfigOp.OpType type) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry(key, value), type);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, TOPIC), List.of(change)))
                .all()
                .get();
    }

    @Test
    void servesBothPortsWithAndWithoutTrailingSlash() throws Exception {
        for (String url :
                List.of(registry.url(), registry.url() + '/', console() + "/registry", console() + "/registry/")) {
            assertThat(registry.at(url).get("/subjects/a%2Fb/versions")).as(url).isEqualTo("200 [1]");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "application/json; charset=utf-8",
                "application/vnd.schemaregistry+json",
                "application/octet-stream"
            })
    void acceptsContentTypesOfClients(String type) throws Exception {
        assertThat(registry.with("Content-Type", type).register("a%2Fb", "First"))
                .startsWith("200 {'id':1");
    }

    @Test
    void refusesPagesOfOtherSites() throws Exception {
        for (RegistryCalls port : List.of(registry, registry.at(console() + "/registry"))) {
            assertThat(port.with("Origin", "https://other.example").register("x", "A"))
                    .startsWith("403 {'error_code':40301");
            assertThat(port.with("Sec-Fetch-Site", "cross-site").get("/subjects"))
                    .startsWith("403");
            assertThat(port.with("X-Forwarded-For", "10.0.0.7").get("/subjects"))
                    .startsWith("403");
            assertThat(port.with("Content-Type", "text/plain").register("x", "A"))
                    .startsWith("415 {'error_code':41501");
        }
        assertThat(registry.get("/subjects/x/versions")).startsWith("404");
    }

    @Test
    void boundsAndChecksBodies() throws Exception {
        byte[] large = new byte[RegistryRouter.BODY_BYTES_MAX + 1];
        var declared = HttpRequest.BodyPublishers.ofByteArray(large);
        assertThat(registry.send("POST", "/subjects/x", declared)).startsWith("413 {'error_code':41301");
        assertThat(registry.send("POST", "/subjects/x", HttpRequest.BodyPublishers.fromPublisher(declared)))
                .startsWith("413");
        assertThat(registry.send("POST", "/subjects/x", HttpRequest.BodyPublishers.ofByteArray(new byte[] {-1})))
                .startsWith("400")
                .contains("UTF-8");

        String doc = "x".repeat(100_000);
        String schema =
                "{'schema':'{\\'type\\':\\'fixed\\',\\'name\\':\\'F\\',\\'size\\':1,\\'doc\\':\\'" + doc + "\\'}'}";
        assertThat(registry.send("POST", "/subjects/large/versions", schema)).startsWith("200");
        assertThat(registry.get("/subjects/large/versions/1")).contains(doc);
    }

    @Test
    void takenPortPreventsStart(@TempDir Path data) {
        String taken = Integer.toString(URI.create(registry.url()).getPort());

        assertThatThrownBy(() -> RegistryCalls.startBroker(data, Map.of("schema.registry.listen", taken)))
                .hasMessageContainingAll(taken, "schema.registry.listen");
        assertThatThrownBy(() -> RegistryCalls.startBroker(data, Map.of("schema.registry.listen", "0.0.0.0:0")))
                .hasMessageContainingAll("schema.registry.listen", "without TLS");
    }

    @Test
    void reportsMetrics() throws Exception {
        assertThat(registry.get("/schemas/ids/999")).startsWith("404");

        assertThat(registry.at("http://127.0.0.1:"
                                + broker.metricsAddress().orElseThrow().getPort())
                        .get("/metrics"))
                .contains(
                        "millrace_registry_requests_total{status='200'}",
                        "millrace_registry_requests_total{status='404'}")
                .containsPattern("millrace_registry_schemas [12]")
                .containsPattern("millrace_registry_subjects [12]");
    }
}
