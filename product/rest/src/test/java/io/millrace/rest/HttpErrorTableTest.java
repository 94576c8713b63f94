package io.millrace.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.primitives.Bytes;
import io.millrace.http.RestClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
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
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Holds the table of errors in {@code docs/http.md} against each cause of a status. Every request starts with a valid record, in another
 * partition or batch than the invalid one.
 */
@Tag("system")
@Timeout(300)
class HttpErrorTableTest {
    private static final int MB = 1 << 20;
    private static final int BODY_BYTES_MAX = 3 * MB / 2;
    private static final String TYPE = "Content-Type";
    private static final String ENCODING = "Content-Encoding";
    private static final String RECORDS = "format=records";
    private static final String VALID = "{'value':'valid','partition':0}\n";
    private static final long SEED = 1;

    private static HttpApiBroker api;
    private static HttpClient http;
    private static RestClient client;

    /** @param cause a part of the message */
    private record Refusal(int status, String cause, Supplier<String> request) {}

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        api = new HttpApiBroker(
                data, Map.of("http.request.max.bytes", "" + BODY_BYTES_MAX, "auto.create.topics.enable", "false"));
        api.addUser("admin");
        http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        client = as("admin");
    }

    @AfterAll
    static void close() {
        http.shutdownNow();
        api.close();
    }

    private static RestClient as(String user) {
        return new RestClient(http, api.url(), user, HttpApiBroker.PASSWORD);
    }

    private static void create(String topic, Map<String, String> config) throws Exception {
        api.admin
                .createTopics(List.of(new NewTopic(topic, 2, (short) 1).configs(config)))
                .all()
                .get();
    }

    private static long storedIn(String topic) throws Exception {
        var ends = api.admin.listOffsets(Map.of(
                new TopicPartition(topic, 0), OffsetSpec.latest(), new TopicPartition(topic, 1), OffsetSpec.latest()));
        return ends.all().get().values().stream()
                .mapToLong(ListOffsetsResultInfo::offset)
                .sum();
    }

    private static String withValue(String value) {
        return VALID + "{'partition':1,'value':'" + value + "'}";
    }

    private static byte[] gzip(String text) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(bytes)) {
            out.write(Utils.utf8(text));
        }
        return bytes.toByteArray();
    }

    private static String lines(byte[] body, String encoding) {
        return client.sendChunked("t", body, TYPE, "application/x-ndjson", ENCODING, encoding);
    }

    /** Returns a user who may write, and has a quota. */
    private static RestClient throttled(String user, String quota, double limit) throws Exception {
        api.addUser(user);
        api.admin
                .createAcls(List.of(new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "*", PatternType.LITERAL),
                        new AccessControlEntry("User:" + user, "*", AclOperation.WRITE, AclPermissionType.ALLOW))))
                .all()
                .get();
        api.admin
                .alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of("user", user)),
                        List.of(new ClientQuotaAlteration.Op(quota, limit)))))
                .all()
                .get();
        return as(user);
    }

    /** A wait for a quota can end at any time, so the request is repeated. Those that pass do not count as refused. */
    private static String untilThrottled(RestClient user, List<String> passed) {
        return await().pollDelay(Duration.ZERO)
                .pollInSameThread()
                .atMost(Duration.ofMinutes(1))
                .until(
                        () -> user.send("t", RECORDS, withValue("x".repeat(50_000))),
                        response -> !(response.startsWith("200") && passed.add(response)));
    }

    @Test
    void storesNothingAfterEachStatusForWhichTheManualSaysSo() throws Exception {
        create("t", Map.of());
        create("segments", Map.of("segment.bytes", "" + MB, "max.message.bytes", "" + 2 * MB));
        List<String> passed = new ArrayList<>();
        List<Refusal> refusals = new ArrayList<>(mistakes());
        refusals.addAll(limits(passed));

        for (Refusal refusal : refusals) {
            assertThat(refusal.request().get())
                    .startsWith(refusal.status() + " ")
                    .contains(refusal.cause());
            assertThat(storedIn("t") + storedIn("segments"))
                    .as("records after %s", refusal.cause())
                    .isEqualTo(2L * passed.size());
        }
        assertThat(refusals.stream().map(Refusal::status)).hasSameElementsAs(statusesThatStoreNothing());
    }

    private static List<Refusal> mistakes() throws IOException {
        byte[] twoMembers = Bytes.concat(gzip("1\n"), Arrays.copyOf(gzip("2\n"), 12));
        return List.of(
                new Refusal(400, "Line 2", () -> client.send("t", RECORDS, VALID + '{')),
                new Refusal(400, "Unknown query parameter", () -> client.send("t", "kye=1", "x")),
                new Refusal(400, "not valid gzip", () -> lines(twoMembers, "gzip")),
                new Refusal(400, "Invalid JSON", () -> client.send("t", "format=array", "[1,2")),
                new Refusal(400, "Invalid JSON", () -> client.post("/v3/clusters/c/topics/t/records", "{}{")),
                new Refusal(
                        400,
                        "Invalid OTLP",
                        () -> client.post(
                                "/v1/logs?topic=t",
                                "{'resourceLogs':[{'scopeLogs':[{'logRecords':[{},1]}]}]}",
                                TYPE,
                                "application/json")),
                new Refusal(401, "wrong password", () -> as("nobody").send("t", "", "x")),
                new Refusal(403, "WRITE", () -> as("ann").send("t", "", "x")),
                new Refusal(
                        403,
                        "http.allowed.origins",
                        () -> client.send("t", "", "x", "Origin", "https://other.example")),
                new Refusal(404, "no topic", () -> client.send("missing", "", "x")),
                new Refusal(
                        404, "no partition 2", () -> client.send("t", RECORDS, VALID + "{'value':1,'partition':2}")),
                new Refusal(
                        404,
                        "Subject",
                        () -> client.post("/v3/clusters/c/topics/t/records", "{}{'value':{'data':1}}")));
    }

    /** @param passed gets the responses that precede a throttled one */
    private static List<Refusal> limits(List<String> passed) throws Exception {
        String large = withValue("x".repeat(MB + 100));
        String manyLines = "1\n".repeat(BODY_BYTES_MAX / 2 + 1);
        byte[] packed = gzip(manyLines);
        RestClient bytes = throttled("bytes", "producer_byte_rate", 100);
        RestClient time = throttled("time", "request_percentage", 0.0001);
        return List.of(
                new Refusal(413, "http.request.max.bytes", () -> client.send("t", "format=lines", manyLines)),
                new Refusal(413, "larger than", () -> lines(Utils.utf8(manyLines), "identity")),
                new Refusal(413, "decompressed", () -> lines(packed, "gzip")),
                new Refusal(413, "max.message.bytes", () -> client.send("t", RECORDS, large)),
                new Refusal(413, "segment.bytes", () -> client.send("segments", RECORDS, large)),
                new Refusal(
                        413,
                        "bytes of memory",
                        () -> client.send("t", "format=lines&header=h=" + "x".repeat(30_000), manyLines.substring(MB))),
                new Refusal(414, "Invalid request", () -> client.send("t", "key=" + "x".repeat(40_000), "x")),
                new Refusal(415, ENCODING, () -> lines(packed, "br")),
                new Refusal(
                        415, "content type", () -> client.post("/topics/t", "{'records':[{}]}", TYPE, "text/plain")),
                new Refusal(422, "Line 2", () -> client.send("t", RECORDS, VALID + "{'value':1,'timestamp':'x'}")),
                new Refusal(429, "producer_byte_rate", () -> untilThrottled(bytes, passed)),
                new Refusal(429, "request_percentage", () -> untilThrottled(time, passed)),
                new Refusal(431, "Invalid request", () -> client.send("t", "", "x", "X-Large", "x".repeat(40_000))));
    }

    private static List<Integer> statusesThatStoreNothing() throws IOException {
        return Files.readAllLines(Path.of("../../docs/http.md")).stream()
                .filter(line -> line.matches("\\| \\d{3}.*\\| Nothing[^|]*\\|"))
                .flatMap(line -> Stream.of(line.split("\\|", -1)[1].split(",", -1)))
                .map(status -> Integer.valueOf(status.strip()))
                .toList();
    }

    @Test
    void countsTheStoredRecordsIfALeaderRefusesOthers() throws Exception {
        create("compacted", Map.of("cleanup.policy", "compact"));
        create("grown", Map.of("compression.type", "lz4", "max.message.bytes", "2000"));

        String withoutKey = client.send("compacted", RECORDS, VALID + "{'key':'k','value':1,'partition':1}");
        // The record fits, but compression makes it longer.
        String grown = client.send("grown", RECORDS, withValue(randomText(1_925)));

        assertThat(List.of(withoutKey, grown))
                .allSatisfy(
                        response -> assertThat(response).startsWith("422").contains("(1 of the 2 records are stored"));
        assertThat(List.of(storedIn("compacted"), storedIn("grown"))).containsOnly(1L);
    }

    private static String randomText(int length) {
        byte[] bytes = new byte[length];
        new Random(SEED).nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes).substring(0, length);
    }
}
