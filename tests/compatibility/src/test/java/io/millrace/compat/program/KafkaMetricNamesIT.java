package io.millrace.compat.program;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.Checkout;
import io.millrace.compat.ClusterMetadata;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.FreePort;
import io.millrace.compat.JavaClients;
import io.millrace.compat.Prerequisite;
import io.millrace.compat.StartedBroker;
import io.millrace.compat.StartedPrometheus;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Checks the recording rules that give Kafka's names, and their page in the manual, against running brokers. */
@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
class KafkaMetricNamesIT {
    private static final Path RULES = StartedPrometheus.FILES.resolve("prometheus-kafka-names.yml");
    private static final Path PAGE = Checkout.root().resolve("docs/reference/kafka-metrics.md");
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String OWN_METRIC = "\\b((?:millrace|jvm|process)_[a-z_]+)";
    private static final String RECORD = "- record: (\\w+)";

    /** The labels that a rule renames. */
    private static final Map<String, String> OWN_LABELS =
            Map.of("consumergroup", "group", "id", "broker", "request", "api");

    @Test
    void rulesAndManualUseOnlyExistingMetricsAndLabels() throws Exception {
        int port = FreePort.next();
        String rules = Files.readString(RULES);
        String page = Files.readString(PAGE);
        List<String> recorded = all(RECORD, rules);
        List<String> used = new ArrayList<>(all(OWN_METRIC, rules + page));
        used.removeAll(recorded);
        try (var broker = StartedBroker.start("kafka-names", Map.of("metrics.listen", Integer.toString(port)));
                var _ = use(new JavaClients(broker.bootstrap()), 1)) {
            await().atMost(PATIENCE)
                    .untilAsserted(
                            () -> assertThat(all("# TYPE (\\w+)", scrape(port))).containsAll(used));
            await().atMost(PATIENCE).untilAsserted(() -> {
                String scrape = scrape(port);
                recorded.forEach(name -> assertRow(name, page, scrape));
                assertThat(scrape)
                        .contains("millrace_cluster_member{cluster_id=")
                        .contains("millrace_partition_start_offset{partition=\"0\",topic=\"orders\"} 3.0")
                        .contains("millrace_partition_end_offset{partition=\"0\",topic=\"orders\"} 10.0")
                        .contains(
                                "millrace_consumer_offsets_behind{group=\"billing\",partition=\"0\",topic=\"orders\"} 8.0")
                        .contains("millrace_consumer_group_members{group=\"billing\"} 1.0");
            });
        }
    }

    /** Checks that the first metric in the row of a recorded name has a series with the labels of that row. */
    private static void assertRow(String name, String page, String scrape) {
        List<String> rows = all("`" + name + "` (\\|.*)", page);
        assertThat(rows).as("rows of " + name).hasSize(1);
        String[] cells = rows.getFirst().split("\\|", -1);
        List<String> labels = all("`(\\w+)`", cells[1]).stream()
                .map(label -> OWN_LABELS.getOrDefault(label, label))
                .toList();
        assertThat(all("(?m)^" + all(OWN_METRIC, cells[2]).getFirst() + "([{ ].*)", scrape))
                .as("series for " + name)
                .anySatisfy(series -> assertThat(all("(\\w+)=\"", series)).containsAll(labels));
    }

    @Test
    void leavesOutWholeTopicsAtTheLimitAndKeepsCountingDeletedOnes() throws Exception {
        int port = FreePort.next();
        var settings = Map.of("metrics.listen", Integer.toString(port), "metrics.partitions.max", "2");
        try (var broker = StartedBroker.start("kafka-names-limit", settings)) {
            var clients = new JavaClients(broker.bootstrap());
            use(clients, 1).close();
            String small = clients.createTopic("Small", 2);
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(scrape(port))
                            .contains("millrace_partition_end_offset{partition=\"1\",topic=\"" + small + "\"} 0.0")
                            .contains("millrace_consumer_offsets_without_metrics 3.0")
                            .containsPattern("millrace_partitions_without_metrics [1-9]")
                            .doesNotContainPattern("partition=\"\\d\",topic=\"orders\""));

            try (var admin = clients.admin()) {
                done(admin.deleteTopics(List.of("orders")).all());
            }

            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(scrape(port))
                            .doesNotContain("millrace_topic_received_records_total{topic=\"orders\"}")
                            .contains("millrace_broker_received_records_total 30.0"));
        }
    }

    @Test
    void recordsTheOffsetsOfATopicOnlyWhileAllItsPartitionsHaveThem(@TempDir Path directory) throws IOException {
        Prerequisite.command("promtool");
        Path test = Files.writeString(
                directory.resolve("test.yml"),
                """
            rule_files: ['RULES']
            tests:
              - interval: 1m
                input_series:
                  - {series: 'millrace_cluster_member{job="millrace",instance="a",cluster_id="c"}', values: 1 1 1}
                  - {series: 'millrace_partition_replicas{OF,partition="0"}', values: 1 1 1}
                  - {series: 'millrace_partition_replicas{OF,partition="1"}', values: 1 1 1}
                  - {series: 'millrace_partition_end_offset{OF,partition="0"}', values: 10 10 10}
                  - {series: 'millrace_partition_end_offset{OF,partition="1"}', values: 20 stale 20}
                  - {series: 'millrace_partition_start_offset{OF,partition="0"}', values: 1 1 1}
                  - {series: 'millrace_partition_start_offset{OF,partition="1"}', values: 2 stale 2}
                promql_expr_test:
                  - {expr: 'sum({__name__=~"kafka_topic_partition_.*_offset"})', eval_time: 1m, exp_samples: []}
                  - {expr: 'sum({__name__=~"kafka_topic_partition_.*_offset"})', eval_time: 2m, exp_samples: [{value: 33}]}
            """.replace("OF", "job=\"millrace\",instance=\"a\",topic=\"t\"").replace("RULES", RULES.toString()));

        ForkedCommand.of("promtool", "test", "rules", test.toString()).run().assertSucceeded();
    }

    @Test
    void threeBrokersCountEverythingOnce(@TempDir Path directory) throws Exception {
        Prerequisite.command("prometheus");
        List<Integer> ports = Stream.generate(FreePort::next).limit(3).toList();
        Path rules = Files.writeString(
                directory.resolve("rules.yml"), Files.readString(RULES).replace("interval: 15s", "interval: 1s"));
        try (var first = StartedBroker.start("kafka-names-0", Map.of("metrics.listen", "" + ports.get(0)));
                var _ = join(first, ports.get(1));
                var third = join(first, ports.get(2));
                var prometheus = new StartedPrometheus(directory, rules, Map.of("millrace", ports))) {
            var clients = new JavaClients(first.bootstrap());
            ClusterMetadata.awaitThreeVoters(clients);
            try (var _ = use(clients, 3)) {
                awaitTrue(prometheus, all(RECORD, Files.readString(RULES)));
                awaitTrue(
                        prometheus,
                        List.of(
                                "sum(kafka_brokers) == 3",
                                "count(kafka_broker_info{id=~'[012]', address=~'127.0.0.1:.+'}) == 3",
                                "sum(kafka_topic_partition_in_sync_replica{topic='orders'}) == 9",
                                "sum(kafka_topic_partition_under_replicated_partition{topic='orders'}) == 0",
                                "sum(kafka_consumergroup_members{consumergroup='billing'}) == 1",
                                "sum(kafka_server_brokertopicmetrics_messagesin_total{topic='orders'}) == 30",
                                "sum(kafka_server_brokertopicmetrics_messagesin_total{topic=''}) == 30",
                                "sum(kafka_controller_kafkacontroller_activebrokercount) == 3",
                                "count(kafka_controller_kafkacontroller_activebrokercount) == 3",
                                "sum(kafka_controller_kafkacontroller_globaltopiccount) == count(kafka_topic_partitions)",
                                "sum(kafka_controller_kafkacontroller_globalpartitioncount) == sum(kafka_topic_partitions)",
                                "sum(kafka_server_replicamanager_leadercount) == sum(kafka_topic_partitions)",
                                "count(kafka_log_log_size{topic='orders'} > 0) == 9",
                                "sum(kafka_network_requestmetrics_requests_total{request='Produce'}) > 0"));
                awaitOffsets(prometheus);
            }

            third.stop();

            awaitTrue(
                    prometheus,
                    List.of(
                            "sum(kafka_brokers) == 2",
                            "sum(kafka_controller_kafkacontroller_fencedbrokercount) == 1",
                            "sum(kafka_topic_partition_under_replicated_partition{topic='orders'}) == 3",
                            "sum(kafka_consumergroup_members{consumergroup='billing'}) == 0"));
            awaitOffsets(prometheus);
            assertThat(prometheus.rules().findValuesAsText("health")).containsOnly("ok");
            assertThat(prometheus.query("ALERTS")).isEmpty();
        }
    }

    private static void awaitOffsets(StartedPrometheus prometheus) {
        awaitTrue(
                prometheus,
                List.of(
                        "sum(kafka_topic_partitions{topic='orders'}) == 3",
                        "sum(kafka_topic_partition_current_offset{topic='orders'}) == 30",
                        "sum(kafka_topic_partition_oldest_offset{topic='orders'}) == 3",
                        "sum(kafka_consumergroup_current_offset_sum{consumergroup='billing', topic='orders'}) == 6",
                        "sum(kafka_consumergroup_lag_sum{consumergroup='billing', topic='orders'}) == 24",
                        "sum(kafka_consumergroup_lag{partition='0'}) == 8"));
    }

    private static void awaitTrue(StartedPrometheus prometheus, List<String> expressions) {
        for (String expression : expressions) {
            await(expression)
                    .atMost(PATIENCE)
                    .pollDelay(Duration.ZERO)
                    .until(() -> !prometheus.query(expression).isEmpty());
        }
    }

    private static StartedBroker join(StartedBroker first, int metricsPort) {
        return StartedBroker.start(
                "kafka-names-joined",
                Map.of("metrics.listen", Integer.toString(metricsPort), "--join", first.bootstrap()));
    }

    /**
     * Writes 10 records to each of three partitions, and deletes the first 3 of partition 0.
     *
     * @return the only member of a group that has committed the offset 2 in each partition
     */
    private static Consumer<String, String> use(JavaClients clients, int replicas) {
        var member = clients.consumer(
                Map.of("group.id", "billing", "auto.offset.reset", "earliest", "enable.auto.commit", false));
        try (var admin = clients.admin();
                var producer = clients.producer()) {
            done(admin.createTopics(List.of(new NewTopic("orders", 3, (short) replicas)))
                    .all());
            JavaClients.awaitLeaders(admin, "orders", 3);
            for (int i = 0; i < 30; i++) {
                var _ = producer.send(new ProducerRecord<>("orders", i % 3, null, "value"));
            }
            producer.flush();
            member.subscribe(List.of("orders"));
            JavaClients.poll(member, 30);
            member.assignment().forEach(partition -> member.commitSync(Map.of(partition, new OffsetAndMetadata(2))));
            done(admin.deleteRecords(Map.of(new TopicPartition("orders", 0), RecordsToDelete.beforeOffset(3)))
                    .all());
        }
        return member;
    }

    private static String scrape(int port) throws IOException {
        try (InputStream in =
                URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static List<String> all(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .distinct()
                .toList();
    }
}
