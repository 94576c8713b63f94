package io.millrace.compat.limits;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.Checkout;
import io.millrace.compat.FreePort;
import io.millrace.compat.Host;
import io.millrace.compat.JavaClients;
import io.millrace.compat.RawConnection;
import io.millrace.compat.StartedBroker;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.GroupMaxSizeReachedException;
import org.apache.kafka.common.errors.InvalidCommitOffsetSizeException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

/** Fills the memory budgets of a broker with a heap of 256 MB, all at the same time, and kills it. */
class FullBudgetsIT {
    private static final Host SMALL_HEAP =
            new Host(Host.LOCAL.address(), List.of("env", "MILLRACE_JAVA_OPTS=-Xmx256m -XX:TieredStopAtLevel=1"));
    private static final int PARTITIONS = 50;
    private static final int ATTEMPTS_MAX = 500;
    private static final String LONG_NAME = "x".repeat(30_000);
    private static final List<String> FILLED =
            List.of("metadata", "groups", "segments", "producers", "transactions", "fetch_sessions", "share_sessions");

    private final int metricsPort = FreePort.next();

    @Test
    void refusesNewStateServesExistingClientsAndStartsAgain() throws IOException {
        try (var broker = StartedBroker.start(SMALL_HEAP, "full-budgets", Map.of("metrics.listen", "" + metricsPort))) {
            var clients = new JavaClients(broker.bootstrap());
            String topic = clients.createTopic("budgets", PARTITIONS, Map.of("durability", "memory"));
            try (var admin = clients.admin();
                    var raw = new RawConnection(broker.port())) {
                transact(clients, topic);
                fillProducers(raw, topic);
                fillSegments(
                        raw,
                        clients.createTopic(
                                "seconds", PARTITIONS, Map.of("durability", "memory", "segment.ms", "1000")));
                fillSessions(raw);
                assertThatThrownBy(() -> repeat(i -> commit(admin, "group-" + i, topic)))
                        .isInstanceOf(InvalidCommitOffsetSizeException.class);
                assertThatThrownBy(() -> repeat(i -> done(
                                admin.fenceProducers(List.of(LONG_NAME + i)).all())))
                        .isInstanceOf(PolicyViolationException.class);
                assertThatThrownBy(() -> repeat(i -> createTopic(admin, "topic-" + i)))
                        .isInstanceOf(PolicyViolationException.class)
                        .hasMessageContaining("memory budget 'metadata'");
                assertReported(broker);
            }
            assertOnlyExistingClientsWork(clients, topic);

            broker.kill();
            broker.startAgain();

            try (var admin = clients.admin()) {
                await().ignoreException(KafkaException.class)
                        .until(() -> done(admin.listGroups().all()).size() > 1
                                && done(admin.listTransactions().all()).size() > 1);
                assertOnlyExistingClientsWork(clients, topic);
                done(admin.deleteConsumerGroups(List.of("group-1", "group-2")).all());
                done(admin.deleteTopics(List.of("topic-0")).all());
                commit(admin, "another", topic);
                createTopic(admin, "another");
            }
        }
    }

    private static void repeat(IntConsumer request) {
        IntStream.range(0, ATTEMPTS_MAX).forEach(request);
    }

    private static void createTopic(Admin admin, String name) {
        done(admin.createTopics(List.of(new NewTopic(name, 1_000, (short) 1))).all());
    }

    private static void commit(Admin admin, String group, String topic) {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            offsets.put(new TopicPartition(topic, partition), new OffsetAndMetadata(0, "m".repeat(4_000)));
        }
        done(admin.alterConsumerGroupOffsets(group, offsets).all());
    }

    private static void transact(JavaClients clients, String topic) {
        try (KafkaProducer<String, String> producer = clients.producer(Map.of("transactional.id", "existing"))) {
            producer.initTransactions();
            producer.beginTransaction();
            var _ = producer.send(new ProducerRecord<>(topic, "v"));
            producer.commitTransaction();
        }
    }

    private static void fillProducers(RawConnection raw, String topic) throws IOException {
        for (long id = 1_000_000; id < 1_001_200; id++) {
            long producer = id;
            produce(
                    raw,
                    topic,
                    () -> MemoryRecords.withIdempotentRecords(
                            Compression.NONE, producer, (short) 0, 0, new SimpleRecord(new byte[1])));
        }
    }

    /** Each record asks for a new segment. */
    private static void fillSegments(RawConnection raw, String topic) throws IOException {
        long startMs = System.currentTimeMillis() - TimeUnit.HOURS.toMillis(1);
        for (int second = 0; second < 300; second++) {
            var record = new SimpleRecord(startMs + second * 1_001L, new byte[1]);
            produce(raw, topic, () -> MemoryRecords.withRecords(Compression.NONE, record));
        }
    }

    private static void produce(RawConnection raw, String topic, Supplier<MemoryRecords> batch) throws IOException {
        var data = new TopicProduceData().setName(topic);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            data.partitionData()
                    .add(new PartitionProduceData().setIndex(partition).setRecords(batch.get()));
        }
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
        request.topicData().add(data);
        var response = (ProduceResponseData) raw.send(ApiKeys.PRODUCE, (short) 9, request);
        assertThat(response.responses().iterator().next().partitionResponses())
                .allMatch(partition -> partition.errorCode() == 0);
    }

    private static void fillSessions(RawConnection raw) throws IOException {
        var partitions = IntStream.range(0, 2_000)
                .mapToObj(index -> new FetchPartition().setPartition(index))
                .toList();
        var fetch = new FetchRequestData()
                .setSessionEpoch(0)
                .setTopics(List.of(new FetchTopic().setTopic("unknown").setPartitions(partitions)));
        int sessions = 0;
        while (((FetchResponseData) raw.send(ApiKeys.FETCH, (short) 12, fetch)).sessionId() != 0) {
            assertThat(++sessions).isLessThan(20);
        }
        var running = new ShareFetchRequestData().setGroupId("r" + LONG_NAME).setMemberId("first");
        raw.send(ApiKeys.SHARE_FETCH, (short) 1, running);
        raw.send(ApiKeys.SHARE_FETCH, (short) 1, running.duplicate().setShareSessionEpoch(-1));
        short error = 0;
        for (int i = 0; i < ATTEMPTS_MAX && error == 0; i++) {
            var request = new ShareFetchRequestData().setGroupId(LONG_NAME).setMemberId("member-" + i);
            error = ((ShareFetchResponseData) raw.send(ApiKeys.SHARE_FETCH, (short) 1, request)).errorCode();
        }
        assertThat(Errors.forCode(error)).isEqualTo(Errors.SHARE_SESSION_LIMIT_REACHED);
        assertThat(List.of("restarted", "additional"))
                .map(member ->
                        (ShareFetchResponseData) raw.send(ApiKeys.SHARE_FETCH, (short) 1, running.setMemberId(member)))
                .map(response -> Errors.forCode(response.errorCode()))
                .containsExactly(Errors.NONE, Errors.SHARE_SESSION_LIMIT_REACHED);
    }

    private void assertReported(StartedBroker broker) throws IOException {
        String metrics;
        try (InputStream page = URI.create("http://127.0.0.1:" + metricsPort + "/metrics")
                .toURL()
                .openStream()) {
            metrics = new String(page.readAllBytes(), StandardCharsets.UTF_8);
        }
        String findings = broker.run(
                        Checkout.root().resolve("millrace").toString(), "doctor", "--bootstrap", broker.bootstrap())
                .out();
        for (String state : FILLED) {
            assertThat(metric(metrics, "limited_total", state)).as(state).isPositive();
            assertThat(metric(metrics, "used_bytes", state) / metric(metrics, "limit_bytes", state))
                    .as(state)
                    .isBetween(0.7, 1.1);
            assertThat(findings).contains("memory budget '" + state + "'");
            assertThat(broker.log()).contains("memory budget '" + state + "'");
        }
    }

    private static double metric(String metrics, String name, String state) {
        return Pattern.compile("millrace_state_" + name + "\\{state=\"" + state + "\"} (\\S+)")
                .matcher(metrics)
                .results()
                .mapToDouble(match -> Double.parseDouble(match.group(1)))
                .findFirst()
                .orElseThrow();
    }

    private static void assertOnlyExistingClientsWork(JavaClients clients, String topic) {
        transact(clients, topic);
        try (var admin = clients.admin();
                var existing = clients.consumer(Map.of("group.id", "group-0", "group.protocol", "consumer"));
                var refused = clients.consumer(Map.of("group.id", LONG_NAME, "group.protocol", "consumer"))) {
            commit(admin, "group-0", topic);
            assertThatThrownBy(() -> repeat(i -> done(admin.alterConsumerGroupOffsets(
                                    LONG_NAME + i, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(0)))
                            .all())))
                    .isInstanceOf(InvalidCommitOffsetSizeException.class);
            refused.subscribe(List.of(topic));
            assertThatThrownBy(() -> refused.poll(JavaClients.LIMIT)).isInstanceOf(GroupMaxSizeReachedException.class);
            existing.subscribe(List.of(topic));
            assertThat(existing.poll(JavaClients.LIMIT)).isNotEmpty();
        }
    }
}
