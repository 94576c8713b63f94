package io.millrace.rest;

import static io.millrace.rest.HttpApiBroker.valuesOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.rest.HttpApiBroker.Exchange;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each test has a topic and a group with the same name. */
@Tag("system")
@Timeout(300)
class HttpQueueTest {
    private static HttpApiBroker api;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        api = new HttpApiBroker(
                data,
                Map.of(
                        "group.share.min.record.lock.duration.ms", "1000",
                        "group.share.record.lock.duration.ms", "60000",
                        "group.share.min.heartbeat.interval.ms", "200",
                        "group.share.heartbeat.interval.ms", "200"));
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    private static String receiving(String queue, String query) {
        return "POST /v1/queues/" + queue + "/receive?topic=" + queue + '&' + query;
    }

    private static JsonNode receive(String queue, String query) throws IOException {
        return api.call(200, receiving(queue, query));
    }

    private static String settling(String queue, String action, JsonNode received) {
        return "POST /v1/queues/" + queue + '/' + action + "?receipt="
                + String.join("&receipt=", received.findValuesAsText("receipt"));
    }

    private static void configure(String queue, String key, String value) throws Exception {
        api.admin
                .incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.GROUP, queue),
                        List.of(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    @ParameterizedTest
    @CsvSource({"unset, committed", "read_uncommitted, aborted"})
    void getsAbortedJobsOnlyIfTheGroupAsksForThem(String level, String first) throws Exception {
        api.create(level, 1);
        if (!level.equals("unset")) {
            configure(level, "share.isolation.level", level);
        }
        try (KafkaProducer<String, String> producer = api.producer(Map.of("transactional.id", level))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(level, "aborted")).get();
            producer.abortTransaction();
        }
        api.send(level, 0, "committed");

        assertThat(valuesOf(receive(level, "wait=50s"))).containsExactly(first);
    }

    @Test
    void newQueueStartsAtTheOldestJobAndHasAMember() throws Exception {
        api.create("new", 2);
        api.send("new", 1, "a", "b", "c");
        JsonNode job = receive("new", "wait=50s");
        assertThat(valuesOf(job)).containsExactly("a");
        api.open("ann", "POST /v1/queues/new/accept", "{\"receipts\":" + job.findValues("receipt") + '}')
                .json(200);
        assertThatThrownBy(
                        () -> api.admin.deleteShareGroups(List.of("new")).all().get())
                .hasCauseInstanceOf(GroupNotEmptyException.class);
    }

    @Test
    void receiptIsValidForOneDeliveryOnly() throws Exception {
        api.create("once", 1);
        api.send("once", 0, "a", "b");
        JsonNode first = receive("once", "");
        api.call(409, settling("other", "accept", first));
        api.call(200, settling("once", "extend", first));
        api.call(200, settling("once", "release", first));
        JsonNode second = receive("once", "limit=5");
        assertThat(second.findValuesAsText("attempt")).containsExactly("2", "1");
        api.call(409, settling("once", "accept", first));
        api.call(200, settling("once", "reject", second.at("/records/0")));
        JsonNode partly = api.call(409, settling("once", "accept", second));
        assertThat(partly.get("done").asInt()).isOne();
        assertThat(partly.findValues("receipt")).containsExactly(second.at("/records/0/receipt"));
        assertThat(valuesOf(receive("once", "wait=100ms"))).isEmpty();
        api.call(400, "POST /v1/queues/once/accept?receipt=x");
        api.call(400, "POST /v1/queues/once/accept");
        for (String body : List.of(
                "{\"receipts\":\"x\"}",
                "[\"x\"]",
                "{\"receipts\":[],\"lockMs\":600000}",
                "{\"receipts\":[\"x\"],\"receipts\":[]}")) {
            api.open("ann", settling("once", "extend", first), body).json(400);
        }
    }

    @Test
    void longPollGetsAJobWhoseLockExpires() throws Exception {
        api.create("expiry", 1);
        configure("expiry", "share.record.lock.duration.ms", "1000");
        api.send("expiry", 0, "a");
        JsonNode first = receive("expiry", "");
        assertThat(receive("expiry", "wait=50s").findValuesAsText("attempt")).containsExactly("2");
        api.call(409, settling("expiry", "accept", first));
    }

    @Test
    void needsPermissionsOnGroupAndTopic() throws Exception {
        api.create("acl", 1);
        api.send("acl", 0, "a");
        api.addUser("bob");
        JsonNode job = receive("acl", "");
        for (ResourceType only : List.of(ResourceType.GROUP, ResourceType.TOPIC)) {
            AclBinding acl = api.allow("bob", only, "acl");
            api.open("bob", receiving("acl", ""), "").json(403);
            api.open("bob", settling("acl", "accept", job), "").json(403);
            api.admin.deleteAcls(List.of(acl.toFilter())).all().get();
        }
        api.call(200, settling("acl", "accept", job));
    }

    @Test
    void jobsThatReachNoWorkerUseNoAttempt() throws Exception {
        api.create("unsent", 1);
        configure("unsent", "share.retry.backoff.ms", "60000");
        Exchange gone = api.open("ann", receiving("unsent", "wait=50s"), "{}");
        receive("unsent", "wait=200ms");
        gone.socket().shutdownOutput();
        gone.json(400);
        // Escapes make the first job fill the response.
        api.send("unsent", 0, "\1".repeat(200_000), "b");
        assertThat(receive("unsent", "limit=2").findValuesAsText("attempt")).containsExactly("1");
        assertThat(receive("unsent", "wait=50s").findValuesAsText("attempt")).containsExactly("1");
    }

    /** The escapes of the smaller record exceed the memory of one request. */
    @ParameterizedTest
    @CsvSource({"22, a job over HTTP may have", "30, JSON of the record is too large"})
    void jobThatIsTooLargeBecomesADeadLetterAndItsNeighboursAreDelivered(int heapDivisor, String reason)
            throws Exception {
        String queue = "huge" + heapDivisor;
        createWithDeadLetters(queue, 1, 2);
        int bytes = (int) (Runtime.getRuntime().maxMemory() / heapDivisor);
        Map<String, Object> oneBatch = Map.of(
                "compression.type",
                "lz4",
                "linger.ms",
                60_000,
                "batch.size",
                2 * bytes,
                "max.request.size",
                2 * bytes,
                "buffer.memory",
                3L * bytes);
        try (var producer =
                new KafkaProducer<>(api.client(oneBatch), new ByteArraySerializer(), new ByteArraySerializer())) {
            for (byte[] value : List.of(new byte[bytes], new byte[] {'b'})) {
                var _ = producer.send(new ProducerRecord<>(queue, value));
            }
        }

        JsonNode job = receive(queue, "wait=50s");

        assertThat(valuesOf(job)).containsExactly("b");
        assertThat(job.findValuesAsText("attempt")).containsExactly("1");
        assertThat(letters(queue, 1).getFirst()).contains(reason);
        if (reason.contains("JSON")) {
            assertThat(api.call(413, "GET /v1/topics/" + queue + "/records").toString())
                    .contains("raise the heap");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void lastAttemptComesWithoutTheJobsOfOtherPartitions(int attempts) throws Exception {
        String queue = "alone" + attempts;
        createWithDeadLetters(queue, 3, attempts);
        for (int partition = 0; partition < 3; partition++) {
            api.send(queue, partition, "job" + partition);
        }

        for (int lastAttempts = 0; lastAttempts < 3; ) {
            JsonNode jobs = receive(queue, "limit=10&wait=50s");
            if (jobs.findValuesAsText("attempt").contains("" + attempts)) {
                assertThat(valuesOf(jobs)).hasSize(1);
                lastAttempts++;
            }
            api.call(200, settling(queue, "release", jobs));
        }
    }

    @Test
    void lastAttemptOfAJavaWorkerComesWithoutTheJobsOfOtherPartitions() throws Exception {
        createWithDeadLetters("java", 2, 3);
        configure("java", "share.auto.offset.reset", "earliest");
        api.send("java", 0, "a");
        api.send("java", 1, "b");
        Map<String, Object> settings = Map.of("group.id", "java", "share.acknowledgement.mode", "explicit");
        for (int attempt = 1; attempt < 3; attempt++) { // both are ready for their last attempt at once
            List<String> receipts = new ArrayList<>();
            while (receipts.size() < 2) {
                receipts.addAll(receive("java", "wait=50s").findValuesAsText("receipt"));
            }
            api.call(200, "POST /v1/queues/java/release?receipt=" + String.join("&receipt=", receipts));
        }

        try (var worker =
                new KafkaShareConsumer<>(api.client(settings), new StringDeserializer(), new StringDeserializer())) {
            worker.subscribe(List.of("java"));
            assertThat(worker.poll(Duration.ofMinutes(1))).hasSize(1);
        }
    }

    @Test
    void deadLetterHasTheReasonOfItsWorker() throws Exception {
        createWithDeadLetters("why", 1, 2);
        api.send("why", 0, "a", "b", "c");

        api.call(200, settling("why", "reject", receive("why", "")) + "&reason=no%20address");
        JsonNode second = receive("why", "");
        api.open("ann", settling("why", "accept", second), "{\"reason\":\"x\"}").json(400);
        api.open("ann", settling("why", "reject", second), "{\"reason\":1}").json(400);
        api.call(200, settling("why", "release", second) + "&reason=first");
        api.open("ann", settling("why", "release", receive("why", "")), "{\"reason\":\"" + "y".repeat(5_000) + "\"}")
                .json(200);
        api.call(200, settling("why", "reject", receive("why", "")));

        List<String> letters = letters("why", 3);
        assertThat(letters.get(0)).contains("millrace.dlq.reason", "no address");
        assertThat(letters.get(1)).contains('"' + "y".repeat(1_000) + '"').doesNotContain("first");
        assertThat(letters.get(2)).doesNotContain("millrace.dlq.reason");
    }

    @Test
    void depthCountsJobsBeforeTheFirstWorkerAndByTheirState() throws Exception {
        createWithDeadLetters("deep", 2, 5);
        configure("deep", "share.retry.backoff.ms", "600000");
        api.send("deep", 0, "a", "b", "c", "d", "e");
        assertDepth("deep", "{'unfinished':5,'locked':0,'ready':5,'deadLetters':0}");

        for (String action : List.of("accept", "reject", "release", "extend")) {
            api.call(200, settling("deep", action, receive("deep", "wait=50s")));
        }

        assertDepth("deep", "{'unfinished':3,'locked':1,'ready':1,'deadLetters':1}");
        api.call(400, "GET /v1/queues/deep/depth");
        api.call(404, "GET /v1/queues/deep/depth?topic=missing");
        api.addUser("eve");
        api.allow("eve", ResourceType.GROUP, "deep");
        api.open("eve", "GET /v1/queues/deep/depth?topic=deep", "").json(403);
    }

    @Test
    void workerWaitsForItsQuota() throws Exception {
        api.create("quota", 1);
        api.send("quota", 0, "a".repeat(200_000));
        api.send("quota", 0, "b");
        api.addUser("slow");
        api.allow("slow", ResourceType.GROUP, "quota");
        api.allow("slow", ResourceType.TOPIC, "quota");
        api.admin
                .alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of("user", "slow")),
                        List.of(new ClientQuotaAlteration.Op("consumer_byte_rate", 1_000.0)))))
                .all()
                .get();

        assertThat(valuesOf(api.open("slow", receiving("quota", "wait=50s"), "").json(200)))
                .hasSize(1);

        assertThat(api.open("slow", receiving("quota", ""), "").json(429).toString())
                .contains("consumer_byte_rate");
        assertThat(valuesOf(receive("quota", ""))).containsExactly("b");
    }

    private static void assertDepth(String queue, String expected) {
        Awaitility.await()
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(api.call(200, "GET /v1/queues/" + queue + "/depth?topic=" + queue))
                        .hasToString(expected.replace('\'', '"')));
    }

    private static void createWithDeadLetters(String queue, int partitions, int attempts) throws Exception {
        api.create(queue, partitions);
        var letters = new NewTopic("dlq." + queue, 1, (short) 1)
                .configs(Map.of("errors.deadletterqueue.group.enable", "true"));
        api.admin.createTopics(List.of(letters)).all().get();
        configure(queue, "errors.deadletterqueue.topic.name", letters.name());
        configure(queue, "share.delivery.count.limit", "" + attempts);
    }

    /** Waits for the dead letters of a queue, and returns their JSON. */
    private static List<String> letters(String queue, int count) {
        return Awaitility.await()
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofMinutes(1))
                .until(
                        () -> api.call(200, "GET /v1/topics/dlq." + queue + "/records")
                                .get("records")
                                .valueStream()
                                .map(JsonNode::toString)
                                .toList(),
                        letters -> letters.size() == count);
    }

    @Test
    void finishesOffsetsThatCompactionHasRemoved() throws Exception {
        api.admin
                .createTopics(List.of(new NewTopic("compact", 1, (short) 1)
                        .configs(Map.of(
                                "cleanup.policy",
                                "compact",
                                "max.compaction.lag.ms",
                                "1",
                                "min.cleanable.dirty.ratio",
                                "0"))))
                .all()
                .get();
        api.send("compact", 0, "a", "b1", "b2", "b3", "c");
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> {
            api.send("compact", 0, "z");
            return !valuesOf(api.call(200, "GET /v1/topics/compact/records")).contains("b2");
        });
        for (String expected : List.of("a", "b3", "c")) {
            JsonNode job = receive("compact", "");
            assertThat(valuesOf(job)).containsExactly(expected);
            api.call(200, settling("compact", "accept", job));
        }
        Awaitility.await()
                .atMost(Duration.ofSeconds(50))
                .until(() -> api.admin
                                .listShareGroupOffsets(Map.of("compact", new ListShareGroupOffsetsSpec()))
                                .partitionsToOffsetInfo("compact")
                                .get()
                                .values()
                                .iterator()
                                .next()
                                .startOffset()
                        >= 5);
    }

    @Test
    void javaWorkerKeepsAllPartitionsBesideHttpWorkers() throws Exception {
        api.create("both", 2);
        receive("both", "");
        api.send("both", 0, "a");
        api.send("both", 1, "b");
        Set<String> done = new HashSet<>();
        try (var worker = new KafkaShareConsumer<>(
                api.client(Map.of("group.id", "both")), new StringDeserializer(), new StringDeserializer())) {
            worker.subscribe(List.of("both"));
            Awaitility.await().pollInSameThread().atMost(Duration.ofMinutes(1)).until(() -> {
                worker.poll(Duration.ofMillis(100)).forEach(job -> done.add(job.value()));
                return done.size() == 2;
            });
            assertThat(api.admin
                            .describeShareGroups(List.of("both"))
                            .all()
                            .get()
                            .values())
                    .flatExtracting(ShareGroupDescription::members)
                    .extracting(member -> member.assignment().topicPartitions().size())
                    .containsExactly(2, 2);
        }
    }

    @Test
    void refusesTheNameOfAConsumerGroup() throws Exception {
        api.create("classic", 1);
        api.admin
                .alterConsumerGroupOffsets(
                        "classic", Map.of(new TopicPartition("classic", 0), new OffsetAndMetadata(0)))
                .all()
                .get();
        assertThat(api.call(409, receiving("classic", "")).get("error").asText())
                .contains("not a share group");
    }
}
