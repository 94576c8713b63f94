package io.millrace.cli;

import static io.millrace.cli.InProcessCommands.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.cli.command.ExitCode;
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
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the unfinished jobs of the group {@code workers} in the topic {@code jobs} outlast a broker. */
@Timeout(300)
@Tag("system")
class QueueFailoverTest {
    private static final TopicPartition JOBS = new TopicPartition("jobs", 0);
    private static final String FIRST_SEGMENT = "00000000000000000000.log";
    private static final Map<String, String> SETTINGS = Map.of(
            "http.listen",
            "127.0.0.1:0",
            "num.partitions",
            "1",
            "log.retention.check.interval.ms",
            "200",
            "log.segment.delete.delay.ms",
            "0",
            "group.share.assignment.interval.ms",
            "0");

    @AutoClose
    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    void jobsThatHttpWorkersGiveUpWaitForADeadLetterTopicAcrossARestart(@TempDir Path data) throws IOException {
        try (BrokerServer broker = InProcessCommands.broker(data, SETTINGS)) {
            post(broker, "topics/jobs/records?format=lines", "fails\nrejected\nworks\n");
            for (int attempt = 1; attempt <= 5; attempt++) {
                settle(broker, 0, "release");
            }
            settle(broker, 1, "reject");
        }
        try (BrokerServer broker = InProcessCommands.broker(data, SETTINGS)) {
            settle(broker, 2, "accept");

            assertJobsReturnAfterQueueCreate(broker, 2);
        }
    }

    @Test
    void jobsThatHttpWorkersGiveUpWaitForADeadLetterTopicAtANewLeader(@TempDir Path folder) throws IOException {
        try (BrokerServer first = InProcessCommands.broker(folder.resolve("0"), SETTINGS);
                BrokerServer _ = join(folder.resolve("1"), first);
                Admin admin = admin(first)) {
            eventually(() -> InProcessCommands.of(first).run("topic create jobs --replication-factor 2"));
            post(first, "topics/jobs/records?format=lines", "rejected\nworks\n");
            settle(first, 0, "reject");

            LeaderMoves.toOtherReplica(admin, JOBS);
            settle(first, 1, "accept");

            assertJobsReturnAfterQueueCreate(first, 1);
        }
    }

    @Test
    void followerSparesTheJobsThatItsLeaderSpares(@TempDir Path folder) throws IOException {
        try (BrokerServer first = InProcessCommands.broker(folder.resolve("0"), SETTINGS);
                BrokerServer _ = join(folder.resolve("1"), first);
                Admin admin = admin(first)) {
            var commands = InProcessCommands.of(first);
            for (String topic : List.of("jobs", "unread")) {
                eventually(() -> commands.run("topic create " + topic + " --replication-factor 2 -c retention.ms=-1"));
                post(first, "topics/" + topic + "/records", "job");
            }
            commands.run("queue create workers --topic jobs");

            commands.run("config set --topic jobs retention.ms=1");
            commands.run("config set --topic unread retention.ms=1");

            for (String broker : List.of("0", "1")) {
                Path topics = folder.resolve(broker).resolve("topics");
                eventually(() ->
                        assertThat(topics.resolve("unread-0/" + FIRST_SEGMENT)).doesNotExist());
                assertThat(topics.resolve("jobs-0/" + FIRST_SEGMENT)).isNotEmptyFile();
            }
            LeaderMoves.toOtherReplica(admin, JOBS);
            settle(first, 0, "accept");
        }
    }

    private void assertJobsReturnAfterQueueCreate(BrokerServer broker, int count) throws IOException {
        var commands = InProcessCommands.of(broker);
        eventually(() -> assertThat(commands.run(ExitCode.FAILED, "doctor --group workers --observe 1"))
                .contains("it has no dead-letter topic", "millrace queue create workers --topic jobs"));

        commands.run("queue create workers --topic jobs");

        eventually(() -> assertThat(commands.run("queue redrive workers --dry-run"))
                .contains("this gives " + count + " record"));
        eventually(() -> commands.run("queue redrive workers"));
        settle(broker, 0, "accept");
    }

    private static BrokerServer join(Path data, BrokerServer first) throws IOException {
        var settings = new HashMap<>(SETTINGS);
        settings.put("join", InProcessCommands.address(first));
        return InProcessCommands.broker(data, settings);
    }

    private static Admin admin(BrokerServer broker) {
        return Admin.create(Map.<String, Object>of("bootstrap.servers", InProcessCommands.address(broker)));
    }

    private void settle(BrokerServer broker, int offset, String action) throws IOException {
        JsonNode job = post(broker, "queues/workers/receive?wait=50s&topic=jobs", "");
        assertThat(job.at("/records/0/offset").asInt(-1)).isEqualTo(offset);
        post(
                broker,
                "queues/workers/" + action + "?receipt="
                        + job.at("/records/0/receipt").asText(),
                "");
    }

    private JsonNode post(BrokerServer broker, String path, String body) throws IOException {
        var request = HttpRequest.newBuilder(URI.create(broker.httpUrl().orElseThrow() + "/v1/" + path))
                .POST(HttpRequest.BodyPublishers.ofString(body));
        var response = http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .join();
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return new JsonMapper().readTree(response.body());
    }
}
