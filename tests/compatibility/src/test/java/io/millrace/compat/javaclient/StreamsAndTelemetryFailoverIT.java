package io.millrace.compat.javaclient;

import static io.millrace.compat.JavaClients.at;
import static io.millrace.compat.JavaClients.done;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.FreePort;
import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import io.millrace.compat.StartedCluster;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A streams group and the telemetry reporter on three brokers, of which the one that they depend on is killed. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StreamsAndTelemetryFailoverIT {
    private static final List<String> WORDS = List.of("alpha", "beta", "gamma");

    private final List<Integer> metricsPorts = List.of(FreePort.next(), FreePort.next(), FreePort.next());
    private final StartedCluster cluster = StartedCluster.start("streams-failover", 1, settings(0));

    private Map<String, String> settings(int broker) {
        return Map.of(
                "metrics.listen", metricsPorts.get(broker).toString(),
                "default.replication.factor", "3",
                "offsets.topic.num.partitions", "1",
                "transaction.state.log.num.partitions", "1",
                "group.streams.initial.rebalance.delay.ms", "0",
                "group.streams.heartbeat.interval.ms", "500");
    }

    @BeforeAll
    void addBrokers() {
        cluster.addBroker("streams-failover", settings(1));
        cluster.addBroker("streams-failover", settings(2));
    }

    @BeforeEach
    void restartKilledBroker() {
        cluster.brokers().stream().filter(broker -> !broker.isAlive()).forEach(StartedBroker::startAgain);
        try (var admin = cluster.clients().admin()) {
            eventually().untilAsserted(() -> {
                assertThat(done(admin.describeCluster().nodes())).hasSize(3);
                assertThat(done(admin.describeMetadataQuorum().quorumInfo()).voters())
                        .hasSize(3);
            });
        }
        cluster.awaitAllInSync();
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private static ConditionFactory eventually() {
        return Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(300))
                .dontCatchUncaughtExceptions()
                .ignoreExceptions();
    }

    @Test
    @Timeout(400)
    void streamsGroupCountsEachWordOnceAfterItsCoordinatorIsKilled(@TempDir Path folder) {
        var wordCount = new StreamsWordCount(cluster.clients(), StreamsConfig.EXACTLY_ONCE_V2, folder);
        String group = wordCount.application();
        try (var admin = cluster.clients().admin();
                var _ = wordCount.start("failover", StreamThreadExceptionResponse.REPLACE_THREAD)) {
            wordCount.write(WORDS, 20);
            eventually().untilAsserted(wordCount::assertCounts);
            cluster.awaitAllInSync();
            int coordinator = describe(admin, group).coordinator().id();

            wordCount.write(WORDS, 20);
            cluster.broker(coordinator).kill();
            wordCount.write(WORDS, 20);

            eventually().untilAsserted(wordCount::assertCounts);
            eventually().untilAsserted(() -> {
                assertThat(wordCount.results()).hasSize((int) wordCount.writtenWords());
                assertThat(describe(admin, group).groupState()).isEqualTo(GroupState.STABLE);
            });
        }
    }

    private static StreamsGroupDescription describe(Admin admin, String group) {
        return at(done(admin.describeStreamsGroups(List.of(group)).all()), group);
    }

    @Test
    @Timeout(400)
    void clientPushesItsMetricsToAnotherBrokerAfterTheFirstIsKilled() throws Exception {
        subscribe();
        // A broker that has the new topic also has the subscription.
        String topic = cluster.createTopic("pushed", 3, Map.of());
        try (var admin = cluster.clients().admin()) {
            JavaClients.awaitLeaders(admin, topic, 3);
        }
        try (var producer = cluster.clients().producer(Map.of("client.id", "pusher", "enable.metrics.push", true))) {
            String instance = producer.clientInstanceId(JavaClients.LIMIT).toString();
            int first = eventually()
                    .until(() -> receivers(instance), ids -> !ids.isEmpty())
                    .getFirst();

            cluster.broker(first).kill();

            producer.send(new ProducerRecord<>(topic, "x")).get();
            eventually().until(() -> receivers(instance), ids -> !ids.isEmpty());
        }
    }

    /** The kill has to fall between two pushes. If it interrupts one, Kafka's client sends no metrics for five minutes. */
    private void subscribe() {
        List<AlterConfigOp> changes = Stream.of(
                        new ConfigEntry("metrics", "org.apache.kafka.producer.record.send"),
                        new ConfigEntry("interval.ms", "10000"),
                        new ConfigEntry("match", "client_id=pusher"))
                .map(entry -> new AlterConfigOp(entry, AlterConfigOp.OpType.SET))
                .toList();
        try (var admin = cluster.clients().admin()) {
            done(admin.incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "sends"), changes))
                    .all());
        }
    }

    /** The running brokers that report metrics of this client instance. */
    private List<Integer> receivers(String instance) throws IOException {
        List<Integer> ids = new ArrayList<>();
        for (int id = 0; id < cluster.size(); id++) {
            if (cluster.broker(id).isAlive() && metrics(id).contains("client_instance_id=\"" + instance)) {
                ids.add(id);
            }
        }
        return ids;
    }

    private String metrics(int broker) throws IOException {
        try (var in = URI.create("http://127.0.0.1:" + metricsPorts.get(broker) + "/metrics")
                .toURL()
                .openStream()) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }
}
