package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.http.RestClient;
import io.millrace.network.StoredRecords;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The HTTP API within a whole broker: its ports, logins, settings and schema registry. Its own tests are in its module. */
@Tag("system")
@Timeout(300)
class HttpSetupTest {
    private static final int BODY_BYTES_MAX = 200_000;
    private static final String TYPE = "Content-Type";
    private static final String AVRO =
            "'{\\'type\\':\\'record\\',\\'name\\':\\'R\\',\\'fields\\':[{\\'name\\':\\'s\\',\\'type\\':[\\'null\\',\\'string\\']}]}'";
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private static BrokerServer broker;
    private static Admin admin;
    private static HttpClient http;
    private static RestClient client;

    @BeforeAll
    static void start(@TempDir Path data) throws IOException {
        broker = BrokerServer.start(BrokerConfig.of(
                Map.of(
                        "data.dir",
                        data.toString(),
                        "listen",
                        TestLogins.WITH_LOGIN,
                        "admin.password",
                        TestLogins.PASSWORD,
                        "console.listen",
                        "0",
                        "http.listen",
                        "0",
                        "http.allowed.origins",
                        "https://app.example",
                        "http.request.max.bytes",
                        "" + BODY_BYTES_MAX),
                Map.of(),
                Map.of()));
        admin = Admin.create(TestLogins.login(broker, "admin"));
        http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        client = new RestClient(http, broker.httpUrl().orElseThrow(), "admin", TestLogins.PASSWORD);
    }

    @AfterAll
    static void close() {
        http.shutdownNow();
        admin.close(PATIENCE);
        broker.close();
    }

    private static void create(String topic, int partitions, Map<String, String> config) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1).configs(config)))
                .all()
                .get();
    }

    private static List<String> stored(String topic) {
        return StoredRecords.read(TestLogins.login(broker, "admin"), topic);
    }

    @Test
    void servesOnlyVersionOneOnTheAddressOfTheConsole() {
        String url = "http://127.0.0.1:"
                + broker.consoleAddress().join().orElseThrow().getPort();
        var console = new RestClient(http, url, "admin", TestLogins.PASSWORD);

        assertThat(console.send("raw", "key=%ff&copyHeader=X-Event", "{ 'a': 1 }", "X-Event", "push"))
                .isEqualTo("200 {'partition':0,'offset':0}");
        assertThat(stored("raw")).containsExactly("ÿ { 'a': 1 } X-Event=push");
        assertThat(console.post("/topics/raw", "{}", TYPE, "application/json")).startsWith("404");
    }

    @Test
    void appliesTheLoginsAndSettingsOfTheBroker() throws Exception {
        create("small", 1, Map.of("max.message.bytes", "5000"));
        var shop = new RestClient(http, client.url(), "shop", TestLogins.PASSWORD);

        assertThat(shop.send("small", "", "x")).startsWith("401");
        TestLogins.createUser(admin, "shop", ScramMechanism.SCRAM_SHA_256);
        assertThat(shop.send("small", "", "x")).startsWith("403");
        assertThat(client.send("small", "format=lines", "a\n" + "b".repeat(5000)))
                .startsWith("413")
                .contains("Record 2", "max.message.bytes");
        assertThat(client.send("small", "", "x".repeat(BODY_BYTES_MAX + 1)))
                .startsWith("413")
                .contains("http.request.max.bytes");
        assertThat(client.send("small", "", "x", "Origin", "https://app.example"))
                .startsWith("200");
    }

    @Test
    void encodesWithSchemasAndPassesValidation() throws Exception {
        create("avro", 1, Map.of("confluent.value.schema.validation", "true"));
        for (String schema : List.of("'value_schema':" + AVRO, "'value_schema_id':'1'")) {
            assertThat(client.post(
                            "/topics/avro",
                            '{' + schema + ",'records':[{'value':{'s':{'string':'a'}}}]}",
                            TYPE,
                            "application/vnd.kafka.avro.v2+json"))
                    .endsWith("'value_schema_id':1}");
        }
        assertThat(client.post("/v3/clusters/c/topics/avro/records", "{'value':{'data':{'s':{'string':'a'}}}}"))
                .contains("'schema_version':1,'type':'AVRO'");
        assertThat(client.send("avro", "schema=avro-value", "{'s':'a'}")).startsWith("200");
        assertThat(client.send("avro", "schema=avro-value", "{'s':[]}"))
                .startsWith("422")
                .contains("does not fit");
        assertThat(client.send("avro", "", "{'s':'a'}")).startsWith("422").contains("is rejected");
        assertThat(client.send("avro", "schema=none", "x")).startsWith("404").contains("none");
        assertThat(stored("avro")).hasSize(4).containsOnly("- \0\0\0\0\1\2\2a");
    }
}
