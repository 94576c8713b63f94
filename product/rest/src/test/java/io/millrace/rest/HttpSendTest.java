package io.millrace.rest;

import static io.millrace.http.RestClient.json;
import static io.millrace.network.StoredRecords.latin;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.http.RestClient;
import io.millrace.network.StoredRecords;
import io.opentelemetry.proto.collector.logs.v1.ExportLogsServiceResponse;
import io.opentelemetry.proto.logs.v1.LogsData;
import io.opentelemetry.proto.logs.v1.ResourceLogs;
import io.opentelemetry.proto.logs.v1.ScopeLogs;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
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
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private static HttpApiBroker api;
    private static HttpClient http;
    private static RestClient client;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        api = new HttpApiBroker(
                data,
                Map.of("http.allowed.origins", "https://app.example", "http.request.max.bytes", "" + BODY_BYTES_MAX));
        api.addUser("admin");
        http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        client = new RestClient(http, api.url(), "admin", HttpApiBroker.PASSWORD);
    }

    @AfterAll
    static void close() {
        http.shutdownNow();
        api.close();
    }

    private static void create(String topic, int partitions, Map<String, String> config) throws Exception {
        api.admin
                .createTopics(List.of(new NewTopic(topic, partitions, (short) 1).configs(config)))
                .all()
                .get();
    }

    private static List<String> stored(String topic) {
        return StoredRecords.read(api.client(Map.of()), topic);
    }

    private static byte[] gzip(byte[] plain) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(bytes)) {
            out.write(plain);
        }
        return bytes.toByteArray();
    }

    @Test
    void storesBodiesByteForByte() throws Exception {
        byte[] binary = {0, -1, '\n', 'a'};
        assertThat(client.send(
                        "raw",
                        "key=%ff&header=a=b=c&copyHeader=X-Event",
                        "{ 'a': 1 }",
                        "X-Event",
                        "push",
                        "X-Event",
                        "tag"))
                .isEqualTo("200 {'partition':0,'offset':0}");
        assertThat(client.sendChunked("raw", gzip(binary), "Content-Encoding", "gzip"))
                .endsWith("'offset':1}");
        assertThat(client.send("raw", "", "")).startsWith("200");
        assertThat(stored("raw"))
                .containsExactly("ÿ { 'a': 1 } a=b=c X-Event=push X-Event=tag", "- " + latin(binary), "- ");
    }

    @Test
    void choosesThePartitionOfTheJavaClient() throws Exception {
        create("keyed", 7, Map.of());
        for (String key : List.of("", "a", "o-1", "grüße", "12345678901")) {
            String partition = "'partition':" + BuiltInPartitioner.partitionForKey(Utils.utf8(key), 7);
            assertThat(client.send("keyed", "key=" + key, "x")).contains(partition);
            assertThat(client.send("keyed", "keyField=id", "{'id':'" + key + "'}", TYPE, NDJSON))
                    .contains(partition);
        }
    }

    @Test
    void keepsTheOrderOfLinesThatNeedManyBatches() throws Exception {
        create("lines", 1, Map.of("max.message.bytes", "5000"));
        List<String> lines =
                IntStream.range(0, 3000).mapToObj(i -> "{'n':" + i + '}').toList();
        assertThat(client.send("lines", "", String.join("\r\n\n", lines), TYPE, NDJSON))
                .isEqualTo(
                        "200 {'count':3000,'partitions':[{'partition':0,'count':3000,'firstOffset':0,'lastOffset':2999}]}");
        assertThat(client.send("lines", "format=lines", "a\n" + "b".repeat(5000)))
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
            assertThat(client.send("records", "format=records", valid + invalid))
                    .startsWith("4")
                    .contains("Line 3");
        }
        assertThat(client.send("records", "format=records", valid)).startsWith("200");
        assertThat(stored("records")).containsExactly("7 {'n':1.10,'s':'a \\' b'} h=1 n=-", "k -");
    }

    @Test
    void readsLinesAsEditorsSaveThem() {
        for (var charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
            assertThat(client.sendChunked("saved", "\uFEFF[1]\r\n \t\r\n[2]\r\n".getBytes(charset), TYPE, NDJSON))
                    .startsWith("200");
        }
        for (String misframed : List.of("{}{}", "{}\r{}\r", "[\n{}\n]\n")) {
            assertThat(client.send("saved", "", misframed, TYPE, NDJSON))
                    .startsWith("422")
                    .contains("Line 1");
        }
        assertThat(client.send("saved", "format=records", "\uFEFF{'value':3}\n "))
                .startsWith("200");
        assertThat(client.send("saved", "format=lines", " ")).startsWith("200");
        assertThat(client.send("saved", "", "\uFEFF")).startsWith("200");
        assertThat(stored("saved")).containsExactly("- [1]", "- [2]", "- [1]", "- [2]", "- 3", "-  ", "- ï»¿");
    }

    @Test
    void refusesRecordsThatRetentionWouldDeleteAtOnce() throws Exception {
        String old = "timestamp=2024-01-01T00:00:00Z";
        assertThat(client.send("aged", old, "x")).startsWith("422").contains("--topic aged retention.ms=-1");
        assertThat(client.send("aged", "format=records", "{'value':'a'}\n{'value':'b','timestamp':1700000000000}"))
                .startsWith("422")
                .contains("Record 2");
        assertThat(client.post("/v3/clusters/c/topics/aged/records", "{'timestamp':1700000000000}"))
                .startsWith("422");
        assertThat(client.send("aged", "timestamp=" + (System.currentTimeMillis() - 6 * 86_400_000L), "x"))
                .isEqualTo("200 {'partition':0,'offset':0}");

        create("aged-brief", 1, Map.of("retention.ms", "1"));
        assertThat(client.send("aged-brief", "key=k", "x")).startsWith("200");
        for (var kept : Map.of(
                        "retention.ms", "-1", "cleanup.policy", "compact", "message.timestamp.type", "LogAppendTime")
                .entrySet()) {
            create("aged-" + kept.getValue(), 1, Map.ofEntries(kept));
            assertThat(client.send("aged-" + kept.getValue(), old + "&key=k", "x"))
                    .startsWith("200");
        }
    }

    @Test
    void refusesTimestampsInSeconds() throws Exception {
        create("times", 1, Map.of("retention.ms", "-1"));
        String path = "/v3/clusters/c/topics/times/records";
        assertThat(client.send("times", "timestamp=1767225600", "x"))
                .startsWith("422")
                .contains("no clear unit");
        assertThat(client.post(path, "{'timestamp':1767225600}")).startsWith("422");
        assertThat(client.send("times", "timestamp=2026-01-01T01:00:00+01:00", "x"))
                .startsWith("200");
        for (String time : List.of("1767225600000", "'1767225600000'", "'2026-01-01 01:00:00+0100'")) {
            assertThat(client.post(path, "{'timestamp':" + time + '}')).contains("'timestamp':'2026-01-01T00:00:00Z'");
        }
    }

    @Test
    void namesTheCauseOfARefusal() throws Exception {
        byte[] large = new byte[BODY_BYTES_MAX + 1];
        assertThat(client.send("t", "", latin(large))).startsWith("413").contains("http.request.max.bytes");
        assertThat(client.sendChunked("t", large)).startsWith("413");
        assertThat(client.sendChunked("t", gzip(large), "Content-Encoding", "gzip"))
                .startsWith("413")
                .contains("decompressed");
        assertThat(client.sendChunked("t", Arrays.copyOf(gzip(large), 50), "Content-Encoding", "gzip"))
                .startsWith("400");
        assertThat(client.send("t", "", "x", "Content-Encoding", "br")).startsWith("415");
        assertThat(client.send("t", "kye=1", "x")).startsWith("400 {'error':'Unknown query parameter 'kye'");
        assertThat(client.send("t", "schema=none", "x")).startsWith("404");
        assertThat(client.send("t", "partition=1", "x")).startsWith("404").contains("no partition 1");
        assertThat(client.send("a%20b", "", "x")).startsWith("400");
        assertThat(client.send("t", "header=caf%E9=1", "x")).startsWith("400").contains("UTF-8");
        assertThat(client.send("__consumer_offsets", "", "x")).startsWith("400");
        assertThat(client.post("/v1/none", "")).startsWith("404 {'error'");
        assertThat(stored("t")).isEmpty();
    }

    @Test
    void servesOnlyPagesOfAllowedOrigins() {
        assertThat(client.send("pages", "", "no", "Origin", "https://other.example"))
                .startsWith("403")
                .contains("http.allowed.origins");
        assertThat(client.send("pages", "", "no", "Origin", "null"))
                .startsWith("403")
                .contains("web server");
        assertThat(client.send("pages", "", "no", "Sec-Fetch-Site", "cross-site"))
                .startsWith("403");
        for (String method : List.of("OPTIONS", "POST")) {
            for (String origin : List.of("https://app.example", "null")) {
                var response = client.request(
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
        var shop = new RestClient(http, api.url(), "shop", HttpApiBroker.PASSWORD);
        assertThat(shop.send("shop", "", "x")).startsWith("401");
        api.addUser("shop");
        assertThat(shop.send("shop", "", "x")).startsWith("403").contains("WRITE");
        api.admin
                .createAcls(List.of(new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "shop", PatternType.LITERAL),
                        new AccessControlEntry("User:shop", "*", AclOperation.WRITE, AclPermissionType.ALLOW))))
                .all()
                .get();
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(shop.send("shop", "", "x")).startsWith("404"));
        api.admin
                .alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of("user", "shop")),
                        List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 100.0)))))
                .all()
                .get();
        create("shop", 1, Map.of());
        assertThat(shop.send("shop", "", "x".repeat(100_000))).startsWith("200");
        assertThat(shop.send("shop", "", "x")).startsWith("429").contains("producer_byte_rate");
        assertThat(client.send("shop", "", "x")).endsWith("'offset':1}");
    }

    @Test
    void failsOnlyTheInvalidOnesOfConcurrentRequests() throws Exception {
        create("compacted", 1, Map.of("cleanup.policy", "compact"));
        assertThat(client.send("compacted", "", "x")).startsWith("422").contains("key");
        var responses = IntStream.range(0, 90)
                .mapToObj(i -> client.request(
                        "POST", "/v1/topics/compacted/records" + (i % 3 == 0 ? "" : "?key=" + i), json("x")))
                .toList();
        List<String> texts = responses.stream().map(RestClient::text).toList();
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
        assertThat(client.send("events", "", "{}", TYPE, structured)).startsWith("422");
        client.send("events", "", event, TYPE, structured);
        client.send("events", "", '[' + event + ']', TYPE, "application/cloudevents-batch+json");
        client.send(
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
    void servesTheRestProxyWithoutRoundingNumbers() throws Exception {
        create("proxy", 1, Map.of("retention.ms", "-1"));
        String numbers = "[9007199254740993,0.12345678901234567890,1e400]";
        assertThat(client.post(
                        "/topics/proxy",
                        "{'records':[{'key':'k','value':" + numbers + "}]}",
                        TYPE,
                        "application/vnd.kafka.json.v2+json"))
                .isEqualTo(
                        "200 {'offsets':[{'partition':0,'offset':0,'error_code':null,'error':null}],'key_schema_id':null,'value_schema_id':null}");
        String binary = "application/vnd.kafka.binary.v2+json";
        assertThat(client.post("/topics/proxy/partitions/0", "{'records':[{'value':'YQ=='}]}", TYPE, binary))
                .startsWith("200");
        assertThat(client.post("/topics/proxy", "{'records':[{'value':'YQ=='},{'value':'!'}]}", TYPE, binary))
                .startsWith("422 {'error_code':422");
        assertThat(client.post("/topics/proxy/partitions/1", "{'records':[{'value':'YQ=='}]}", TYPE, binary))
                .startsWith("404 {'error_code':40402");
        assertThat(
                        client.post(
                                "/v3/clusters/any/topics/proxy/records",
                                "{'value':{'type':'JSON','data':" + numbers + "}}"
                                        + "{'key':{'type':'STRING','data':'k'},'headers':[{'name':'h','value':'YQ=='}],'timestamp':'2026-01-01T00:00:00Z'}"))
                .startsWith("200 {'error_code':200")
                .endsWith("'offset':3,'timestamp':'2026-01-01T00:00:00Z','key':{'type':'STRING','size':1}}");
        assertThat(stored("proxy")).containsExactly("'k' " + numbers, "- a", "- " + numbers, "k - h=a");
    }

    @Test
    void storesEachLogEntryWithItsResource() {
        String logs = """
            {'resourceLogs':[{'scopeLogs':[{'scope':{'name':'s'},'new':[{}],'logRecords':[{},
              {'timeUnixNano':'1000000001','severityNumber':9,'eventName':'e','spanId':'00FF00ff00ff00ff','body':{'stringValue':''},
               'attributes':[{'key':'n','value':{'arrayValue':{'values':[{'intValue':'9007199254740993'},{'boolValue':false}]}}}]}]}],
              'resource':{'attributes':[{'key':'service.name','value':{'stringValue':'shop'}}]}}]}""";
        for (String invalid : List.of(logs.replace("00FF", "AP/="), logs.substring(0, 99), "{'message':'x'}", "[]")) {
            assertThat(client.post("/v1/logs", invalid, TYPE, "application/json"))
                    .startsWith("400");
        }
        assertThat(client.post("/v1/logs", logs, TYPE, "application/x-protobuf"))
                .startsWith("400");
        assertThat(client.post("/v1/logs", logs, TYPE, "application/json")).isEqualTo("200 {}");
        String shared = "'resource':{'service.name':'shop'},'scope':{'name':'s'}}";
        assertThat(stored("logs"))
                .containsExactly(
                        "- {'attributes':{}," + shared,
                        "- {'time':'1970-01-01T00:00:01.000000001Z','severityNumber':9,'eventName':'e','body':'',"
                                + "'attributes':{'n':[9007199254740993,false]},'spanId':'00ff00ff00ff00ff'," + shared);
    }

    @Test
    void storesEachElementOfAnArray() {
        assertThat(client.send("array", "format=array", "\uFEFF[ {'n': 1.10},\n 'a b', null, [2] ]"))
                .startsWith("200 {'count':4,");
        assertThat(client.send("array", "format=array&keyField=id", "[{'id':7},{}]"))
                .startsWith("422")
                .contains("Element 2");
        assertThat(client.send("array", "format=array&keyField=id", "[{'id':7}]"))
                .startsWith("200");
        assertThat(client.send("array", "format=array", "[]")).startsWith("200 {'count':0,");
        assertThat(client.send("array", "format=array", "{'n':1}"))
                .startsWith("422")
                .contains("must be an array");
        assertThat(client.send("array", "format=array", "[1}"))
                .startsWith("400")
                .endsWith("'}' has no matching opening bracket'}");

        assertThat(stored("array")).containsExactly("- {'n':1.10}", "- a b", "- -", "- [2]", "7 {'id':7}");
    }

    @Test
    void givesAKeyTheSameBytesHoweverItIsEscaped() {
        for (String key : List.of("{'ü/😀':[1.10,'\\n']}", "{ '\\u00fc\\/\\ud83d\\ude00': [1.10, '\\u000A'] }")) {
            client.post(
                    "/topics/escaped", "{'records':[{'key':" + key + "}]}", TYPE, "application/vnd.kafka.json.v2+json");
            client.post("/v3/clusters/c/topics/escaped/records", "{'key':{'type':'JSON','data':" + key + "}}");
            client.send("escaped", "format=records", "{'key':" + key + ",'value':null}");
        }

        String confluent = latin(Utils.utf8("{'ü/\\uD83D\\uDE00':[1.1,'\\n']} -"));
        String own = latin(Utils.utf8("{'ü/😀':[1.10,'\\n']} -"));
        assertThat(stored("escaped")).containsExactly(confluent, confluent, own, confluent, confluent, own);
    }

    /** That proxy parses a JSON key into a tree, and serializes the tree with a mapper in its default settings. */
    @Test
    void givesAKeyOfTheProxyTheBytesThatConfluentGivesIt() throws Exception {
        var mapper = new JsonMapper();
        List<String> expected = new ArrayList<>();
        for (String key : List.of(
                "'M\\u00fcller \\/ 😀 \\u001f\\u007f\\u2028\\t'",
                "1.10",
                "[1e3, 1E-7, -0, -0.0, 100.0, 12345678.9, 0.1234567890123456789, 123456789012345678901234567890]",
                "{ 'b' : true, 'a': {'\\u0061': null, 'c': []} }")) {
            client.post(
                    "/topics/judged", "{'records':[{'key':" + key + "}]}", TYPE, "application/vnd.kafka.json.v2+json");
            client.post("/v3/clusters/c/topics/judged/records", "{'key':{'type':'JSON','data':" + key + "}}");
            String bytes = latin(mapper.writeValueAsBytes(mapper.readTree(key.replace('\'', '"'))));
            expected.addAll(Collections.nCopies(2, bytes.replace('"', '\'') + " -"));
        }

        assertThat(stored("judged")).isEqualTo(expected);
    }

    @Test
    void consentsToAWebhookThatMaySendAndTakesItsDeliveries() throws Exception {
        String sender = "events.example.com";
        String path = "/v1/topics/hooks/records";
        api.addUser("reader");
        var reader = new RestClient(http, api.url(), "reader", HttpApiBroker.PASSWORD);

        var consent = client.request("OPTIONS", path + "?key=k", json(""), "WebHook-Request-Origin", sender)
                .join();

        assertThat(consent.statusCode()).isEqualTo(200);
        assertThat(consent.headers().map())
                .containsEntry("WebHook-Allowed-Origin", List.of(sender))
                .containsEntry("WebHook-Allowed-Rate", List.of("*"))
                .containsEntry("Allow", List.of("GET, HEAD, OPTIONS, POST"));
        assertThat(List.of(
                        reader.request("OPTIONS", path, json(""), "WebHook-Request-Origin", sender),
                        client.request("OPTIONS", path + "?format=x", json(""), "WebHook-Request-Origin", sender)))
                .noneMatch(refusal -> refusal.join()
                        .headers()
                        .firstValue("WebHook-Allowed-Origin")
                        .isPresent());
        assertThat(client.send("hooks", "", "no", "Origin", sender, "Sec-Fetch-Site", "cross-site"))
                .startsWith("403");
        assertThat(client.send("hooks", "", "event", "Origin", sender)).startsWith("200");
        assertThat(stored("hooks")).containsExactly("- event");
    }

    @Test
    void reportsLargeLogEntriesAndStoresTheOthers() throws Exception {
        create("partial", 1, Map.of("max.message.bytes", "1000"));
        String path = "/v1/logs?topic=partial";
        // The last entry grows beyond the limit only as JSON.
        var scope = ScopeLogs.newBuilder();
        for (String body : List.of("a", "x".repeat(1000), "b", "\1".repeat(200))) {
            scope.addLogRecordsBuilder().getBodyBuilder().setStringValue(body);
        }
        byte[] export = LogsData.newBuilder()
                .addResourceLogs(ResourceLogs.newBuilder().addScopeLogs(scope))
                .build()
                .toByteArray();
        String logs = "{'resourceLogs':[{'scopeLogs':[{'logRecords':[{'body':{'stringValue':'" + "x".repeat(1000)
                + "'}}%s]}]}]}";

        var response = client.request("POST", path, BodyPublishers.ofByteArray(export), TYPE, "application/x-protobuf")
                .join();

        var partial =
                ExportLogsServiceResponse.parseFrom(Utils.utf8(response.body())).getPartialSuccess();
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(partial.getRejectedLogRecords()).isEqualTo(2);
        assertThat(partial.getErrorMessage()).contains("Entry 2 ", "max.message.bytes", "2 of the 4");
        assertThat(client.post(path, logs.formatted(",{'body':{'stringValue':'c'}}"), TYPE, "application/json"))
                .startsWith("200 {'partialSuccess':{'rejectedLogRecords':'1','errorMessage':'Entry 1 ");
        assertThat(client.post(path, logs.formatted(""), TYPE, "application/json"))
                .startsWith("413");
        assertThat(stored("partial")).map(value -> value.split("'", -1)[3]).containsExactly("a", "b", "c");
    }

    @Test
    void openApiFileHasExactlyTheRoutesAndTheirParameters() throws Exception {
        JsonNode file = new ObjectMapper()
                .readTree(client.request("GET", "/v1/openapi.json", json(""))
                        .join()
                        .body());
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
        assertThat(described.remove("GET /v1/health")).isEmpty();
        assertThat(described)
                .isEqualTo(api.routes.routes().stream()
                        .filter(route -> route.path().startsWith("/v1/"))
                        .collect(Collectors.toMap(route -> route.method() + ' ' + route.path(), RestRoute::query)));
    }
}
