package io.millrace.compat.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tests of {@link ConsoleIT} for records, schemas and their delivery. They share its broker and browser. */
abstract class RecordPageChecks {
    private static final String ORDER = """
        {"type":"record","name":"Order","fields":[{"name":"id","type":"long"},{"name":"total","type":"double"},
         {"name":"placed","type":{"type":"long","logicalType":"timestamp-millis"}}%s]}""";

    private final StartedBroker broker;
    private final Browser browser;
    private final String address;
    private final JavaClients clients;

    RecordPageChecks(StartedBroker broker, Browser browser, String address) {
        this.broker = broker;
        this.browser = browser;
        this.address = address;
        this.clients = new JavaClients(broker.bootstrap());
    }

    @Test
    void findsAvroRecordByTheValueOfAField() throws Exception {
        String topic = clients.createTopic("avro", 1);
        int id = register(topic + "-value", ORDER.formatted(""));
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", broker.bootstrap()), new StringSerializer(), new ByteArraySerializer())) {
            producer.send(new ProducerRecord<>(topic, order(id, 9_007_199_254_740_993L, 249.95)))
                    .get();
            producer.send(new ProducerRecord<>(topic, order(id, 18, 7.5))).get();
        }
        browser.open(address + "#/messages/" + topic);
        browser.enter("Filter (CEL)", "value.total == 249.95");
        browser.press("Read");
        browser.awaitText("1 found, 2 read");
        browser.click("button.record");
        browser.awaitText("\"id\": 9007199254740993,\n\"total\": 249.95,\n\"placed\": \"2024-05-01T10:00:00.123Z\"");

        browser.evaluate("navigator.clipboard.writeText = async text => { window.copied = text; }");
        browser.press("Copy");
        assertThat(browser.evaluate("window.copied").asText()).contains("  \"id\": 9007199254740993,\n");
        browser.click(".json summary");
        assertThat(browser.evaluate("document.querySelector('dialog').innerText")
                        .asText())
                .doesNotContain("249.95");

        browser.press("Schema " + id);
        browser.awaitText("timestamp-millis");
        browser.press("Schemas");
        browser.press(topic + "-value");
        browser.press("New version");
        browser.enter("Schema", ORDER.formatted(",{\"name\":\"gift\",\"type\":\"boolean\"}"));
        browser.press("Check");
        browser.awaitText("The subject would refuse this schema");
        browser.enter("Schema", ORDER.formatted(",{\"name\":\"gift\",\"type\":\"boolean\",\"default\":false}"));
        browser.press("Check");
        browser.press("Register");
        browser.awaitText("the latest of 2");
        assertThat(browser.evaluate("[...document.querySelectorAll('.diff ins')].map(line => line.innerText).join()")
                        .asText())
                .contains("gift");

        browser.press(topic);
        browser.awaitText(topic + "-value");
        browser.press("Read messages");
        browser.press("Produce record");
        browser.enter("Value", "{\"id\": 19, \"total\": 0.25, \"placed\": \"2024-05-02T00:00:00Z\"}");
        browser.press("Produce");
        browser.awaitText("Written to partition 0 at offset 2");
        browser.press("Close");
        browser.awaitText("\"gift\":false");
        browser.press("Options");
        browser.enter("Value as", "hex");
        browser.awaitText("26 00 00 00 00 00 00 d0 3f");
    }

    /** Avro's encoding of an order after the id of its schema. */
    private static byte[] order(int schema, long id, double total) {
        ByteBuffer bytes = ByteBuffer.allocate(64).put((byte) 0).putInt(schema);
        ByteUtils.writeVarlong(id, bytes);
        bytes.order(ByteOrder.LITTLE_ENDIAN).putDouble(total);
        ByteUtils.writeVarlong(Instant.parse("2024-05-01T10:00:00.123Z").toEpochMilli(), bytes);
        return Arrays.copyOf(bytes.array(), bytes.position());
    }

    private int register(String subject, String schema) throws IOException, InterruptedException {
        return post(
                        "registry/subjects/" + subject + "/versions",
                        "application/vnd.schemaregistry.v1+json",
                        Map.of("schema", schema))
                .path("id")
                .asInt();
    }

    private JsonNode post(String path, String contentType, Map<String, ?> body)
            throws IOException, InterruptedException {
        ObjectMapper json = new ObjectMapper();
        HttpRequest request = HttpRequest.newBuilder(URI.create(address + path))
                .header("Content-Type", contentType)
                .POST(HttpRequest.BodyPublishers.ofString(json.writeValueAsString(body)))
                .build();
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
            return json.readTree(response.body());
        }
    }

    /** Record n is n seconds and 7 ms after noon in UTC. */
    @Test
    void pagesBackAndShowsTimesInTheChosenZone() throws Exception {
        String topic = clients.createTopic("paged", 2);
        LocalDate day = LocalDate.now(ZoneOffset.UTC).minusDays(1);
        long noonMs = day.atTime(12, 0).toInstant(ZoneOffset.UTC).toEpochMilli();
        try (var producer = clients.producer()) {
            for (int n = 0; n < 7; n++) {
                producer.send(new ProducerRecord<>(topic, n % 2, noonMs + n * 1_000L + 7, "key", "n" + n))
                        .get();
            }
        }
        browser.open(address + "#/messages/" + topic + "?limit=3");
        browser.enter("Time zone", "Asia/Tokyo");
        browser.awaitText(day + " 21:00:06.007");
        browser.awaitText("3 found");
        assertThat(values()).isEqualTo("n6,n5,n4");
        browser.press("Older records");
        browser.awaitText("6 found");
        assertThat(values()).isEqualTo("n6,n5,n4,n3,n2,n1");

        browser.open(
                address + "#/messages/" + topic + "?from=time&zone=UTC&backwards=true&to=" + day + "T12:00:01.008");
        browser.awaitText("2 found");
        assertThat(values()).isEqualTo("n1,n0");
        browser.press("Topics");
        browser.awaitText(topic + "\t7\t");
    }

    @Test
    void showsFieldsBeyondThePreviewAsColumnsAndCopiesTheSearchAsCommands() throws Exception {
        String topic = clients.createTopic("changes", 1);
        try (var producer = clients.producer()) {
            for (String name : List.of("it's $HOME", "other")) {
                var change = new ProducerRecord<>(
                        topic,
                        (String) null,
                        "{\"schema\":\"" + "s".repeat(3_000) + "\",\"payload\":{\"row.id\":9007199254740993,\"name\":\""
                                + name + "\"}}");
                change.headers().add("trace", new byte[] {'t'});
                producer.send(change).get();
            }
        }
        browser.open(address + "#/messages/" + topic + "?columns=value.payload.name,headers.trace&text=payload");
        browser.enter("Filter (CEL)", "value.payload.name.startsWith(\"it's $H\") && offset >= 0 && key != '1'");
        browser.press("Read");
        browser.awaitText("1 found, 2 read");
        browser.press("Options");
        browser.enter("Add column", "value.payload.\"row.id\"");
        browser.awaitText("9007199254740993");
        assertThat(browser.evaluate("location.hash").asText()).contains("row.id");

        browser.press("Copy as command");
        browser.awaitText("also matches the number 1");
        for (int index = 0; index < 2; index++) {
            String command = browser.evaluate("document.querySelectorAll('dialog pre')[" + index + "].textContent")
                    .asText();
            assertThat(ForkedCommand.of(
                                    "bash", "-c", "./" + command + " --timeout 60 --bootstrap " + broker.bootstrap())
                            .directory(Checkout.root())
                            .run()
                            .assertSucceeded()
                            .out())
                    .contains("it's $HOME", "9007199254740993")
                    .doesNotContain("other");
        }
        browser.press("Close");

        browser.enter("Columns", "value.items[0]");
        browser.press("Read");
        browser.awaitText("Invalid column value.items[0]");
    }

    private String values() {
        return browser.evaluate(
                        "[...document.querySelectorAll('button.record')].map(cell => cell.innerText.trim()).join()")
                .asText();
    }

    @Test
    void showsWaitingRecordsAndRedrivesDeadLetters() throws Exception {
        String topic = clients.createTopic("jobs", 1);
        ForkedCommand.of(
                        Checkout.root().resolve("millrace").toString(),
                        "queue",
                        "create",
                        "retried",
                        "--topic",
                        topic,
                        "--backoff",
                        "1h",
                        "--order",
                        "key",
                        "--timeout",
                        "60",
                        "--bootstrap",
                        broker.bootstrap())
                .timeout(JavaClients.LIMIT)
                .run()
                .assertSucceeded();
        try (var producer = clients.producer()) {
            for (String key : List.of("rejected", "<b>slow", "<b>slow", "<b>slow")) {
                producer.send(new ProducerRecord<>(topic, key, "job")).get();
            }
        }
        assertThat(settleNextJob(topic, "reject")).isZero();
        assertThat(settleNextJob(topic, "release")).isOne();

        browser.open(address + "#/group/retried");
        browser.awaitText("Waiting for a time or a key");
        browser.awaitText("<b>slow (2)");
        try (var admin = clients.admin()) {
            await("the dead letter")
                    .atMost(JavaClients.LIMIT)
                    .untilAsserted(() -> assertThat(
                                    admin.listShareGroupOffsets(Map.of("retried", new ListShareGroupOffsetsSpec()))
                                            .partitionsToOffsetInfo("retried")
                                            .get()
                                            .values())
                            .map(SharePartitionOffsetInfo::startOffset)
                            .containsExactly(1L));
        }
        browser.press("Topic dlq.retried");
        browser.press("Read messages");
        browser.press("Send 1 again");
        assertThat(browser.evaluate("document.querySelector('[name=target]').value")
                        .asText())
                .isEqualTo(topic);
        browser.press("the page of retried");
        browser.press("Redrive dead letters");
        browser.press("Preview");
        browser.awaitText("To give back");
        browser.awaitText("1\t0\t0\t0");
        browser.press("Apply");
        browser.awaitText("The redrive has ended");
        browser.awaitText("1\t0\t0\t0");
        browser.press("Close");
        assertThat(settleNextJob(topic, "accept")).isZero();
        browser.press("Changes");
        browser.awaitText("dead letters redriven: 1");
    }

    /** Returns the offset of the job. */
    private long settleNextJob(String topic, String action) throws IOException, InterruptedException {
        JsonNode job = await().atMost(JavaClients.LIMIT)
                .ignoreExceptionsInstanceOf(AssertionError.class)
                .until(
                        () -> post("v1/queues/retried/receive?wait=5s&topic=" + topic, "application/json", Map.of())
                                .at("/records/0"),
                        JsonNode::isObject);
        post("v1/queues/retried/" + action, "application/json", Map.of("receipts", List.of(job.required("receipt"))));
        return job.required("offset").asLong();
    }

    @Test
    void resetsShareGroupThatHasNoMembers() throws Exception {
        String topic = clients.createTopic("queue", 1);
        TopicPartition partition = new TopicPartition(topic, 0);
        try (var admin = clients.admin();
                var producer = clients.producer()) {
            producer.send(new ProducerRecord<>(topic, "job")).get();
            await().atMost(JavaClients.LIMIT)
                    .ignoreExceptions()
                    .untilAsserted(() -> admin.alterShareGroupOffsets("queued", Map.of(partition, 1L))
                            .all()
                            .get());
        }
        browser.open(address + "#/group/queued");
        browser.awaitText("share.delivery.count.limit");
        browser.awaitText("In progress");
        browser.press("Reset offsets");
        browser.press("Preview");
        browser.press("Apply");
        browser.awaitText("The offsets are reset");
        browser.press("Close");
        browser.awaitText("Lag in records\n1\n");
    }

    @Test
    void downloadsRecordsThatTheProduceCommandSendsUnchanged(@TempDir Path folder) throws Exception {
        String topic = clients.createTopic("downloaded", 1);
        String copy = clients.createTopic("uploaded", 1);
        try (var producer = clients.producer()) {
            for (String value :
                    Arrays.asList("{ \"n\": 1.50 }", "\0binary", null, "longer than a preview, ü".repeat(200))) {
                var record = new ProducerRecord<>(topic, "key", value);
                record.headers().add("bytes", new byte[] {-1, 0}).add("null", null);
                producer.send(record).get();
            }
        }
        browser.open(address + "#/messages/" + topic);
        browser.awaitText("Send 4 again");
        browser.downloadTo(folder);
        browser.press("Download JSON");
        Path file = folder.resolve(topic + ".jsonl");
        await().atMost(JavaClients.LIMIT)
                .untilAsserted(() -> assertThat(file).content().hasLineCount(4));

        ForkedCommand.of(
                        Checkout.root().resolve("millrace").toString(),
                        "produce",
                        copy,
                        "--format",
                        "json",
                        "--file",
                        file.toString(),
                        "--timeout",
                        "60",
                        "--bootstrap",
                        broker.bootstrap())
                .timeout(JavaClients.LIMIT)
                .run()
                .assertSucceeded();

        assertThat(contents(copy)).hasSize(4).isEqualTo(contents(topic));
    }

    @Test
    void savesCsvInWhichSpreadsheetsChangeNoText(@TempDir Path folder) throws Exception {
        String topic = clients.createTopic("sheet", 1);
        String longText = "ü".repeat(3_000);
        String value = """
            {"long":"%s","formula":" =1+1","inner":"a;@b","zip":"007","debt":"-5.25","gene":"SEPT2","exponent":"1e5","word":"a \\"b\\", c",
             "tag":"#a\\nb","sum":-1.50,"id":9007199254740993,"gift":true,"none":null,"in":{"a.b":[1,{"c":2}]}}""".formatted(longText);
        try (var producer = clients.producer()) {
            producer.send(new ProducerRecord<>(topic, "+49", value)).get();
        }
        browser.open(address + "#/messages/" + topic);
        browser.downloadTo(folder);
        browser.press("Download CSV");

        String cells = """
            ,0,0,"'+49","%s","' =1+1","a;'@b","'007","-5.25","'SEPT2","'1e5","a ""b"", c","'#a\nb",-1.50,"'9007199254740993",true,,"[1,{""c"":2}]","{\
            """.formatted(longText);
        await().atMost(JavaClients.LIMIT)
                .untilAsserted(() -> assertThat(folder.resolve(topic + ".csv"))
                        .content(StandardCharsets.UTF_8)
                        .contains("\"value.none\",\"value.in.\"\"a.b\"\"\",\"value\",\"headers\"\r\n", cells));
    }

    private List<List<?>> contents(String topic) {
        return clients.readAll(topic, 1).stream()
                .<List<?>>map(each -> Arrays.asList(each.timestamp(), each.key(), each.value(), each.headers()))
                .toList();
    }
}
