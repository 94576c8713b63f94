package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Uses a broker with Kafka's clients, and reads its metrics and health as Prometheus and a supervisor do. */
@Timeout(300)
@Tag("system")
class BrokerMonitoringTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final int PRODUCED = 10;
    private static final TopicPartition PARTITION = new TopicPartition("a", 0);

    @TempDir
    private Path data;

    private final HttpClient http = HttpClient.newHttpClient();
    private BrokerServer broker;
    private Map<String, Object> client;

    @BeforeEach
    void start() throws Exception {
        broker = BrokerServer.start(BrokerConfig.of(
                Map.of(
                        "group.initial.rebalance.delay.ms",
                        "0",
                        "offsets.topic.num.partitions",
                        "2",
                        "share.coordinator.state.topic.num.partitions",
                        "2"),
                Map.of(),
                Map.of("data.dir", data.toString(), "listen", "127.0.0.1:0", "metrics.listen", "0")));
        int port = broker.addresses().values().iterator().next().getPort();
        client = Map.of("bootstrap.servers", "127.0.0.1:" + port, "group.id", "g");
        try (Admin admin = Admin.create(client)) {
            admin.createTopics(List.of(new NewTopic("a", 1, (short) 1))).all().get();
        }
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < PRODUCED; i++) {
                producer.send(new ProducerRecord<>("a", "v")).get();
            }
        }
    }

    @AfterEach
    void close() {
        http.close();
        broker.close();
    }

    @Test
    void reportsLockedAndWaitingRecordsOfShareGroups() throws Exception {
        try (Admin admin = Admin.create(client)) {
            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.GROUP, "workers"),
                            List.of(new AlterConfigOp(
                                    new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
        }
        Map<String, Object> config = new HashMap<>(client);
        config.putAll(Map.of("group.id", "workers", "share.acquire.mode", "record_limit", "max.poll.records", 3));
        try (KafkaShareConsumer<String, String> member =
                new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            member.subscribe(List.of("a"));
            // Only one poll: each may send a fetch of its own, which locks further records.
            assertThat(member.poll(PATIENCE)).hasSize(3);
            assertThat(get("/metrics").lines().filter(line -> line.startsWith("millrace_share_group")))
                    .contains("millrace_share_group_locked_records{group=\"workers\",topic=\"a\"} 3.0")
                    .contains("millrace_share_group_waiting_records{group=\"workers\",topic=\"a\"} 7.0");
        }
    }

    @Test
    void lagOfShareGroupLeavesOutAcceptedRecordsBehindItsStartOffset() throws Exception {
        try (Admin admin = Admin.create(client)) {
            admin.alterShareGroupOffsets("workers", Map.of(PARTITION, 0L)).all().get();
        }
        Map<String, Object> config = new HashMap<>(client);
        config.putAll(Map.of("group.id", "workers", "share.acknowledgement.mode", "explicit"));
        try (KafkaShareConsumer<String, String> member =
                new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            member.subscribe(List.of("a"));
            member.poll(PATIENCE)
                    .forEach(record -> member.acknowledge(
                            record, record.offset() < 2 ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT));
            member.commitSync();
        }
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(get("/metrics").lines())
                        .contains("millrace_consumer_lag_records{group=\"workers\",topic=\"a\"} 2.0"));
    }

    @Test
    void reportsAssignedPartitionsWithoutOffsetInsteadOfALag() {
        Map<String, Object> config = new HashMap<>(client);
        config.putAll(Map.of("group.protocol", "consumer", "enable.auto.commit", false));
        try (KafkaConsumer<String, String> member =
                new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            member.subscribe(List.of("a"));
            await().atMost(PATIENCE).untilAsserted(() -> {
                member.poll(Duration.ofMillis(50));
                assertThat(get("/metrics"))
                        .contains("millrace_consumer_uncommitted_partitions{group=\"g\",topic=\"a\"} 1.0")
                        .doesNotContain("millrace_consumer_lag_records{");
            });
        }
    }

    @Test
    void reportsTheThrottleTimeOfAClient() throws Exception {
        Map<String, Object> config = new HashMap<>(client);
        config.put("client.id", "batch");
        try (Admin admin = Admin.create(client);
                var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                            new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "batch")),
                            List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1000.0)))))
                    .all()
                    .get();
            producer.send(new ProducerRecord<>("a", "x".repeat(100_000))).get();
        }

        assertThat(get("/metrics").lines().filter(line -> line.startsWith("millrace_client_throttle_ms_total")))
                .singleElement()
                .asString()
                .contains("quota=\"producer_byte_rate\"", "client_id=\"batch\"")
                .containsPattern("} [1-9]");
    }

    @Test
    void reportsConsumerLagInRecordsAndSeconds() {
        commit(4);
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(get("/metrics").lines())
                        .contains("millrace_consumer_lag_records{group=\"g\",topic=\"a\"} 6.0")
                        .anyMatch(line -> line.matches(
                                "millrace_consumer_lag_seconds\\{group=\"g\",topic=\"a\"} \\d{1,3}\\.\\d+")));
        commit(PRODUCED);
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(get("/metrics").lines())
                        .contains(
                                "millrace_consumer_lag_records{group=\"g\",topic=\"a\"} 0.0",
                                "millrace_consumer_lag_seconds{group=\"g\",topic=\"a\"} 0.0"));
    }

    @Test
    void reportsRequestsTopicTrafficAndReplication() throws Exception {
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(client, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(PARTITION));
            consumer.seek(PARTITION, 0);
            await().atMost(PATIENCE)
                    .until(() -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
        }
        assertThat(get("/metrics").lines())
                .contains(
                        "millrace_topic_received_records_total{topic=\"a\"} 10.0",
                        "millrace_requests_total{api=\"Produce\"} 10.0",
                        "millrace_request_errors_total{api=\"Produce\"} 0.0",
                        "millrace_request_seconds_bucket{api=\"Produce\",le=\"+Inf\"} " + PRODUCED,
                        "millrace_topic_sent_records_total{topic=\"a\"} 10.0",
                        "millrace_partitions_under_replicated 0.0",
                        "millrace_partitions_without_leader 0.0",
                        "millrace_active_controller 1.0")
                .anyMatch(line -> line.matches("millrace_topic_sent_bytes_total\\{topic=\"a\"} [1-9].*"))
                .anyMatch(line -> line.matches("process_cpu_seconds_total \\d+\\.\\d+"));
    }

    @Test
    void reportsWritersClientsFlushesConnectionsAndChanges() {
        commit(4);

        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(get("/metrics"))
                        .contains(
                                "millrace_ready 1.0",
                                "millrace_automatic_moves{kind=\"repair\"} 0.0",
                                "millrace_repairs{state=\"no_space\"} 0.0",
                                "millrace_brokers_in_maintenance 0.0",
                                "millrace_changes_total{kind=\"topic\"} 1.0",
                                "millrace_consumer_group_state{group=\"g\",state=\"Empty\"} 1.0",
                                "millrace_produce_stage_seconds_total{stage=\"replication\"} 0.0\n",
                                "millrace_request_memory_refusals_total{budget=\"http_streams\"} 0.0",
                                "millrace_request_memory_waits_total{budget=\"kafka_requests\"} 0.0",
                                "millrace_request_memory_used_bytes{budget=\"records\"}",
                                "millrace_log_directory_full_in_seconds{")
                        .containsPattern("millrace_request_memory_limit_bytes\\{budget=\"http_requests\"} [1-9]")
                        .doesNotContain("{stage=\"queue\"} 0.0\n")
                        .containsPattern(
                                "millrace_topic_writer_records_total\\{.*principal=\"User:ANONYMOUS\",topic=\"a\"} 10.0\n")
                        .containsPattern("millrace_client_network_bytes_total\\{.*producer-.*direction=\"in\".*} [1-9]")
                        .containsPattern("millrace_log_flush_seconds_count\\{.*} [1-9]")
                        .containsPattern(
                                "millrace_connections_closed_total\\{listener=\"PLAINTEXT\",reason=\"peer\"} [1-9]"));
    }

    @Test
    void isLiveAndReady() throws Exception {
        assertThat(get("/health/live")).isEqualTo("ok\n");
        assertThat(get("/health/ready")).isEqualTo("ok\n");
    }

    private void commit(long offset) {
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(client, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(PARTITION));
            consumer.commitSync(Map.of(PARTITION, new OffsetAndMetadata(offset)));
        }
    }

    private String get(String path) throws IOException, InterruptedException {
        int port = broker.metricsAddress().orElseThrow().getPort();
        return http.send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
