package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.cli.record.PointOption;
import io.millrace.cli.record.TimeSearch;
import io.millrace.server.BrokerServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands show the same records, start offsets and queues as the HTTP API, whose own tests are in its module. */
@Tag("system")
@Timeout(300)
class HttpApiAndCommandsTest {
    private static BrokerServer broker;
    private static InProcessCommands commands;
    private static HttpClient http;

    @BeforeAll
    static void start(@TempDir Path data) throws IOException {
        broker = InProcessCommands.broker(data, Map.of("http.listen", "127.0.0.1:0"));
        commands = InProcessCommands.of(broker);
        http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    }

    @AfterAll
    static void stop() {
        http.shutdownNow();
        broker.close();
    }

    private static JsonNode call(String method, String path, String body) throws Exception {
        var request = HttpRequest.newBuilder(URI.create(broker.httpUrl().orElseThrow() + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return new JsonMapper().readTree(response.body());
    }

    private static Map<String, Object> client(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", InProcessCommands.address(broker));
        return all;
    }

    @Test
    void consumePrintsARecordAsAPageHasIt() throws Exception {
        call("POST", "/v1/topics/mixed/records?key=k", "{\n\"id\":12345678901234567890123,\"sum\":12.5}");

        assertThat(call("GET", "/v1/topics/mixed/records?decode=false&limit=1&wait=50s", "")
                        .at("/records/0"))
                .hasToString(commands.run("consume mixed --from beginning --json -n 1")
                        .strip());
    }

    @Test
    void groupDescribeShowsTheLagOfAQueue() throws Exception {
        commands.run("topic create jobs --partitions 2");
        call("POST", "/v1/topics/jobs/records?partition=1&format=lines", "a\nb\nc");
        JsonNode job = call("POST", "/v1/queues/jobs/receive?topic=jobs&wait=50s", "");

        call("POST", "/v1/queues/jobs/accept", "{\"receipts\":" + job.findValues("receipt") + '}');

        InProcessCommands.eventually(() -> assertThat(commands.run("group describe jobs --json"))
                .contains("\"unfinished\":0", "\"unfinished\":2"));
    }

    @Test
    void commandsKeepAStartBeyondTheLastStableOffset() throws Exception {
        commands.run("topic create unstable");
        long hourAgo = System.currentTimeMillis() - 3_600_000;
        try (var producer = new KafkaProducer<>(
                client(Map.of("transactional.id", "unstable")), new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("unstable", 0, hourAgo, "k", "early"))
                    .get();
            call("POST", "/v1/topics/unstable/records", "wanted");

            assertThat(List.of("1", "30m", "end"))
                    .map(from -> startOfCommands("unstable", from))
                    .containsExactly(1L, 1L, 0L);
            producer.commitTransaction();
        }
    }

    private static long startOfCommands(String topic, String from) {
        Map<String, Object> config = client(Map.of(
                "isolation.level",
                "read_committed",
                "key.deserializer",
                ByteArrayDeserializer.class,
                "value.deserializer",
                ByteArrayDeserializer.class));
        try (var consumer = new KafkaConsumer<>(config)) {
            return PointOption.startOffsets(
                            consumer,
                            List.of(new TopicPartition(topic, 0)),
                            PointOption.parse("--from", from),
                            new TimeSearch(config, 60_000))
                    .values()
                    .iterator()
                    .next();
        }
    }
}
