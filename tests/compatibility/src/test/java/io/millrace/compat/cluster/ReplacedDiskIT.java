package io.millrace.compat.cluster;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.compat.ClusterMetadata;
import io.millrace.compat.FreePort;
import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An empty disk replaces a log directory that had the latest records of a partition. Readers over HTTP notice the loss. */
class ReplacedDiskIT {
    private static final String TOPIC = "replaced";
    private static final int PARTITIONS = 2;

    private final int httpPort = FreePort.next();

    @TempDir
    private Path disks;

    @Test
    void brokerDoesNotLeadPartitionsOfReplacedDisk() throws Exception {
        Path replaced = disks.resolve("two");
        try (StartedBroker first = StartedBroker.start("old", Map.of());
                StartedBroker second = StartedBroker.start(
                        "new",
                        Map.of(
                                "join",
                                first.bootstrap(),
                                "log.dirs",
                                disks.resolve("one") + "," + replaced,
                                "http.listen",
                                "127.0.0.1:" + httpPort))) {
            try (var admin = new JavaClients(first.bootstrap()).admin()) {
                done(admin.createTopics(List.of(new NewTopic(TOPIC, Map.of(0, List.of(1, 0), 1, List.of(1, 0)))))
                        .all());
            }
            produce(first);
            String beforeLoss = cursorAfter(2);
            first.stop();
            produce(second);
            String behindLoss = cursorAfter(4);
            second.stop();
            Files.move(replaced, disks.resolve("broken"));
            Files.createDirectory(replaced);
            Files.createFile(replaced.resolve("meta.properties"));
            second.startAgain();
            first.startAgain();
            ClusterMetadata.awaitApplied(List.of(first, second));
            var clients = new JavaClients(second.bootstrap());
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> partitions(clients).stream()
                            .anyMatch(partition -> partition.isr().size() == 2));
            ClusterMetadata.awaitApplied(List.of(first, second));
            List<TopicPartitionInfo> lost = partitions(clients).stream()
                    .filter(partition -> partition.leader() == null)
                    .toList();
            assertThat(lost).hasSize(1);
            String withoutLeader = cursorAfter(2);
            try (var admin = clients.admin()) {
                var leaderless =
                        Set.of(new TopicPartition(TOPIC, lost.getFirst().partition()));
                done(admin.electLeaders(ElectionType.UNCLEAN, leaderless).all());
            }
            assertThat(clients.readAll(TOPIC, PARTITIONS))
                    .as("two records of one partition, and for the other the one that the first broker has")
                    .hasSize(3);

            produce(second); // the truncated log reaches the cursor again
            awaitPage(beforeLoss, 3);
            awaitPage(withoutLeader, 3);
            assertThat(page(behindLoss + "&partition=" + lost.getFirst().partition())
                            .path("error")
                            .asText())
                    .contains("truncated to offset 1");
            assertThat(awaitPage(behindLoss + "&gaps=skip", 2).findValuesAsText("reason"))
                    .containsExactly("truncated");
        }
    }

    private String cursorAfter(int records) {
        return "cursor="
                + awaitPage("from=beginning", records).required("cursor").asText();
    }

    private JsonNode awaitPage(String query, int records) {
        return await().atMost(Duration.ofMinutes(2))
                .until(() -> page(query), page -> page.path("records").size() == records);
    }

    private JsonNode page(String query) throws Exception {
        var url = URI.create("http://127.0.0.1:" + httpPort + "/v1/topics/" + TOPIC + "/records?" + query);
        try (var http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            var request =
                    HttpRequest.newBuilder(url).timeout(Duration.ofMinutes(1)).build();
            return new JsonMapper()
                    .readTree(http.send(request, HttpResponse.BodyHandlers.ofString())
                            .body());
        }
    }

    private static List<TopicPartitionInfo> partitions(JavaClients clients) {
        try (var admin = clients.admin()) {
            return JavaClients.at(done(admin.describeTopics(List.of(TOPIC)).allTopicNames()), TOPIC)
                    .partitions();
        }
    }

    /** Produces one record to each partition. */
    private static void produce(StartedBroker broker) throws Exception {
        var producer = new JavaClients(broker.bootstrap()).producer();
        try {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                producer.send(new ProducerRecord<>(TOPIC, partition, null, "value"))
                        .get(30, TimeUnit.SECONDS);
            }
        } finally {
            producer.close(Duration.ZERO); // without a limit, it would wait for ever for a record that has timed out
        }
    }
}
