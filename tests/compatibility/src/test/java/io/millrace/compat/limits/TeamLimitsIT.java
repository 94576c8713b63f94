package io.millrace.compat.limits;

import static io.millrace.compat.JavaClients.done;
import static io.millrace.compat.limits.TeamClients.untilRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.compat.FreePort;
import io.millrace.compat.Host;
import io.millrace.compat.JavaClients;
import io.millrace.compat.RawConnection;
import io.millrace.compat.StartedBroker;
import io.millrace.compat.StartedCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIf;

/** One team tries to fill each kind of state of a broker with a heap of 256 MB, and another goes on working. */
@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
class TeamLimitsIT {
    private static final Host SMALL_HEAP =
            new Host(Host.LOCAL.address(), List.of("env", "MILLRACE_JAVA_OPTS=-Xmx256m -XX:TieredStopAtLevel=1"));
    private static final String LONG = "x".repeat(30_000);

    private final int registryPort = FreePort.next();
    private final int consolePort = FreePort.next();
    private int rounds;

    @Test
    void carelessTeamStopsOnlyItself() throws Exception {
        var settings = Map.of(
                "schema.registry.listen",
                "" + registryPort,
                "auto.create.topics.enable",
                "true",
                "console.listen",
                "" + consolePort);
        try (var broker = StartedBroker.start(SMALL_HEAP, "teams", settings);
                var team = new TeamClients(new JavaClients(broker.bootstrap()))) {
            team.topic(new NewTopic("a.older", 1, (short) 1).configs(Map.of("retention.ms", "-1")));
            broker.millrace(
                            ("quota set --prefix a. partitions=61 stored.bytes=1M groups=1000 transactional.ids=1000 subjects=3"
                                            + " max.retention.ms=30d min.segment.bytes=16M")
                                    .split(" ", -1))
                    .assertSucceeded();
            assertThat(done(team.admin()
                            .describeClientQuotas(ClientQuotaFilter.all())
                            .entities()))
                    .isEmpty();

            keepsSettingsInTheirRanges(team);
            fillsPartitions(broker, team);
            assertThat(post(consolePort, "/v1/topics/a.http/records", "{}").statusCode())
                    .isEqualTo(429);
            int records = team.fill("a.0");
            assertThat(post(consolePort, "/v1/topics/a.0/records", "{}").statusCode())
                    .isEqualTo(429);
            assertThat(untilRefused(i -> team.group("a." + i, "a.0", 50, "m".repeat(4_000))))
                    .isBetween(10, 100);
            assertThat(untilRefused(i -> team.transactionalId("a." + LONG + i))).isBetween(10, 100);
            fillsSubjects();
            secondTeamFillsItsShare(team);
            otherTeamWorks(team);
            assertThat(broker.millrace("doctor").out())
                    .contains(
                            "uses 61 of its limit partitions of 61", "its limit stored.bytes", "A request was refused");

            broker.kill();
            broker.startAgain();
            assertThat(untilRefused(i -> team.transactionalId("a.later" + LONG + i)))
                    .isZero();
            records += team.fill("a.0");
            assertThat(team.clients().readAll("a.0", 50)).hasSize(records);
            team.group("a.0", "a.0", 50, "n".repeat(4_000));
            otherTeamWorks(team);
            runningApplicationsGoOnAboveANewLimit(team);

            broker.millrace("topic", "purge", "a.0").assertSucceeded();
            try (var producer = team.clients().producer()) {
                await().ignoreException(ExecutionException.class)
                        .until(() -> producer.send(new ProducerRecord<>("a.0", "again"))
                                .get()
                                .hasOffset());
            }
        }
    }

    @Test
    void compactionEndsTheRefusalsOfAFullTeam() {
        try (var broker = StartedBroker.start(SMALL_HEAP, "teams-compacted", Map.of("log.cleaner.backoff.ms", "200"));
                var team = new TeamClients(new JavaClients(broker.bootstrap()));
                var producer = team.clients().producer()) {
            team.topic(new NewTopic("a.table", 1, (short) 1)
                    .configs(Map.of("cleanup.policy", "compact", "min.cleanable.dirty.ratio", "1")));
            for (int i = 0; i < 10; i++) {
                assertThat(producer.send(new ProducerRecord<>("a.table", "key", LONG)))
                        .succeedsWithin(JavaClients.LIMIT);
            }

            team.limit("a.", Map.of("stored.bytes", 100_000));

            await().untilAsserted(() ->
                    assertThat(team.clients().readAll("a.table", 1)).hasSize(1));
            await().ignoreException(ExecutionException.class)
                    .until(() -> producer.send(new ProducerRecord<>("a.table", "key", "again"))
                            .get()
                            .hasOffset());
        }
    }

    /** With a half for each, the two would leave nothing. */
    private static void secondTeamFillsItsShare(TeamClients team) {
        team.limit("c.", Map.of("groups", 1_000, "transactional.ids", 1_000));
        assertThat(untilRefused(i -> team.group("c." + i, "a.0", 50, "m".repeat(4_000))))
                .isBetween(5, 50);
        assertThat(untilRefused(i -> team.transactionalId("c." + LONG + i))).isBetween(5, 50);
    }

    private static void runningApplicationsGoOnAboveANewLimit(TeamClients team) {
        team.limit("b.", Map.of("memory.percent", 0, "groups", 0, "transactional.ids", 0, "partitions", 0));
        team.group("b.1", "b.1", 100, "n".repeat(4_000));
        team.transaction("b.1", "b.1");
        assertThat(untilRefused(i -> team.group("b.new" + i, "b.1", 1, ""))).isZero();
    }

    private static void keepsSettingsInTheirRanges(TeamClients team) {
        team.set(ConfigResource.Type.TOPIC, "a.older", "max.message.bytes", "500000");
        assertThatThrownBy(() -> team.set(ConfigResource.Type.TOPIC, "a.older", "segment.bytes", "2000000"))
                .isInstanceOf(PolicyViolationException.class)
                .hasMessageContaining(
                        "min.segment.bytes=16777216, and the topic a.older would have segment.bytes=2000000");
        assertThatThrownBy(() -> team.topic(new NewTopic("a.new", 1, (short) 1).configs(Map.of("retention.ms", "-1"))))
                .isInstanceOf(PolicyViolationException.class)
                .hasMessageContaining("retention.ms=-1, which is unlimited");
        team.limit("s.", Map.of("max.retention.ms", 1_000_000_000, "min.segment.ms", 60_000));
        Map.of(
                        "for ever",
                        Map.of("cleanup.policy", ""),
                        "would end after 1 ms",
                        Map.of("cleanup.policy", "compact", "max.compaction.lag.ms", "1"))
                .forEach((reason, settings) -> assertThatThrownBy(
                                () -> team.topic(new NewTopic("s.new", 1, (short) 1).configs(settings)))
                        .hasMessageContaining(reason));
        team.set(ConfigResource.Type.TOPIC, "a.older", "cleanup.policy", "compact");
        assertThatThrownBy(() -> team.set(ConfigResource.Type.TOPIC, "a.older", "cleanup.policy", "delete"))
                .isInstanceOf(PolicyViolationException.class);
    }

    private static void fillsPartitions(StartedBroker broker, TeamClients team) throws IOException {
        team.topic("a.0", 50);
        team.topic("a.deleted", 1);
        done(team.admin().deleteTopics(List.of("a.deleted")).all());
        assertThat(untilRefused(i -> team.topic("a.small" + i, 1))).isEqualTo(10);
        assertThatThrownBy(() -> done(team.admin()
                        .createPartitions(Map.of("a.0", NewPartitions.increaseTo(51)))
                        .all()))
                .isInstanceOf(PolicyViolationException.class)
                .hasMessageContaining("partitions=61, and its topics have 61");
        assertThat(broker.millrace("topic", "undelete", "a.deleted")
                        .assertFailed()
                        .err())
                .contains("partitions=61");
        try (var raw = new RawConnection(broker.port())) {
            var request = new MetadataRequestData()
                    .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName("a.automatic")));
            assertThat(((MetadataResponseData) raw.send(ApiKeys.METADATA, (short) 9, request)).topics())
                    .extracting(topic -> Errors.forCode(topic.errorCode()))
                    .containsExactly(Errors.POLICY_VIOLATION);
        }
    }

    private void fillsSubjects() throws Exception {
        for (int subject = 0; subject < 3; subject++) {
            assertThat(register("a." + subject, "")).contains("\"id\"");
        }
        assertThat(register("a.3", "")).contains("subjects=3, and it has 3");
        var random = new Random(1);
        byte[] noise = new byte[600_000];
        String response = "";
        for (int version = 0; version < 100 && !response.contains("error_code"); version++) {
            random.nextBytes(noise);
            response = register("a.0", Base64.getEncoder().encodeToString(noise));
        }
        assertThat(response).contains("memory.percent=50");
    }

    private String register(String subject, String doc) throws Exception {
        var json = new ObjectMapper();
        String schema = json.writeValueAsString(Map.of("type", "record", "name", "r", "doc", doc, "fields", List.of()));
        return post(
                        registryPort,
                        "/subjects/" + subject + "/versions",
                        json.writeValueAsString(Map.of("schema", schema)))
                .body();
    }

    private static HttpResponse<String> post(int port, String path, String body) throws Exception {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body));
        try (var http = HttpClient.newHttpClient()) {
            return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        }
    }

    private void otherTeamWorks(TeamClients team) throws Exception {
        String name = "b." + rounds++;
        team.topic(name, 100);
        team.group(name, name, 100, "m".repeat(4_000));
        team.transactionalId(name + LONG);
        team.transaction(name, name);
        assertThat(team.clients().readCommitted(name, 100)).hasSize(1);
        assertThat(register(name, name)).contains("\"id\"");
    }

    @Test
    void doctorNamesWhoHasFilledABudgetAndAnAdministratorFreesIt() {
        try (var broker = StartedBroker.start(SMALL_HEAP, "filled", Map.of());
                var team = new TeamClients(new JavaClients(broker.bootstrap()))) {
            team.topic("t", 1);
            try (var running = team.clients().producer(Map.of("transactional.id", "billing-open"))) {
                running.initTransactions();
                running.beginTransaction();
                assertThat(running.send(new ProducerRecord<>("t", "v"))).succeedsWithin(JavaClients.LIMIT);
                team.transactionalId("search");
                int ids = untilRefused(i -> team.transactionalId("billing-" + i + LONG));
                assertThat(broker.millrace("doctor").out())
                        .contains("names that start with 'billing-'. Their number is " + (ids + 1));

                assertThat(broker.millrace(
                                        "transaction",
                                        "expire",
                                        "--prefix",
                                        "billing-",
                                        "--idle",
                                        "1h",
                                        "--yes",
                                        "--json")
                                .out())
                        .contains("\"ids\":0");
                assertThat(broker.millrace(
                                        "transaction",
                                        "expire",
                                        "--prefix",
                                        "billing-",
                                        "--idle",
                                        "0",
                                        "--yes",
                                        "--json")
                                .out())
                        .contains("\"ids\":" + ids);
                running.commitTransaction();
            }
            assertThat(done(team.admin().listTransactions().all()))
                    .extracting(TransactionListing::transactionalId)
                    .containsExactlyInAnyOrder("billing-open", "search");
            team.transactionalId("other" + LONG);
        }
    }

    @Test
    void doctorNamesWhoHasTheMostSegments() {
        var tinyHeap =
                new Host(Host.LOCAL.address(), List.of("env", "MILLRACE_JAVA_OPTS=-Xmx96m -XX:TieredStopAtLevel=1"));
        try (var broker = StartedBroker.start(tinyHeap, "segments", Map.of());
                var team = new TeamClients(new JavaClients(broker.bootstrap()));
                var producer = team.clients().producer(Map.of("batch.size", 0))) {
            team.topic(new NewTopic("tiny", 1, (short) 1).configs(Map.of("internal.segment.bytes", "300")));
            for (int i = 0; i < 4_500; i++) {
                var _ = producer.send(new ProducerRecord<>("tiny", "v".repeat(150)));
            }
            producer.flush();

            assertThat(broker.millrace("doctor").out()).contains("names that start with 'tiny'");
        }
    }

    @Test
    void limitsHoldForTheWholeCluster() {
        try (var cluster = StartedCluster.start(
                        "teams",
                        3,
                        Map.of("offsets.topic.num.partitions", "6", "transaction.state.log.num.partitions", "6"));
                var team = new TeamClients(cluster.clients())) {
            team.topic("a.t", 6);
            cluster.awaitInSync("a.t");
            team.group("a.older", "a.t", 1, "");
            team.limit(
                    "a.",
                    Map.of(
                            "groups",
                            8,
                            "transactional.ids",
                            20,
                            "stored.bytes",
                            1_000_000,
                            "min.replication.factor",
                            3));
            team.limit("a.eu.", Map.of("transactional.ids", 2));
            cluster.awaitMetadata();

            assertThat(untilRefused(i -> team.group("a." + i, "a.t", 1, ""))).isEqualTo(7);
            assertThat(untilRefused(i -> team.transactionalId("a.eu." + i))).isEqualTo(2);
            assertThat(untilRefused(i -> team.transactionalId("a." + i))).isEqualTo(18);
            assertThat(untilRefused(
                            i -> team.set(ConfigResource.Type.GROUP, "a." + i, "share.auto.offset.reset", "earliest")))
                    .isEqualTo(8);
            assertThatThrownBy(() -> team.topic(new NewTopic("a.two", 1, (short) 2)))
                    .hasMessageContaining("min.replication.factor=3");
            var toOne = Map.of(new TopicPartition("a.t", 0), Optional.of(new NewPartitionReassignment(List.of(0))));
            assertThatThrownBy(() ->
                            done(team.admin().alterPartitionReassignments(toOne).all()))
                    .isInstanceOf(PolicyViolationException.class);
            try (var refused = team.clients().consumer(Map.of("group.id", "a.new", "group.protocol", "consumer"))) {
                refused.subscribe(List.of("a.t"));
                assertThatThrownBy(() -> refused.poll(JavaClients.LIMIT))
                        .hasMessageContaining("groups=8, and it has 8");
            }
            assertThat(team.fill("a.t")).isGreaterThanOrEqualTo(10);
            assertThat(cluster.broker(1)
                            .millrace("quota", "list", "--prefix", "a.x", "--json")
                            .out())
                    .contains("\"use\":{\"groups\":8,", "\"transactional.ids\":20}}");

            cluster.broker(2).stop();
            team.group("a.0", "a.t", 2, "");
            done(team.admin().deleteConsumerGroups(List.of("a.older")).all());
            await().ignoreException(PolicyViolationException.class)
                    .untilAsserted(() -> team.group("a.further", "a.t", 1, ""));
        }
    }
}
