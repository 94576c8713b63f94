package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.rest.RestRoute;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends over HTTP, and reads with Kafka's consumer. JSON has single quotes in both directions. */
@Tag("system")
@Timeout(300)
class HttpSendTest {
    private static final int BODY_BYTES_MAX = 200_000;
    private static final String TYPE = "Content-Type";
    private static final String NDJSON = "application/x-ndjson";
    private static final String AVRO =
            "'{\\'type\\':\\'record\\',\\'name\\':\\'R\\',\\'fields\\':[{\\'name\\':\\'s\\',\\'type\\':[\\'null\\',\\'string\\']}]}'";
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private static BrokerServer broker;
    private static Admin admin;
    private static HttpClient http;

    private String url = "";
    private String user = "admin";

    @BeforeAll
    static void start(@TempDir Path data) throws IOException {
        broker = BrokerServer.start(BrokerConfig.of(
                Map.of(
                        "data.dir",
                        data.toString(),
                        "listen",
                        TestLogins.WITH_LOGIN,
                        "admin.password",
                        TestLogins.PASSWORD,
                        "console.listen",
                        "0",
                        "http.listen",
                        "0",
                        "http.allowed.origins",
                        "https://app.example",
                        "http.request.max.bytes",
                        "" + BODY_BYTES_MAX),
                Map.of(),
                Map.of()));
        admin = Admin.create(TestLogins.login(broker, "admin"));
        http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    }

    @BeforeEach
    void useOwnPort() {
        url = broker.httpUrl().orElseThrow();
    }

    @AfterAll
    static void close() {
        http.shutdownNow();
        admin.close(PATIENCE);
        broker.close();
    }

    private CompletableFuture<HttpResponse<String>> request(
            String method, String path, HttpRequest.BodyPublisher body, String... headers) {
        var request = HttpRequest.newBuilder(URI.create(url + path))
                .timeout(PATIENCE)
                .method(method, body)
                .header(
                        "Authorization",
                        "Basic " + Base64.getEncoder().encodeToString(Utils.utf8(user + ':' + TestLogins.PASSWORD)));
        return http.sendAsync(
                (headers.length == 0 ? request : request.headers(headers)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static HttpRequest.BodyPublisher json(String body) {
        return HttpRequest.BodyPublishers.ofString(body.replace('\'', '"'));
    }

    private static String text(CompletableFuture<HttpResponse<String>> response) {
        return response.join().statusCode() + " "
                + response.join().body().strip().replace('"', '\'');
    }

    private String post(String path, String body, String... headers) {
        return text(request("POST", path, json(body), headers));
    }

    private String send(String topic, String query, String body, String... headers) {
        return post("/v1/topics/" + topic + "/records?" + query, body, headers);
    }

    private String sendChunked(String topic, byte[] body, String... headers) {
        return text(request(
                "POST",
                "/v1/topics/" + topic + "/records",
                HttpRequest.BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(body)),
                headers));
    }

    private static void create(String topic, int partitions, Map<String, String> config) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1).configs(config)))
                .all()
                .get();
    }

    /** The records of partition 0 as KEY VALUE HEADER=VALUE..., with a character for each byte. */
    private static List<String> stored(String topic) {
        var partition = new TopicPartition(topic, 0);
        var settings = new HashMap<>(TestLogins.login(broker, "admin"));
        settings.put("fetch.max.wait.ms", 10);
        List<String> records = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(partition));
            long end = consumer.position(partition);
            consumer.seek(partition, 0);
            while (records.size() < end) {
                for (var each : consumer.poll(PATIENCE)) {
                    var line = new StringJoiner(" ").add(latin(each.key())).add(latin(each.value()));
                    each.headers().forEach(header -> line.add(header.key() + '=' + latin(header.value())));
                    records.add(line.toString().replace('"', '\''));
                }
            }
        }
        return records;
    }

    private static String latin(byte @Nullable [] bytes) {
        return bytes == null ? "-" : new String(bytes, StandardCharsets.ISO_8859_1);
    }

    private static byte[] gzip(byte[] plain) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(bytes)) {
            out.write(plain);
        }
        return bytes.toByteArray();
    }

    @Test
    void storesBodiesByteForByteOnTheAddressOfTheConsole() throws Exception {
        url = "http://127.0.0.1:" + broker.consoleAddress().join().orElseThrow().getPort();
        byte[] binary = {0, -1, '\n', 'a'};
        assertThat(send(
                        "raw",
                        "key=%ff&header=a=b=c&copyHeader=X-Event",
                        "{ 'a': 1 }",
                        "X-Event",
                        "push",
                        "X-Event",
                        "tag"))
                .isEqualTo("200 {'partition':0,'offset':0}");
        assertThat(sendChunked("raw", gzip(binary), "Content-Encoding", "gzip")).endsWith("'offset':1}");
        assertThat(send("raw", "", "")).startsWith("200");
        assertThat(stored("raw"))
                .containsExactly("ÿ { 'a': 1 } a=b=c X-Event=push X-Event=tag", "- " + latin(binary), "- ");
        assertThat(post("/topics/raw", "{}", TYPE, "application/json")).startsWith("404");
    }

    @Test
    void choosesThePartitionOfTheJavaClient() throws Exception {
        create("keyed", 7, Map.of());
        for (String key : List.of("", "a", "o-1", "grüße", "12345678901")) {
            String partition = "'partition':" + BuiltInPartitioner.partitionForKey(Utils.utf8(key), 7);
            assertThat(send("keyed", "key=" + key, "x")).contains(partition);
            assertThat(send("keyed", "keyField=id", "{'id':'" + key + "'}", TYPE, NDJSON))
                    .contains(partition);
        }
    }

    @Test
    void keepsTheOrderOfLinesThatNeedManyBatches() throws Exception {
        create("lines", 1, Map.of("max.message.bytes", "5000"));
        List<String> lines =
                IntStream.range(0, 3000).mapToObj(i -> "{'n':" + i + '}').toList();
        assertThat(send("lines", "", String.join("\r\n\n", lines), TYPE, NDJSON))
                .isEqualTo(
                        "200 {'count':3000,'partitions':[{'partition':0,'count':3000,'firstOffset':0,'lastOffset':2999}]}");
        assertThat(send("lines", "format=lines", "a\n" + "b".repeat(5000)))
                .startsWith("413")
                .contains("Record 2", "max.message.bytes");
        assertThat(stored("lines")).isEqualTo(lines.stream().map("- "::concat).toList());
    }

    @Test
    void storesNoRecordOfARequestWithAnInvalidLine() {
        String valid =
                "{'key':7,'value':{'n': 1.10, 's':'a \\' b'},'headers':{'h':'1','n':null}}\n{'key':'k','value':null}\n";
        for (String invalid : List.of(
                "{",
                "{'key':'k'}",
                "{'valeu':1}",
                "{'value':1} 2",
                "[]",
                "{'value':1,'partition':-1}",
                "{'value':'\\ud800'}")) {
            assertThat(send("records", "format=records", valid + invalid))
                    .startsWith("4")
                    .contains("Line 3");
        }
        assertThat(send("records", "format=records", valid)).startsWith("200");
        assertThat(stored("records")).containsExactly("7 {'n':1.10,'s':'a \\' b'} h=1 n=-", "k -");
    }

    @Test
    void readsLinesAsEditorsSaveThem() {
        for (var charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
            assertThat(sendChunked("saved", "\uFEFF[1]\r\n \t\r\n[2]\r\n".getBytes(charset), TYPE, NDJSON))
                    .startsWith("200");
        }
        for (String misframed : List.of("{}{}", "{}\r{}\r", "[\n{}\n]\n")) {
            assertThat(send("saved", "", misframed, TYPE, NDJSON))
                    .startsWith("422")
                    .contains("Line 1");
        }
        assertThat(send("saved", "format=records", "\uFEFF{'value':3}\n ")).startsWith("200");
        assertThat(send("saved", "format=lines", " ")).startsWith("200");
        assertThat(send("saved", "", "\uFEFF")).startsWith("200");
        assertThat(stored("saved")).containsExactly("- [1]", "- [2]", "- [1]", "- [2]", "- 3", "-  ", "- ï»¿");
    }

    @Test
    void refusesTimestampsInSeconds() {
        String path = "/v3/clusters/c/topics/times/records";
        assertThat(send("times", "timestamp=1767225600", "x")).startsWith("422").contains("no clear unit");
        assertThat(post(path, "{'timestamp':1767225600}")).startsWith("422");
        for (String time : List.of("1767225600000", "'1767225600000'", "'2026-01-01 01:00:00+0100'")) {
            assertThat(post(path, "{'timestamp':" + time + '}')).contains("'timestamp':'2026-01-01T00:00:00Z'");
        }
    }

    @Test
    void namesTheCauseOfARefusal() throws Exception {
        byte[] large = new byte[BODY_BYTES_MAX + 1];
        assertThat(send("t", "", latin(large))).startsWith("413").contains("http.request.max.bytes");
        assertThat(sendChunked("t", large)).startsWith("413");
        assertThat(sendChunked("t", gzip(large), "Content-Encoding", "gzip"))
                .startsWith("413")
                .contains("decompressed");
        assertThat(sendChunked("t", Arrays.copyOf(gzip(large), 50), "Content-Encoding", "gzip"))
                .startsWith("400");
        assertThat(send("t", "", "x", "Content-Encoding", "br")).startsWith("415");
        assertThat(send("t", "kye=1", "x")).startsWith("400 {'error':'Unknown query parameter 'kye'");
        assertThat(send("t", "schema=none", "x")).startsWith("404").contains("none");
        assertThat(send("t", "partition=1", "x")).startsWith("404").contains("no partition 1");
        assertThat(send("a%20b", "", "x")).startsWith("400");
        assertThat(send("t", "header=caf%E9=1", "x")).startsWith("400").contains("UTF-8");
        assertThat(send("__consumer_offsets", "", "x")).startsWith("400");
        assertThat(post("/v1/none", "")).startsWith("404 {'error'");
        assertThat(stored("t")).isEmpty();
    }

    @Test
    void servesOnlyPagesOfAllowedOrigins() {
        assertThat(send("pages", "", "no", "Origin", "https://other.example"))
                .startsWith("403")
                .contains("http.allowed.origins");
        assertThat(send("pages", "", "no", "Origin", "null")).startsWith("403").contains("web server");
        assertThat(send("pages", "", "no", "Sec-Fetch-Site", "cross-site")).startsWith("403");
        for (String method : List.of("OPTIONS", "POST")) {
            for (String origin : List.of("https://app.example", "null")) {
                var response = request(
                                method,
                                "/v1/topics/pages/records",
                                json("yes"),
                                "Origin",
                                origin,
                                "Sec-Fetch-Site",
                                "cross-site")
                        .join();
                assertThat(response.headers().allValues("Access-Control-Allow-Origin"))
                        .isEqualTo(origin.equals("null") ? List.of() : List.of(origin));
            }
        }
        assertThat(stored("pages")).containsExactly("- yes");
    }

    @Test
    void appliesLoginsAclsAndQuotas() throws Exception {
        user = "shop";
        assertThat(send("shop", "", "x")).startsWith("401");
        TestLogins.createUser(admin, user, ScramMechanism.SCRAM_SHA_256);
        assertThat(send("shop", "", "x")).startsWith("403").contains("WRITE");
        admin.createAcls(List.of(new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "shop", PatternType.LITERAL),
                        new AccessControlEntry("User:shop", "*", AclOperation.WRITE, AclPermissionType.ALLOW))))
                .all()
                .get();
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(send("shop", "", "x")).startsWith("404"));
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of("user", user)),
                        List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 100.0)))))
                .all()
                .get();
        create("shop", 1, Map.of());
        assertThat(send("shop", "", "x".repeat(100_000))).startsWith("200");
        assertThat(send("shop", "", "x")).startsWith("429").contains("producer_byte_rate");
        user = "admin";
        assertThat(send("shop", "", "x")).endsWith("'offset':1}");
    }

    @Test
    void failsOnlyTheInvalidOnesOfConcurrentRequests() throws Exception {
        create("compacted", 1, Map.of("cleanup.policy", "compact"));
        assertThat(send("compacted", "", "x")).startsWith("422").contains("key");
        var responses = IntStream.range(0, 90)
                .mapToObj(i ->
                        request("POST", "/v1/topics/compacted/records" + (i % 3 == 0 ? "" : "?key=" + i), json("x")))
                .toList();
        List<String> texts = responses.stream().map(HttpSendTest::text).toList();
        List<String> stored = stored("compacted");
        assertThat(stored).hasSize(60);
        for (int i = 0; i < texts.size(); i++) {
            assertThat(texts.get(i))
                    .startsWith(i % 3 == 0 ? "422" : "200 {'partition':0,'offset':" + stored.indexOf(i + " x") + '}');
        }
    }

    @Test
    void mapsCloudEventsToTheirKafkaBinding() {
        String event = "{'specversion':'1.0','id':'1','source':'/s','type':'t','partitionkey':'k'}";
        String structured = "application/cloudevents+json";
        assertThat(send("events", "", "{}", TYPE, structured)).startsWith("422");
        send("events", "", event, TYPE, structured);
        send("events", "", '[' + event + ']', TYPE, "application/cloudevents-batch+json");
        send(
                "events",
                "",
                "data",
                TYPE,
                "text/plain",
                "Ce-Id",
                "a%20b+5%",
                "ce-source",
                "/%FC",
                "ce-specversion",
                "1.0",
                "ce-type",
                "%C3%BC");
        String whole = "k " + event + " content-type=" + structured;
        assertThat(stored("events"))
                .containsExactly(
                        whole,
                        whole,
                        latin(
                                Utils.utf8(
                                        "- data content-type=text/plain ce_id=a b+5% ce_source=/ü ce_specversion=1.0 ce_type=ü")));
    }

    @Test
    void servesTheRestProxyWithoutRoundingNumbers() {
        String numbers = "[9007199254740993,0.12345678901234567890,1e400]";
        assertThat(post(
                        "/topics/proxy",
                        "{'records':[{'key':'k','value':" + numbers + "}]}",
                        TYPE,
                        "application/vnd.kafka.json.v2+json"))
                .isEqualTo(
                        "200 {'offsets':[{'partition':0,'offset':0,'error_code':null,'error':null}],'key_schema_id':null,'value_schema_id':null}");
        String binary = "application/vnd.kafka.binary.v2+json";
        assertThat(post("/topics/proxy/partitions/0", "{'records':[{'value':'YQ=='}]}", TYPE, binary))
                .startsWith("200");
        assertThat(post("/topics/proxy", "{'records':[{'value':'YQ=='},{'value':'!'}]}", TYPE, binary))
                .startsWith("422 {'error_code':422");
        assertThat(post("/topics/proxy/partitions/1", "{'records':[{'value':'YQ=='}]}", TYPE, binary))
                .startsWith("404 {'error_code':40402");
        assertThat(
                        post(
                                "/v3/clusters/any/topics/proxy/records",
                                "{'value':{'type':'JSON','data':" + numbers + "}}"
                                        + "{'key':{'type':'STRING','data':'k'},'headers':[{'name':'h','value':'YQ=='}],'timestamp':'2026-01-01T00:00:00Z'}"))
                .startsWith("200 {'error_code':200")
                .endsWith("'offset':3,'timestamp':'2026-01-01T00:00:00Z','key':{'type':'STRING','size':1}}");
        assertThat(stored("proxy")).containsExactly("'k' " + numbers, "- a", "- " + numbers, "k - h=a");
    }

    @Test
    void encodesWithSchemasAndPassesValidation() throws Exception {
        create("avro", 1, Map.of("confluent.value.schema.validation", "true"));
        for (String schema : List.of("'value_schema':" + AVRO, "'value_schema_id':'1'")) {
            assertThat(post(
                            "/topics/avro",
                            '{' + schema + ",'records':[{'value':{'s':{'string':'a'}}}]}",
                            TYPE,
                            "application/vnd.kafka.avro.v2+json"))
                    .endsWith("'value_schema_id':1}");
        }
        assertThat(post("/v3/clusters/c/topics/avro/records", "{'value':{'data':{'s':{'string':'a'}}}}"))
                .contains("'schema_version':1,'type':'AVRO'");
        assertThat(send("avro", "schema=avro-value", "{'s':'a'}")).startsWith("200");
        assertThat(send("avro", "schema=avro-value", "{'s':[]}"))
                .startsWith("422")
                .contains("does not fit");
        assertThat(send("avro", "", "{'s':'a'}")).startsWith("422").contains("is rejected");
        assertThat(stored("avro")).hasSize(4).containsOnly("- \0\0\0\0\1\2\2a");
    }

    @Test
    void storesEachLogEntryWithItsResource() {
        String logs = """
            {'resourceLogs':[{'scopeLogs':[{'scope':{'name':'s'},'new':[{}],'logRecords':[{},
              {'timeUnixNano':'1000000001','severityNumber':9,'eventName':'e','spanId':'00FF00ff00ff00ff','body':{'stringValue':''},
               'attributes':[{'key':'n','value':{'arrayValue':{'values':[{'intValue':'9007199254740993'},{'boolValue':false}]}}}]}]}],
              'resource':{'attributes':[{'key':'service.name','value':{'stringValue':'shop'}}]}}]}""";
        for (String invalid : List.of(logs.replace("00FF", "AP/="), logs.substring(0, 99), "{'message':'x'}", "[]")) {
            assertThat(post("/v1/logs", invalid, TYPE, "application/json")).startsWith("400");
        }
        assertThat(post("/v1/logs", logs, TYPE, "application/x-protobuf")).startsWith("400");
        assertThat(post("/v1/logs", logs, TYPE, "application/json")).isEqualTo("200 {}");
        String shared = "'resource':{'service.name':'shop'},'scope':{'name':'s'}}";
        assertThat(stored("logs"))
                .containsExactly(
                        "- {'attributes':{}," + shared,
                        "- {'time':'1970-01-01T00:00:01.000000001Z','severityNumber':9,'eventName':'e','body':'',"
                                + "'attributes':{'n':[9007199254740993,false]},'spanId':'00ff00ff00ff00ff'," + shared);
    }

    @Test
    void openApiFileHasExactlyTheRoutesAndTheirParameters() throws Exception {
        JsonNode file = new ObjectMapper()
                .readTree(request("GET", "/v1/openapi.json", json("")).join().body());
        assertThat(file.findValuesAsText("$ref"))
                .noneMatch(target -> file.at(target.substring(1)).isMissingNode());
        Map<String, Set<String>> described = new HashMap<>();
        file.get("paths")
                .forEachEntry((path, methods) -> methods.forEachEntry((method, operation) -> described.put(
                        method.toUpperCase(Locale.ROOT) + ' ' + path,
                        operation
                                .path("parameters")
                                .valueStream()
                                .map(each -> each.has("$ref")
                                        ? file.at(each.get("$ref").asText().substring(1))
                                        : each)
                                .filter(each -> each.get("in").asText().equals("query"))
                                .map(each -> each.get("name").asText())
                                .collect(Collectors.toSet()))));
        assertThat(described)
                .isEqualTo(broker.httpRoutes().stream()
                        .filter(route -> route.path().startsWith("/v1/"))
                        .collect(Collectors.toMap(route -> route.method() + ' ' + route.path(), RestRoute::query)));
    }
}
