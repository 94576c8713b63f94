package io.millrace.rest;

import static io.millrace.rest.HttpApiBroker.valuesOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.rest.HttpApiBroker.Exchange;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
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
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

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
