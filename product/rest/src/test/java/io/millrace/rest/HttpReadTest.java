package io.millrace.rest;

import static io.millrace.rest.HttpApiBroker.valuesOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.rest.HttpApiBroker.Event;
import io.millrace.rest.HttpApiBroker.Exchange;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.ResourceType;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
@Timeout(300)
class HttpReadTest {
    private static final String EVENTS = "Accept: text/event-stream";
    private static HttpApiBroker api;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        api = new HttpApiBroker(data, Map.of());
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    private static String get(String topic, String query) {
        return "GET /v1/topics/" + topic + "/records?" + query;
    }

    /** Asks again if a busy broker has ended the page for lack of time. */
    private static JsonNode page(String topic, String query) {
        return Awaitility.await()
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofMinutes(1))
                .until(
                        () -> api.call(200, get(topic, query)),
                        page -> !page.get("more").asBoolean()
                                || (query + '&')
                                        .contains("limit=" + page.get("records").size() + '&'));
    }

    private static String after(JsonNode page) {
        return "cursor=" + page.get("cursor").asText();
    }

    private static Exchange stream(String user, String topic, String query, String lastId) throws IOException {
        Exchange stream = api.open(user, get(topic, query), "", EVENTS, "Last-Event-ID: " + lastId);
        assertThat(stream.block()).contains("HTTP/1.1 200 OK", "X-Accel-Buffering: no");
        return stream;
    }

    @Test
    void pagesTakePartitionsInTurnAndHaveEachRecordOnce() throws Exception {
        api.create("pages", 3);
        List<String> sent = new ArrayList<>();
        for (int partition = 0; partition < 3; partition++) {
            List<String> batch = IntStream.range(sent.size(), sent.size() + 100)
                    .mapToObj(i -> i + "x".repeat(3000))
                    .toList();
            api.send("pages", partition, batch.toArray(String[]::new));
            sent.addAll(batch);
        }
        List<JsonNode> pages = new ArrayList<>(List.of(page("pages", "limit=40")));
        while (pages.getLast().get("more").asBoolean()) {
            pages.add(page("pages", "limit=40&" + after(pages.getLast())));
        }
        assertThat(pages).flatExtracting(HttpApiBroker::valuesOf).containsExactlyInAnyOrderElementsOf(sent);
        assertThat(pages)
                .extracting(each -> each.at("/records/0/partition").asInt())
                .startsWith(0, 1, 2);
        assertThat(valuesOf(page("pages", "partition=1&from=-1"))).containsExactly(sent.get(199));
        assertThat(valuesOf(page("pages", "partition=2&from=1h&limit=1"))).containsExactly(sent.get(200));

        Exchange waiting = api.open("ann", get("pages", "wait=50s&" + after(pages.getLast())), "");
        api.send("pages", 1, "new");
        assertThat(valuesOf(waiting.json(200))).containsExactly("new");
    }

    @Test
    void leavesOutAbortedAndOpenTransactions() throws Exception {
        api.create("txn", 1);
        try (var producer = api.producer(Map.of("transactional.id", "t"));
                Exchange stream = stream("ann", "txn", "", "")) {
            producer.initTransactions();
            for (String value : List.of("aborted", "committed", "aborted", "open")) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("txn", value)).get();
                if (value.equals("aborted")) {
                    producer.abortTransaction();
                } else if (value.equals("committed")) {
                    producer.commitTransaction();
                }
            }
            assertThat(valuesOf(page("txn", ""))).containsExactly("committed");
            producer.commitTransaction();
            assertThat(List.of(stream.event(), stream.event()))
                    .extracting(event -> event.data().get("value").asText())
                    .containsExactly("committed", "open");
        }
    }

    @Test
    void keepsAStartBeyondTheLastStableOffset() throws Exception {
        api.create("unstable", 1);
        long hourAgo = System.currentTimeMillis() - 3_600_000;
        try (var producer = api.producer(Map.of("transactional.id", "unstable"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("unstable", 0, hourAgo, "k", "early"))
                    .get();
            api.send("unstable", 0, "wanted");
            List<JsonNode> starts = List.of(page("unstable", "from=1"), page("unstable", "from=30m"));
            JsonNode end = page("unstable", "from=end");
            producer.commitTransaction();
            assertThat(starts)
                    .allSatisfy(start -> assertThat(valuesOf(page("unstable", "wait=50s&" + after(start))))
                            .containsExactly("wanted"));
            assertThat(valuesOf(page("unstable", after(end)))).containsExactly("early", "wanted");
        }
    }

    @Test
    void startsAtTheTimeOfRecordsAndNotOfCommitMarkers() throws Exception {
        api.create("old", 2);
        long hourAgo = System.currentTimeMillis() - 3_600_000;
        try (var producer = api.producer(Map.of("transactional.id", "old"))) {
            producer.initTransactions();
            for (int ms : List.of(1, 2, 4, 3)) {
                producer.beginTransaction();
                for (int partition = 0; partition < 2; partition++) {
                    producer.send(new ProducerRecord<>("old", partition, hourAgo + ms, "k", "at " + ms))
                            .get();
                }
                producer.commitTransaction();
            }
        }
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> valuesOf(page("old", "")).size() == 8);
        JsonNode first = page("old", "limit=1&from=@" + (hourAgo + 4));
        assertThat(valuesOf(first)).containsExactly("at 4");
        assertThat(valuesOf(page("old", "partition=0&" + after(first)))).isEmpty();
        assertThat(valuesOf(page("old", "partition=1&" + after(first)))).containsExactly("at 4");

        JsonNode none = page("old", "from=15m");
        assertThat(valuesOf(none)).isEmpty();
        try (var producer = api.producer(Map.of())) {
            producer.send(new ProducerRecord<>("old", 0, hourAgo, "k", "late")).get();
            producer.send(new ProducerRecord<>("old", 0, null, "k", "new")).get();
        }
        assertThat(valuesOf(page("old", "wait=50s&" + after(none)))).containsExactly("new");
    }

    @Test
    void filtersAndDecodesRecords() throws Exception {
        api.create("mixed", 1);
        api.send("mixed", 0, "{\n\"id\":12345678901234567890123,\"sum\":12.5}", "text", "\0\0\0\0\7avro");
        assertThat(page("mixed", "where=value.sum%3E10").get("records"))
                .singleElement()
                .extracting(each -> each.get("value").toString())
                .isEqualTo("{\"id\":12345678901234567890123,\"sum\":12.5}");
        var tagged = new ProducerRecord<>("mixed", "k", "tagged");
        tagged.headers().add("a", new byte[] {'b'});
        try (var producer = api.producer(Map.of())) {
            producer.send(tagged).get();
        }
        for (String filter : List.of("key=k", "keyDecoder=hex&key=6b", "contains=agg", "header=a=b")) {
            assertThat(valuesOf(page("mixed", filter))).as(filter).containsExactly("tagged");
        }
        assertThat(page("mixed", "decode=true&from=2")
                        .at("/records/0/valueError")
                        .asText())
                .containsIgnoringCase("schema 7");
    }

    @Test
    void streamResumesAtAnyEventAndFollowsNewPartitions() throws Exception {
        api.create("live", 1);
        String forged = "a\r\n\nevent: gap\rid: 1\ndata: {}\n\n";
        api.send("live", 0, forged, "b");
        Event first;
        try (Exchange stream = stream("ann", "live", "from=beginning", "")) {
            first = stream.event();
        }
        assertThat(first.data().get("value").asText()).isEqualTo(forged);
        try (Exchange stream = stream("ann", "live", "from=beginning", first.id())) {
            assertThat(stream.event().data().get("value").asText()).isEqualTo("b");
            api.admin
                    .createPartitions(Map.of("live", NewPartitions.increaseTo(2)))
                    .all()
                    .get();
            api.send("live", 1, "c");
            assertThat(stream.event().data().get("value").asText()).isEqualTo("c");
        }
    }

    /** Some clients keep an id only if its event has a data field. */
    @Test
    void streamStartsWithAnEventThatHasItsPosition() throws Exception {
        api.create("quiet", 1);
        api.send("quiet", 0, "before");
        List<String> first;
        try (Exchange stream = stream("ann", "quiet", "", "")) {
            first = stream.block();
        }
        api.send("quiet", 0, "meanwhile");

        assertThat(first).endsWith("event: position", "data:");
        try (Exchange stream = stream("ann", "quiet", "", first.get(1).substring("id: ".length()))) {
            assertThat(stream.event().data().get("value").asText()).isEqualTo("meanwhile");
        }
    }

    @Test
    void startsAtTimesAsClientsWriteThem() throws Exception {
        api.create("times", 1);
        long ms = Instant.now().minusSeconds(3_600).getEpochSecond() * 1000;
        try (var producer = api.producer(Map.of())) {
            var _ = producer.send(new ProducerRecord<>("times", 0, ms - 1, "k", "early"));
            producer.send(new ProducerRecord<>("times", 0, ms, "k", "wanted")).get();
        }

        for (Object from : List.of(
                ms,
                ms / 1000,
                ms * 1000,
                Instant.ofEpochMilli(ms)
                        .atOffset(ZoneOffset.ofHours(2))
                        .format(DateTimeFormatter.ISO_OFFSET_DATE_TIME))) {
            assertThat(valuesOf(page("times", "from=" + from)))
                    .as("from %s", from)
                    .containsExactly("wanted");
        }
        assertThat(valuesOf(page("times", "from=100"))).isEmpty();
        assertThat(api.call(400, get("times", "from=@" + ms / 1000))
                        .get("error")
                        .asText())
                .contains("@ takes ms", "@" + ms / 1000 * 1000);
        assertThat(valuesOf(page("times", "where=offset%2==1||offset>5"))).containsExactly("wanted");
    }

    @Test
    void answersHeadAndHealthChecks() throws Exception {
        api.create("head", 1);
        for (String accept : List.of("Accept: */*", EVENTS)) {
            try (Exchange head = api.open("ann", "HEAD /v1/topics/head/records", "", accept)) {
                assertThat(head.block()).contains("HTTP/1.1 200 OK", "Cache-Control: no-store");
                assertThat(head.in().readLine()).isNull();
            }
        }
        assertThat(api.open("nobody", "GET /v1/health", "").json(200)).hasToString("{\"status\":\"ok\"}");
    }

    @Test
    void failsHealthChecksWithoutAController() throws Exception {
        api.sendClientsAway(Duration.ofSeconds(1));
        try {
            assertThat(api.open("nobody", "GET /v1/health", "").json(503).toString())
                    .contains("no controller");
        } finally {
            api.sendClientsAway(Duration.ZERO);
        }
        api.open("nobody", "GET /v1/health", "").json(200);
    }

    @Test
    void reportsDeletedRecordsAndARecreatedTopic() throws Exception {
        api.create("gaps", 1);
        api.send("gaps", 0, "a", "b", "c", "d");
        String cursor = after(page("gaps", "limit=1"));
        api.admin
                .deleteRecords(Map.of(new TopicPartition("gaps", 0), RecordsToDelete.beforeOffset(3)))
                .all()
                .get();
        assertThat(api.call(410, get("gaps", cursor)).get("error").asText()).contains("offsets 1 to 2", "gaps=skip");
        api.open("ann", get("gaps", cursor), "", EVENTS).json(410);
        try (Exchange stream = stream("ann", "gaps", cursor + "&gaps=skip", "")) {
            assertThat(stream.event().name()).isEqualTo("gap");
            assertThat(stream.event().data().get("value").asText()).isEqualTo("d");
            api.admin.deleteTopics(List.of("gaps")).all().get();
            assertThat(stream.event().data().get("status").asInt()).isEqualTo(404);
        }
        api.create("gaps", 1);
        api.send("gaps", 0, "x", "y");
        api.call(410, get("gaps", cursor));
        JsonNode skipped = page("gaps", cursor + "&gaps=skip");
        assertThat(skipped.at("/gaps/0/reason").asText()).isEqualTo("topic");
        assertThat(valuesOf(skipped)).containsExactly("x", "y");
    }

    @Test
    void streamEndsWithThePermissionOrTheLogin() throws Exception {
        api.create("secret", 1);
        api.addUser("bob");
        AclBinding acl = api.allow("bob", ResourceType.TOPIC, "secret");
        try (Exchange stream = stream("bob", "secret", "", "")) {
            api.admin.deleteAcls(List.of(acl.toFilter())).all().get();
            api.send("secret", 0, "a");
            assertThat(stream.event().data().path("status").asInt()).isEqualTo(403);
            assertThat(stream.in().readLine()).isNull();
        }
        api.open("bob", get("secret", ""), "").json(403);
        api.allow("bob", ResourceType.TOPIC, "secret");
        try (Exchange stream = stream("bob", "secret", "", "")) {
            api.admin
                    .alterUserScramCredentials(
                            List.of(new UserScramCredentialDeletion("bob", ScramMechanism.SCRAM_SHA_256)))
                    .all()
                    .get();
            Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> {
                api.send("secret", 0, "b");
                return stream.event().data().path("status").asInt() == 401;
            });
        }
    }

    @Test
    void refusesPagesAboveTheQuota() throws Exception {
        api.create("large", 1);
        api.send("large", 0, "x".repeat(400_000));
        api.addUser("eve");
        api.allow("eve", ResourceType.TOPIC, "large");
        api.admin
                .alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of("user", "eve")),
                        List.of(new ClientQuotaAlteration.Op("consumer_byte_rate", 1000.0)))))
                .all()
                .get();
        assertThat(valuesOf(api.open("eve", get("large", ""), "").json(200))).hasSize(1);
        api.open("eve", get("large", ""), "").json(429);
    }

    @Test
    void namesInvalidParameters() throws Exception {
        api.create("invalid", 1);
        for (String name : List.of("from", "cursor", "partition", "limit", "wait", "gaps", "header", "decode")) {
            assertThat(api.call(400, get("invalid", name + "=x")).get("error").asText())
                    .contains(name);
        }
        api.call(400, get("invalid", "where=("));
        for (String filter : List.of("key=%FF", "contains=caf%E9", "header=a=%E9")) {
            assertThat(api.call(400, get("invalid", filter)).get("error").asText())
                    .contains("UTF-8");
        }
        api.call(404, get("invalid", "partition=1"));
        api.call(404, get("invalid", "partition=1&" + after(page("invalid", ""))));
        api.call(404, get("missing", ""));
    }
}
