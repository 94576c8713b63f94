package io.millrace.compat.program;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.FreePort;
import io.millrace.compat.JavaClients;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Sends and reads records over the HTTP API of the started program. */
@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
class HttpRecordsIT {
    private static final int PORT = FreePort.next();

    @RegisterExtension
    static final BrokerUnderTest BROKER = BrokerUnderTest.with(Map.of("console.listen", "127.0.0.1:" + PORT));

    @AutoClose
    private final HttpClient http = HttpClient.newHttpClient();

    private final JavaClients clients = new JavaClients(BROKER.bootstrap());
    private final String topic = clients.createTopic("http", 1);

    @Test
    void acknowledgedRecordsSurviveKillAndReachHttpAndKafkaReaders() throws Exception {
        JsonNode first = send(request("key=o-1").POST(BodyPublishers.ofString("{\"sum\":1}")));
        send(request("keyField=id")
                .header("Content-Type", "application/x-ndjson")
                .POST(BodyPublishers.ofString("{\"id\":\"o-2\",\"sum\":2}\n{\"id\":\"o-3\",\"sum\":3}\n")));
        BROKER.broker().kill();
        BROKER.broker().startAgain();

        assertThat(first.toString()).isEqualTo("{\"partition\":0,\"offset\":0}");
        assertThat(clients.readAll(topic, 1)).extracting(ConsumerRecord::key).containsExactly("o-1", "o-2", "o-3");
        assertThat(readAll("from=beginning"))
                .extracting(value -> value.path("sum").asInt())
                .containsExactly(1, 2, 3);
    }

    @Test
    void readsRecordsOfKafkaProducerFromAnOffset() throws Exception {
        try (var producer = clients.producer()) {
            producer.send(new ProducerRecord<>(topic, "first")).get();
            producer.send(new ProducerRecord<>(topic, "second")).get();
        }

        assertThat(readAll("from=1")).extracting(JsonNode::asText).containsExactly("second");
    }

    /** Returns the values of all pages. On a busy machine a page can end before its limit. */
    private List<JsonNode> readAll(String query) throws IOException, InterruptedException {
        JsonNode page = send(request(query));
        var values = new ArrayList<>(page.path("records").findValues("value"));
        if (page.path("more").asBoolean()) {
            values.addAll(readAll("cursor=" + page.path("cursor").asText()));
        }
        return values;
    }

    private HttpRequest.Builder request(String query) {
        return HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + PORT + "/v1/topics/" + topic + "/records?" + query))
                .timeout(JavaClients.LIMIT);
    }

    private JsonNode send(HttpRequest.Builder request) throws IOException, InterruptedException {
        var response = http.send(request.build(), BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return new ObjectMapper().readTree(response.body());
    }
}
