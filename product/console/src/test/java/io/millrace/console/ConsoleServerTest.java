package io.millrace.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.formats.KeyPartitioner;
import io.millrace.http.ConsoleClient;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends the requests of the pages to a broker. */
@Timeout(120)
class ConsoleServerTest {
    private static ConsoleBroker broker;
    private static ConsoleClient console;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        broker = ConsoleBroker.withoutLogins(
                data,
                Map.of(
                        "group.share.min.heartbeat.interval.ms", "200",
                        "group.share.heartbeat.interval.ms", "200"));
        console = broker.client();
    }

    @AfterAll
    static void close() {
        broker.close();
    }

    @Test
    void servesPagesThatRunNoForeignScripts() throws Exception {
        HttpResponse<String> page =
                console.http().send(HttpRequest.newBuilder(console.root()).build(), BodyHandlers.ofString());
        assertThat(page.statusCode()).isEqualTo(200);
        assertThat(page.body()).contains("<title>Millrace</title>").doesNotContain("<script>");
        assertThat(page.headers().firstValue("Content-Security-Policy").orElseThrow())
                .contains("default-src 'none'", "script-src 'self'", "frame-ancestors 'none'")
                .doesNotContain("unsafe");
    }

    @Test
    void storesPostedObjectsAsJson() throws Exception {
        console.createTopic("objects", 1);
        console.post(
                "produce", "{'topic':'objects','value':{'a':[0.12345678901234567890,-0.0]},'headers':{'h':[1,2]}}");
        assertThat(console.get("records?topic=objects&from=oldest"))
                .contains(":[0.12345678901234567890,-0.0]}", "[1,2]");
        assertThat(console.send("produce", "{'topic':'objects','headers':['h']}"))
                .contains("must be one JSON object");
    }

    @Test
    void rejectsTextThatUtf8CannotHold() throws Exception {
        console.createTopic("halves", 1);
        assertThat(console.send("produce", "{'topic':'halves','value':'\\ud83d'}"))
                .contains("unpaired surrogate");
        assertThat(console.send("produce", "{'topic':'halves','headers':{'h':'\\ud83d'}}"))
                .contains("unpaired surrogate");
    }

    @Test
    void findsProducedRecord() throws Exception {
        console.createTopic("orders", 3);
        console.post("produce", "{'topic':'orders','key':'k','value':'other'}");
        console.post("produce", "{'topic':'orders','key':null,'value':'<b>Order 17</b>','headers':{'trace':'x'}}");
        assertThat(console.get("records?topic=orders&from=oldest&text=ORDER+17"))
                .contains("'text':'<b>Order 17</b>'", "'scanned':2", "'left':0")
                .doesNotContain("other");
        assertThat(console.get("records?topic=orders&from=time&value=" + (System.currentTimeMillis() + 60_000)))
                .contains("'records':[]");
        assertThat(console.get("topics?search=ORD&sort=size")).contains("'total':1", "'name':'orders','partitions':3");
        assertThat(console.get("overview")).contains("'running':1");
    }

    @Test
    void resetsOffsetsAfterPreview() throws Exception {
        console.createTopic("read", 1);
        for (int i = 0; i < 3; i++) {
            console.post("produce", "{'topic':'read','value':'v'}");
        }
        String reset = "{'group':'<i>g</i>','topic':'read','to':'offset','value':1,'apply':%s}";
        // The first request for a group creates the topic __consumer_offsets.
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(console.post("reset-offsets", reset.formatted(false)))
                        .contains("'before':null,'after':1,'lag':2"));
        assertThat(console.get("groups")).doesNotContain("<i>g</i>");
        await().atMost(ConsoleClient.PATIENCE)
                .untilAsserted(() -> console.post("reset-offsets", reset.formatted(true)));
        assertThat(console.get("group?group=" + URLEncoder.encode("<i>g</i>", StandardCharsets.UTF_8)))
                .contains("'committed':1,'end':3,'lag':2");
        assertThat(console.get("topic?topic=read")).contains("'group':'<i>g</i>','lag':2");
    }

    @Test
    void resetsSeveralTopicsAtOnceAndSortsAndMapsThemByLag() throws Exception {
        for (String topic : List.of("both-a", "both-b")) {
            console.createTopic(topic, 1);
        }
        for (String topic : List.of("both-a", "both-b", "both-b")) {
            console.post("produce", "{'topic':'%s','value':'v'}".formatted(topic));
        }
        String reset = "{'group':'both','topic':'both-a\\n%s','to':'earliest','apply':true}";
        assertThat(console.send("reset-offsets", reset.formatted("missing"))).contains("There is no topic missing");
        assertThat(console.get("groups?search=both")).contains("'total':0");
        await().atMost(ConsoleClient.PATIENCE)
                .untilAsserted(() -> console.post("reset-offsets", reset.formatted("both-b")));

        assertThat(console.get("groups?search=both")).contains("'topics':['both-a','both-b'],'lag':3");
        for (String sort : List.of("lag", "records", "name&reverse=true")) {
            assertThat(console.json("topics?search=both-&sort=" + sort).findValuesAsText("name"))
                    .containsExactly("both-b", "both-a");
        }
        var edges = console.json("flow?focus=topic:both-b").path("edges");
        assertThat(edges.findValuesAsText("to")).containsExactly("topic:both-b", "group:both");
        assertThat(edges.at("/0/load/recordsPerSecond").asDouble()).isPositive();
        assertThat(edges.at("/1/load/lag").asLong()).isEqualTo(2);
    }

    @Test
    void lagInTimeCountsFromTheUnreadRecordInsideABatch() throws Exception {
        console.createTopic("spread", 1);
        long nowMs = System.currentTimeMillis();
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", broker.bootstrap(), "linger.ms", 60_000),
                new StringSerializer(),
                new StringSerializer())) {
            for (int minutes : List.of(168, 52, 1)) {
                var _ = producer.send(new ProducerRecord<>("spread", 0, nowMs - minutes * 60_000L, null, "v"));
            }
        }
        String reset = "{'group':'inside','topic':'spread','to':'offset','value':1,'apply':true}";
        await().atMost(ConsoleClient.PATIENCE).untilAsserted(() -> console.post("reset-offsets", reset));

        await().atMost(ConsoleClient.PATIENCE)
                .untilAsserted(() -> assertThat(console.json("group?group=inside")
                                .path("behindMs")
                                .asLong())
                        .isBetween(52 * 60_000L, 60 * 60_000L));
    }

    @Test
    void createsTopicWithSettings() throws Exception {
        String create = "{'name':'kept','configs':'cleanup.policy=compact,delete\\n\\n%s'}";
        assertThat(console.send("create-topic", create.formatted("retention.ms")))
                .contains("400", "KEY=VALUE");
        assertThat(console.send("create-topic", create.formatted("cleanup.policy=delete")))
                .contains("400", "set twice");
        assertThat(console.send("create-topic", create.formatted("retention.ms=soon")))
                .contains("400", "retention.ms");
        console.post("create-topic", create.formatted("retention.ms = 5000"));
        assertThat(console.get("topic-config?topic=kept"))
                .contains("'retention.ms','value':'5000','own':true", "'value':'compact,delete','own':true");
    }

    @Test
    void countsAssignedPartitionsThatTheLagLeavesOut() throws Exception {
        console.createTopic("assigned", 1);
        console.post("produce", "{'topic':'assigned','value':'v'}");
        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                broker.bootstrap(),
                "group.id",
                "starting",
                "group.protocol",
                "consumer",
                "enable.auto.commit",
                false);
        try (var member = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            member.subscribe(List.of("assigned"));
            await().atMost(ConsoleClient.PATIENCE)
                    .until(() -> member.poll(Duration.ofMillis(50)).isEmpty()
                            && !member.assignment().isEmpty());
            for (String page : List.of("groups?search=starting", "topic?topic=assigned", "group?group=starting")) {
                console.awaitText(page, "'lag':0,'behindMs':0,'uncommitted':1");
            }
            assertThat(console.get("group?group=starting"))
                    .contains("has no offset: assigned-")
                    .doesNotContain("were deleted");
        }
    }

    @Test
    void changesTopic() throws Exception {
        console.createTopic("changed", 1);
        console.post("add-partitions", "{'topic':'changed','partitions':2}");
        console.post("configure-topic", "{'topic':'changed','key':'retention.ms','value':'5000'}");
        assertThat(console.get("topic?topic=changed")).contains("'partition':1").doesNotContain("'partition':2");
        assertThat(console.get("topic-config?topic=changed")).contains("'retention.ms','value':'5000','own':true");
        console.post("configure-topic", "{'topic':'changed','key':'retention.ms','value':''}");
        assertThat(console.get("topic-config?topic=changed")).doesNotContain("'own':true");
        String invalid = "{'topic':'changed','key':'retention.ms','value':'soon'}";
        assertThat(console.send("configure-topic", invalid)).contains("retention.ms");
    }

    @Test
    void listsRecordCountAndCleanupPolicy() throws Exception {
        console.createTopic("counted", 2);
        console.post("configure-topic", "{'topic':'counted','key':'cleanup.policy','value':'compact'}");
        console.post("produce", "{'topic':'counted','partition':0,'key':'a'}");
        console.post("produce", "{'topic':'counted','partition':1,'key':'b'}");
        assertThat(console.get("topics?search=counted&details=true")).contains("'records':2,'cleanupPolicy':'compact'");
    }

    @Test
    void startsTheGraphWithEarlierTraffic() throws Exception {
        console.awaitText("overview?history=true", "'history':[{'nowMs':");
        assertThat(console.get("overview")).contains("'history':[]");
    }

    @Test
    void changesConfigurationOfOneBrokerOrAll() throws Exception {
        String change = "{'key':'log.cleaner.backoff.ms','value':'%s','all':%s}";
        console.post("configure-broker", change.formatted("7000", true));
        assertThat(console.get("broker-config"))
                .contains("'7000','own':false,'source':'DYNAMIC_DEFAULT_BROKER_CONFIG'");
        console.post("configure-broker", change.formatted("8000", false));
        assertThat(console.get("broker-config")).contains("'8000','own':true");
        assertThat(console.send("broker-config?broker=77", "")).contains("Broker 77 is not running");
    }

    @Test
    void describesResetsAndDeletesShareGroup() throws Exception {
        console.createTopic("jobs", 1);
        for (int i = 0; i < 3; i++) {
            console.post("produce", "{'topic':'jobs','value':'v'}");
        }
        console.post("configure-group", "{'group':'workers','key':'share.auto.offset.reset','value':'earliest'}");
        assertThat(console.get("group-config?group=workers")).contains("'earliest','own':true");
        String reset = "{'group':'workers','topic':'jobs','to':'shift','value':2,'apply':true}";
        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                broker.bootstrap(),
                "group.id",
                "workers",
                "share.acknowledgement.mode",
                "explicit");
        try (var member = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            member.subscribe(List.of("jobs"));
            await().atMost(ConsoleClient.PATIENCE)
                    .until(() -> !member.poll(Duration.ofMillis(50)).isEmpty());
            console.awaitText("group?group=workers", "'counts':{'locked':3,'delivered':0,'waiting':0,'givenUp':0}");
            assertThat(console.send("reset-offsets", reset)).contains("has active members");
            assertThat(console.send("delete-offsets", reset)).contains("has active members");
            assertThat(console.send("delete-group", "{'group':'workers'}")).contains("has active members");
        }
        console.awaitText("group?group=workers", "'state':'Empty'");

        assertThat(console.post("reset-offsets", reset)).contains("'before':0,'after':2");
        console.awaitText("group?group=workers", "'committed':2,'end':3,'lag':1");

        console.post("delete-offsets", reset);
        console.awaitText("group?group=workers", "'partitions':[]");

        console.post("delete-group", "{'group':'workers'}");
        assertThat(console.get("groups")).doesNotContain("workers");
        assertThat(console.send("delete-group", "{'group':'workers'}")).contains("There is no group workers");
    }

    /** Partition 0 has most records, and partition 2 only old ones. Each value is the record's timestamp. */
    @Test
    void pagesBackThroughAllPartitionsByTime() throws Exception {
        console.createTopic("history", 3);
        long firstMs = System.currentTimeMillis() - 1_000;
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", broker.bootstrap()), new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < 400; i++) {
                int partition = i < 30 ? 2 : i % 7 == 0 ? 1 : 0;
                var _ = producer.send(new ProducerRecord<>("history", partition, firstMs + i, null, "[" + i + "]"));
            }
        }
        assertThat(readBack("history&limit=25"))
                .isEqualTo(IntStream.range(0, 400).boxed().toList().reversed());
        String filter = URLEncoder.encode("value[0] % 100 == 7", StandardCharsets.UTF_8);
        assertThat(readBack("history&limit=1&filter=" + filter)).containsExactly(307, 207, 107, 7);
        assertThat(readBack("history&partition=2&from=offset&value=2")).containsExactly(2, 1, 0);
        assertThat(readBack("history&from=time&value=" + (firstMs + 28) + "&until=" + (firstMs + 32)))
                .containsExactly(31, 30, 29, 28);
    }

    @Test
    void timesIgnoreTransactionMarkers() throws Exception {
        console.createTopic("replayed", 1);
        long firstMs = System.currentTimeMillis() - 60_000;
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", broker.bootstrap(), "transactional.id", "replay"),
                new StringSerializer(),
                new StringSerializer())) {
            producer.initTransactions();
            for (int i = 0; i < 5; i++) {
                producer.beginTransaction();
                var _ = producer.send(new ProducerRecord<>("replayed", 0, firstMs + i, null, "[" + i + "]"));
                producer.commitTransaction();
            }
        }
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> readBack("replayed").size() == 5);
        assertThat(readBack("replayed&from=time&value=" + (firstMs + 2) + "&until=" + (firstMs + 4)))
                .containsExactly(3, 2);
        assertThat(readBack("replayed&from=time&value=" + (firstMs + 5))).isEmpty();
    }

    @Test
    void selectsByTimestampsThatAreOutOfOrder() throws Exception {
        console.createTopic("unsorted", 1);
        long firstMs = System.currentTimeMillis() - 60_000;
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", broker.bootstrap()), new StringSerializer(), new StringSerializer())) {
            for (int i : List.of(9, 1, 5, 8, 4)) {
                var _ = producer.send(new ProducerRecord<>("unsorted", 0, firstMs + i, null, "[" + i + "]"));
            }
        }
        String range = "unsorted&from=time&value=" + (firstMs + 4) + "&until=" + (firstMs + 8);
        assertThat(readBack(range)).containsExactlyInAnyOrder(4, 5);
        assertThat(console.get("records?topic=" + range)).contains("[4]", "[5]").doesNotContain("[1]", "[8]", "[9]");
    }

    @Test
    void showsAndCopiesOnlyCommittedRecordsAndNamesAnOpenTransaction() throws Exception {
        console.createTopic("payments", 1);
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", broker.bootstrap(), "transactional.id", "payments"),
                new StringSerializer(),
                new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("payments", "[1]")).get();
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("payments", "[2]")).get();
            assertThat(console.get("records?topic=payments&from=oldest"))
                    .contains("'records':[]", "'heldBack':1", "'left':0");
            producer.commitTransaction();
        }
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> readBack("payments").equals(List.of(2)));
        assertThat(console.get("records?topic=payments")).contains("'heldBack':0");
        assertThat(console.post("send-again", "{'topic':'payments','target':'payments','records':'0:0'}"))
                .contains("'sent':0", "no committed record");
    }

    /** Follows the cursor as the page does, which holds a record back while a newer one may be unread. */
    private static List<Integer> readBack(String query) throws Exception {
        List<Integer> values = new ArrayList<>();
        TreeMap<Long, Integer> held = new TreeMap<>();
        String cursor = "";
        JsonNode page;
        do {
            page = console.json("records?backwards=true&topic=" + query + cursor);
            for (JsonNode record : page.path("records")) {
                int value = Integer.parseInt(record.at("/value/text").asText().replaceAll("\\D", ""));
                assertThat(held.put(record.path("timestamp").asLong(), value)).isNull();
            }
            var settled = held.tailMap(page.path("unreadMs").asLong(), true);
            values.addAll(settled.descendingMap().values());
            settled.clear();
            assertThat(!page.path("complete").asBoolean() || held.isEmpty()).isTrue();
            cursor = "&at=" + page.path("at").asText() + "&window=" + page.path("window");
        } while (page.path("left").asLong() > 0);
        return values;
    }

    @Test
    void deletesTopicOnlyWithItsName() throws Exception {
        console.post("create-topic", "{'name':'old'}");
        assertThat(console.send("delete-topic", "{'topic':'old','confirm':'odl'}"))
                .startsWith("400");
        assertThat(console.get("topics")).contains("'old'");
        console.post("delete-topic", "{'topic':'old','confirm':'old'}");
        assertThat(console.get("topics")).doesNotContain("'old'");
    }

    @Test
    void rejectsChangesFromOtherSites() throws Exception {
        String rejected = console.send("create-topic", "{'name':'foreign'}", "http://other.example");
        assertThat(rejected).startsWith("403");
        assertThat(console.get("topics")).doesNotContain("foreign");
    }

    @Test
    void continuesFilteredSearchAtItsCursorAndStopsAtItsFirstEnd() throws Exception {
        console.createTopic("numbers", 1);
        for (int i = 0; i < 5; i++) {
            console.post("produce", "{'topic':'numbers','value':'[" + i + "]'}");
        }
        String search = "records?topic=numbers&from=oldest&filter="
                + URLEncoder.encode("value[0] % 2 == 1", StandardCharsets.UTF_8);
        assertThat(console.get(search + "&limit=1"))
                .contains("'[1]'", "'at':'0:2:5'", "'left':3")
                .doesNotContain("[0]");
        console.post("produce", "{'topic':'numbers','value':'[5]'}");
        assertThat(console.get(search + "&at=0:2:5"))
                .contains("'[3]'", "'left':0")
                .doesNotContain("[1]", "[5]");
        assertThat(console.get(search + "&until=1")).contains("'records':[]");
        assertThat(console.send(search + "+x", "")).startsWith("400").contains("Invalid filter");
    }

    @Test
    void reportsHowManyRecordsWereSentAgainBeforeFailure() throws Exception {
        console.createTopic("again", 1);
        console.post("produce", "{'topic':'again','value':'v'}");
        assertThat(console.post("send-again", "{'topic':'again','target':'again','records':'0:0,0:9,0:0'}"))
                .contains("'sent':1", "no committed record at offset 9");
        assertThat(console.get("topic?topic=again")).contains("'end':2");
    }

    @Test
    void refusesToSendAKeyOfTwoPartitionsToACompactedTopic() throws Exception {
        console.createTopic("split", 1);
        console.createTopic("table", 1);
        console.post("produce", "{'topic':'split','key':'k','value':'v'}");
        String again = "{'topic':'split','target':'table','records':'0:0','splitKey':'0:0 and 1:0'}";
        assertThat(console.post("send-again", again)).contains("'sent':1");
        console.post("configure-topic", "{'topic':'table','key':'cleanup.policy','value':'compact'}");
        assertThat(console.post("send-again", again)).contains("'sent':0", "0:0 and 1:0", "table is compacted");
    }

    @Test
    void putsAKeyWhereTheProducersOfTheTopicPutIt() throws Exception {
        for (String topic : List.of("by-crc32", "by-hand", "by-nobody")) {
            console.createTopic(topic, 3);
        }
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", broker.bootstrap()), new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < 16; i++) {
                String key = "k" + i;
                producer.send(new ProducerRecord<>(
                                "by-crc32", KeyPartitioner.CRC32.partition(Utils.utf8(key), 3), key, "v"))
                        .get();
                producer.send(new ProducerRecord<>("by-hand", 2, key, "v")).get();
            }
        }
        String again = "{'topic':'by-hand','target':'%s','records':'2:%d'}";
        for (int i = 0; i < 6; i++) {
            byte[] key = Utils.utf8("k" + i);
            String crc32 = "'partition':" + KeyPartitioner.CRC32.partition(key, 3);
            String entered = "{'topic':'%s','key':'k" + i + "'}";
            assertThat(console.post("produce", entered.formatted("by-crc32"))).contains(crc32);
            assertThat(console.post("produce", entered.formatted("by-nobody")))
                    .contains("'partition':" + KeyPartitioner.MURMUR2.partition(key, 3));
            // One copy in another partition would leave no partitioner that fits.
            assertThat(console.post("send-again", again.formatted("by-crc32", i)))
                    .contains("'sent':1");
            assertThat(console.post("send-again", again.formatted("by-hand", i)))
                    .contains("'sent':1");
        }
        assertThat(console.get("topic?topic=by-hand")).contains("'end':22");
        assertThat(console.post("send-again", "{'topic':'by-crc32','target':'by-hand','records':'0:0'}"))
                .contains("'sent':0", "--keep-partitions");
        assertThat(console.send("produce", "{'topic':'by-hand','key':'k1'}")).contains("could miss its key");
        console.post("produce", "{'topic':'by-hand','key':'k1','partition':2}");
        console.post("produce", "{'topic':'by-hand','key':'new','value':'v'}");

        console.createTopic("unwritten", 7);
        assertThat(console.post("send-again", again.formatted("unwritten", 0))).contains("'sent':0", "--partitioner");
        int first = KeyPartitioner.CRC32.partition(Utils.utf8("k0"), 3);
        assertThat(console.post("send-again", "{'topic':'by-crc32','target':'unwritten','records':'" + first + ":0'}"))
                .contains("'sent':1");
        int copied = KeyPartitioner.CRC32.partition(Utils.utf8("k0"), 7);
        assertThat(console.post(
                        "send-again", "{'topic':'unwritten','target':'unwritten','records':'" + copied + ":0'}"))
                .as("the copy is in the partition of crc32")
                .contains("'sent':1");
    }

    @Test
    void sendsADeadLetterOfSpringAgainWithoutItsAttempts() throws Exception {
        console.createTopic("spring", 1);
        console.createTopic("spring-dlt", 1);
        console.post(
                "produce",
                "{'topic':'spring-dlt','headers':{'kafka_original-topic':'spring','retry_topic-attempts':'4'}}");
        console.post("send-again", "{'topic':'spring-dlt','target':'spring','records':'0:0'}");
        assertThat(console.get("records?topic=spring&from=oldest"))
                .contains("kafka_original-topic")
                .doesNotContain("retry_topic-attempts");
    }

    @Test
    void doesNotCopyAHeaderWhoseNameIsNotUtf8() throws Exception {
        console.createTopic("latin", 1);
        console.post("produce", "{'topic':'latin','headers':{'größe':'1'}}");
        console.post("produce", "{'topic':'latin','headers':{'gr\ufffd':'1'}}");
        assertThat(console.post("send-again", "{'topic':'latin','target':'latin','records':'0:0,0:1'}"))
                .contains("'sent':1", "not UTF-8");
    }

    @Test
    void explainsInvalidRequests() throws Exception {
        assertThat(console.send("produce", "{'topic':'missing'}")).contains("There is no topic missing");
        assertThat(console.send("produce", "{")).startsWith("400");
        assertThat(console.send("unknown", "{}")).startsWith("404");
    }
}
