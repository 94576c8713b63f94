package io.millrace.cli.input;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.migration.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sends files to a broker with {@code millrace produce}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ProduceFilesTest {
    private Path directory;
    private LocalCluster cluster;

    @BeforeAll
    void start(@TempDir Path data) throws IOException {
        directory = data;
        cluster = new LocalCluster(data.resolve("broker"), Map.of("durability", "memory", "num.partitions", "1"));
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"all, 100000, 1700", "1, 100000, 1700", "0, 100000, 1700", "1, 30000, 100", "0, 30000, 100"})
    void sendsAFileInOrderToATopicThatRefusesLargeBatches(String acks, int limit, int count) throws IOException {
        String topic = "narrow-" + acks + '-' + limit;
        List<String> lines = IntStream.range(0, count)
                .mapToObj(number -> number + "x".repeat(10_000))
                .toList();
        Path file = Files.write(directory.resolve("large.txt"), lines);
        cluster.run("topic create " + topic + " --config max.message.bytes=" + limit);

        cluster.run("produce " + topic + " --timeout 60 --acks " + acks + " --file " + file);

        assertStoredInOrder(topic, count);
    }

    /** The producer estimates the size of a compressed batch from earlier ones, so the first random lines exceed the limit. */
    @ParameterizedTest
    @CsvSource({"zero, --acks 0", "one, --acks 1", "property, -X acks=0", "repeatable, -X enable.idempotence=false"})
    void keepsCountAndOrderIfTheBrokerRefusesBatches(String topic, String option) throws IOException {
        var random = new Random(1);
        List<String> lines = IntStream.range(0, 6000)
                .mapToObj(number -> number + " "
                        + random.ints(100, 'a', number < 3000 ? 'b' : 'z')
                                .mapToObj(Character::toString)
                                .collect(Collectors.joining()))
                .toList();
        Path file = Files.write(directory.resolve("uneven.txt"), lines);
        cluster.run("topic create " + topic + " --config max.message.bytes=3000");

        cluster.run("produce " + topic + " --timeout 60 --compression gzip " + option + " --file " + file);

        assertStoredInOrder(topic, lines.size());
    }

    @Test
    void namesTheInvalidLineAndTheStartOfItsBatch() throws IOException {
        Path file = Files.write(
                directory.resolve("keys.jsonl"),
                List.of("{\"key\":\"a\",\"value\":1}", "{\"key\":\"b\",\"value\":2}", "{\"value\":3}"));
        cluster.run("topic create needs-keys --config cleanup.policy=compact");

        assertThat(cluster.run(
                        ExitCode.FAILED,
                        "produce needs-keys --format json --timeout 60 -X linger.ms=20000 -X request.timeout.ms=30000 --file "
                                + file))
                .contains("Line 3 was not written", "without key", "Not written: line 1 to line 3.");
        assertThat(consumed("needs-keys", "")).isEmpty();
    }

    /** Kafka's producer never separates a short record from an oversized one of its batch. */
    @Test
    void stopsBeforeAnOversizedLineAndNamesTheLimitThatAcceptsIt() throws IOException {
        Path file = Files.write(directory.resolve("oversized.txt"), List.of("0", "1" + "x".repeat(30_000), "2"));
        cluster.run("topic create oversized --config max.message.bytes=20000");
        String produce = "produce oversized --timeout 60 --file " + file;

        assertThat(cluster.run(ExitCode.FAILED, produce))
                .contains("Line 2 was not written", "accepts 20000", "max.message.bytes=30073");
        assertStoredInOrder("oversized", 1);

        cluster.run("topic create just-enough --config max.message.bytes=30073");
        Files.write(file, List.of("0" + "x".repeat(30_000)));
        cluster.run(produce.replace("produce oversized", "produce just-enough"));
        assertStoredInOrder("just-enough", 1);
    }

    @Test
    void namesTheLineThatIsTooLargeEvenWhenCompressed() throws IOException {
        String noise = new Random(1)
                .ints(60_000, 'a', 'z')
                .mapToObj(Character::toString)
                .collect(Collectors.joining());
        Path file = Files.write(directory.resolve("noise.txt"), List.of("0", "1" + "x".repeat(60_000), "2" + noise));
        cluster.run("topic create noise --config max.message.bytes=20000");

        assertThat(cluster.run(ExitCode.FAILED, "produce noise --compression gzip --timeout 60 --file " + file))
                .contains("Line 3 was not written");
        assertStoredInOrder("noise", 2);
    }

    @Test
    void replayOfAGroupContinuesAtAnOversizedRecordWithoutRepeatingAny() throws IOException {
        Path file = Files.write(directory.resolve("five.txt"), List.of("0", "1", "2" + "x".repeat(30_000), "3", "4"));
        cluster.run("topic create five --partitions 1");
        cluster.run("produce five --file " + file);
        cluster.run("topic create five-copy --partitions 1 --config max.message.bytes=20000");
        String replay = "replay five --into five-copy --group five --timeout 60";

        assertThat(cluster.run(ExitCode.FAILED, replay)).contains("Sent 2 records", "five-0@2 was not sent");
        assertThat(cluster.run(ExitCode.FAILED, replay)).contains("Sent 0 records", "five-0@2 was not sent");
        cluster.run("config set --topic five-copy max.message.bytes=40000");
        cluster.run(replay);

        assertStoredInOrder("five-copy", 5);
    }

    private void assertStoredInOrder(String topic, int count) {
        await().atMost(Duration.ofMinutes(1)) // with acks=1, the last records may not be committed yet
                .untilAsserted(() -> assertThat(consumed(topic, "").stream().map(line -> line.replaceAll("\\D+", "")))
                        .containsExactlyElementsOf(IntStream.range(0, count)
                                .mapToObj(Integer::toString)
                                .toList()));
    }

    @Test
    void createsAMissingTopicWhoseLimitItCannotAskFor() throws IOException {
        cluster.run("produce unseen --acks 1 --file " + Files.writeString(directory.resolve("one.txt"), "a\n"));

        assertThat(consumed("unseen", "")).hasSize(1);
    }

    @Test
    void sendsRowsUpToTheBadLineAndSaysSo() throws IOException {
        Path file = Files.writeString(
                directory.resolve("unicode.txt"),
                "\uFEFFid\tname\r\na\t\"Zoë\r\nX\"\r\n\r\nb\tBo\r\nc\r\nd\tDi",
                UTF_16LE);

        assertThat(cluster.run(ExitCode.USAGE, "produce rows --format csv --key-column id --file " + file))
                .contains("Line 6 is invalid and was not sent: it has 1 cell", "The 2 records before it were sent.");
        assertThat(consumed("rows", ""))
                .containsExactly("a={\"id\":\"a\",\"name\":\"Zoë\\r\\nX\"}", "b={\"id\":\"b\",\"name\":\"Bo\"}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            values    | --format array --key-field user.id | [ {"user": {"id": 7}} ]                | 7={"user":{"id":7}}
            strings   | --format array --key k             | ["a b"]                                | k=a b
            described | --format json                      | [{"key": "k", "value": {"n": 1}}]      | k={"n":1}
            lines     | --key-field id                     | {"id": "k"}                            | k={"id": "k"}
            spaced    | --format json                      | {"key": "k", "value": "v", "timestamp": "2026-01-31 12:00:00+0100"} | k=v
            half      | --format json                      | {"key": "k", "value": ["\\ud83db"]}    | k=["\\ud83db"]
            halves    | --format array --key k             | [{"a": "\\uD83Db\\uDE00"}]             | k={"a":"\\uD83Db\\uDE00"}
            unchanged | --key k                            | [1, 2]                                 | k=[1, 2]
            """)
    void sendsJson(String topic, String options, String json, String expected) throws IOException {
        cluster.run("topic create " + topic + " --config retention.ms=-1");
        cluster.run("produce " + topic + " " + options + " --file " + write(topic + ".json", "\uFEFF" + json + "\r\n"));

        assertThat(consumed(topic, "")).containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a.avsc  | {"type":"record","name":"R","fields":[{"name":"n","type":"long"},{"name":"unit_price","type":["null","double"]},{"name":"ok","type":"boolean"}]}
            b.proto | syntax = "proto3"; message R { int64 n = 1; optional double unit_price = 2; bool ok = 3; }
            c.json  | {"type":"object","properties":{"n":{"type":"integer"},"unit_price":{"type":["number","null"]},"ok":{"type":"boolean"}}}
            """)
    void convertsCellsToTheTypesOfASchema(String name, String schema) throws IOException {
        cluster.run("schema register " + name + " " + write(name, schema));
        Path csv = write("typed.csv", "Key;N;Unit price;OK\nk1;7;9,5;TRUE\nk2;8;;FALSE\nk3;x;1;TRUE\n");

        assertThat(cluster.run(
                        ExitCode.USAGE,
                        "produce " + name + " --format csv --key-column Key --schema " + name + " --file " + csv))
                .contains("Line 4 is invalid and was not sent: 'x' in the column 'n' is not");
        assertThat(consumed(name, " --decode"))
                .containsExactly(
                        "k1={\"n\":7,\"unit_price\":9.5,\"ok\":true}", "k2={\"n\":8,\"unit_price\":null,\"ok\":false}");
    }

    @Test
    void skipsBlankLinesBetweenKeysAndRejectsAnEmptyKey() throws IOException {
        cluster.run("produce keyed --key-separator : --file " + write("keyed.txt", "a:1\n \nb:2\n\n"));

        assertThat(cluster.run(
                        ExitCode.USAGE,
                        "produce keyed --format csv --key-column id --file " + write("keyed.csv", "id,n\n,kg\n")))
                .contains("Line 2 is invalid and was not sent: its key is empty");
        assertThat(consumed("keyed", "")).containsExactly("a=1", "b=2");
    }

    @Test
    void readsObjectsWithAKeyFieldAsEditorsSaveThem() throws IOException {
        for (String text : List.of("// note\r{\"id\":1}\r", "[\n {\"id\": 1}\n]\n")) {
            cluster.run("produce saved --key-field id --file " + write("saved", text));
        }

        assertThat(consumed("saved", "")).containsExactly("1={\"id\":1}", "1={\"id\":1}");
    }

    @Test
    void pointsToTheFormatThatFitsTheFile() throws IOException {
        assertThat(cluster.run("produce plain --file " + write("plain.csv", "a,b\n")))
                .contains("add --format csv", "1 record ");
        assertThat(cluster.run(ExitCode.USAGE, "produce plain --format json --file " + write("x", "[{\"id\":1}]")))
                .contains("Element 1 in line 1", "use --format array", "Nothing was sent.");
        assertThat(cluster.run(ExitCode.USAGE, "produce plain --separator ;")).contains("need --format csv");
    }

    @Test
    void producesADecodedRecordAsTheSameMessage() throws IOException {
        cluster.run("schema register events "
                + write(
                        "events.proto",
                        "syntax = \"proto3\"; message Opened { double x = 1; } message Closed { double x = 1; }"));
        cluster.run("produce events --schema events --message Closed --file " + write("event", "{\"x\":-0.0}"));
        String line = jsonLines("events --decode").getFirst();

        cluster.run("produce events --schema events --format json --file " + write("event", line));

        assertThat(line).contains("-0.0", "\"valueMessage\":\"Closed\"");
        assertThat(cluster.run("consume events --from beginning --until-end --decode --json"))
                .contains(line.replace("\"offset\":0", "\"offset\":1"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            spaced-key   | eyJpZCI6IDF9 | --decode            | true
            protobuf-key | CJYBEgFh     | --decode            | true
            long-key     | AAAAAAAAABE= | --key-decoder int64 | true
            compact-key  | eyJpZCI6MX0= | --decode            | false
            binary-key   | AAAAAAAAABE= | --decode            | false
            """)
    void keepsTheBytesOfADecodedKeyOrRejectsIt(String topic, String base64, String option, boolean isRejected)
            throws IOException {
        String produce = "produce " + topic + " --format json --file ";
        cluster.run(produce + write("key", "{\"keyBase64\":\"" + base64 + "\",\"value\":\"v\"}"));
        String line = jsonLines(topic + " " + option).getFirst();
        if (isRejected) {
            assertThat(cluster.run(ExitCode.USAGE, produce + write("key", line)))
                    .contains("--value-decoder auto", "Nothing was sent.");
            line = jsonLines(topic + " --value-decoder auto").getFirst();
        }

        cluster.run(produce + write("key", line));

        List<String> stored = jsonLines(topic);
        assertThat(stored.get(1)).isEqualTo(stored.getFirst().replace("\"offset\":0", "\"offset\":1"));
    }

    private List<String> jsonLines(String arguments) {
        return cluster.run("consume " + arguments + " --from beginning --until-end --json")
                .lines()
                .filter(text -> text.startsWith("{"))
                .toList();
    }

    @Test
    void namesTheOptionsThatResolveAFile() throws IOException {
        cluster.run(
                "schema register times "
                        + write(
                                "times.proto",
                                "syntax = \"proto3\"; import \"google/protobuf/timestamp.proto\"; message R { int32 n = 1; google.protobuf.Timestamp at = 2; }"));
        String command = "produce times --schema times --format csv --file "
                + write("times.csv", "Report\nn,at,x\n1,03/02/2026 12:00,y\n");
        for (String option : List.of(" --date-order dmy", " --time-zone UTC", " --ignore-unknown-fields")) {
            assertThat(cluster.run(ExitCode.USAGE, command)).contains("Line 3", option);
            command += option;
        }
        assertThat(cluster.run(command + " --key k")).contains("Line 2 is the header");
        assertThat(consumed("times", " --decode")).containsExactly("k={\"n\":1,\"at\":\"2026-02-03T12:00:00Z\"}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --format json  | {"value": "\\ud83d"}          | unpaired surrogate \\ud83d
            --format json  | {"headers": {"\\ude00": "x"}} | surrogate
            --format array | ["\\ud83dx"]                  | unpaired surrogate
            --key-field id | {"id": "\\ud83d"}             | unpaired surrogate
            --key-field id | {"id": NaN}                   | is NaN
            --format json  | [{"value": {"x": NaN}}]       | not valid JSON
            --format json  | {"valueBase64": NaN}          | not base64
            """)
    void rejectsValuesThatItCannotStore(String options, String json, String reason) throws IOException {
        assertThat(cluster.run(ExitCode.USAGE, "produce refused " + options + " --file " + write("refused", json)))
                .contains(reason, "Nothing was sent.");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            f.avsc  | {"type":"record","name":"R","fields":[{"name":"x","type":["null","long","double"]},{"name":"s","type":"string","default":""}]}
            f.proto | syntax = "proto3"; message R { float x = 1; string s = 2; }
            """)
    void storesNanAndInfinityOnlyInFloatingPointFields(String name, String schema) throws IOException {
        cluster.run("schema register " + name + " " + write(name, schema));
        String produce = "produce " + name + " --key k --schema " + name + " --file ";

        cluster.run(produce + write("f", "{\"x\":NaN}"));
        cluster.run(produce + write("f", "[{\"x\":Infinity,\"s\":\"\"}]") + " --format array --key-field s");
        cluster.run(produce + write("f", "[{\"value\":{\"x\":-Infinity}}]") + " --format json");

        assertThat(String.join("", consumed(name, " --decode")))
                .containsSubsequence("\"NaN\"", "\"Infinity\"", "\"-Infinity\"");
        assertThat(cluster.run(ExitCode.USAGE, produce + write("f", "{\"x\":1e999}")))
                .contains("'x'");
        assertThat(cluster.run(ExitCode.USAGE, produce + write("f", "{\"x\":1,\"s\":NaN}")))
                .contains("'s'");
        assertThat(cluster.run(ExitCode.USAGE, produce + write("f", "{\"x\":1,\"s\":\"\\ud83d\"}")))
                .contains("Field 's' has the unpaired surrogate");
    }

    @Test
    void refusesNestedMessagesAfterAMapUnlessAClientHasRegisteredThem() throws IOException {
        String file = "syntax = \"proto3\"; message Order { %s %s }";
        String map = "map<string, string> labels = 1;";
        String nested = "message Paid {} message Refunded {}";

        var risky = write("risky.proto", file.formatted(map, nested));
        for (String command : List.of("check after ", "register after ", "check " + risky + " --against ")) {
            assertThat(cluster.run(ExitCode.USAGE, "schema " + command + risky))
                    .contains("can read a record of Order.Paid as another message");
        }
        String printedByRegistry = file.formatted(map, nested) + "\n// Map entries take no index.\n";
        cluster.run("schema register after " + write("stored.proto", printedByRegistry));
        assertThat(cluster.run("schema register after " + risky)).contains("Nothing has changed");
        cluster.run("topic create after --partitions 1");
        cluster.run("produce after --schema after --message Refunded --file " + write("f", "{}"));
        String shown = cluster.run("consume after --decode --json --until-end");
        assertThat(shown).contains("is shown as Order.Refunded", "\"valueWarning\":\"The record may be");
        var uncertain = write(
                "f",
                shown.lines().filter(line -> line.startsWith("{")).findFirst().orElseThrow());
        assertThat(cluster.run(ExitCode.USAGE, "produce after --schema after --format json --file " + uncertain))
                .contains("remove 'valueWarning'");
        assertThat(cluster.run("schema register after " + write("o.proto", file.formatted(nested, map))))
                .contains("Registered version 2")
                .doesNotContain("Declare");
    }

    @Test
    void rejectsDecodedLinesThatWouldChangeTheRecord() throws IOException {
        cluster.run("schema register inexact " + write("text.avsc", "{\"type\":\"string\"}"));
        cluster.run("topic create inexact --partitions 1");
        cluster.run("produce inexact --schema inexact --file " + write("f", "a"));
        String undecoded = jsonLines("inexact --value-decoder int32").getFirst();
        byte[] latin1 = new JsonMapper().readTree(undecoded).path("valueBase64").binaryValue();
        latin1[latin1.length - 1] = (byte) 0xE4;
        cluster.run("produce inexact --format json --file "
                + write("f", "{\"valueBase64\":\"" + Base64.getEncoder().encodeToString(latin1) + "\"}"));
        String again = "produce inexact --schema inexact --format json --file ";

        assertThat(cluster.run("consume inexact --decode --until-end"))
                .contains("offset 1 of partition 0 is not decoded", "A string is not valid UTF-8")
                .doesNotContain("\uFFFD");
        assertThat(cluster.run(
                        ExitCode.USAGE,
                        again + write("f", jsonLines("inexact --decode").getLast())))
                .contains("its value was not decoded");
        assertThat(cluster.run(ExitCode.USAGE, again + write("f", undecoded))).contains("its value was not decoded");
    }

    @Test
    void decodedJsonKeepsAnUnpairedSurrogate() throws IOException {
        cluster.run("produce cut --key k --file " + write("cut", "[\"a\\ud83d\"]"));

        assertThat(consumed("cut", " --decode")).containsExactly("k=[\"a\\ud83d\"]");
    }

    @Test
    void rejectsNanForJsonSchema() throws IOException {
        cluster.run("schema register open " + write("open.json", "{\"type\":\"object\",\"properties\":{}}"));

        assertThat(cluster.run(ExitCode.USAGE, "produce open --schema open --file " + write("f", "{\"x\":[NaN]}")))
                .contains("Field 'x[]' is NaN");
    }

    @Test
    void unpacksAFileAndSaysWhatItHasSentOfADamagedOne() throws IOException {
        Path file = directory.resolve("rows.csv.gz");
        try (var out = new GZIPOutputStream(Files.newOutputStream(file))) {
            out.write("\uFEFFid\ta\nk\t€\n".getBytes(UTF_16LE));
        }

        cluster.run("produce packed --format csv --key-column id --file " + file);
        Files.writeString(file, "more", StandardOpenOption.APPEND);

        assertThat(consumed("packed", "")).containsExactly("k={\"id\":\"k\",\"a\":\"€\"}");
        assertThat(cluster.run(ExitCode.USAGE, "produce packed --file " + file))
                .contains("add --format csv", "other bytes follow", "The 2 records before it were sent.");
    }

    @Test
    void sendsABinaryFileOnlyIfItIsAskedTo() throws IOException {
        String produce =
                "produce binary --file " + Files.write(directory.resolve("binary"), new byte[] {-1, 0, '\r', '\n', -2});

        assertThat(cluster.run(ExitCode.USAGE, produce)).contains("it is binary", "Nothing was sent.");
        cluster.run(produce + " --format raw");
        cluster.run(produce + " --format text");

        assertThat(jsonLines("binary"))
                .map(line -> new JsonMapper().readTree(line).path("valueBase64").asText())
                .containsExactly("/wANCv4=", "/wA=", "/g==");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            iso      | --time-field at                                   | {"at": "2020-01-31T13:00:00.5+01:00"}//
            millis   | --time-field a.at --format array                  | [{"a": {"at": 1580472000500}}]
            seconds  | --time-field at --time-unit seconds               | {"at": 1.5804720005E9}
            cells    | --time-column at --format csv --time-zone Etc/GMT-1 | n;At/1;31.01.2020 13:00:00.5
            """)
    void takesTimestampsFromAFieldOnceRetentionKeepsThem(String topic, String options, String lines)
            throws IOException {
        String produce = "produce " + topic + " " + options + " --file " + write("times", lines.replace('/', '\n'));
        String keep = "config set --topic " + topic + " retention.ms=-1";

        assertThat(cluster.run(ExitCode.FAILED, produce)).contains("0 records ", keep);
        cluster.run(keep);
        cluster.run(produce);

        assertThat(jsonLines(topic)).singleElement().asString().contains("\"timestamp\":1580472000500");
    }

    @Test
    void checksOldTimesForAUserWhoMayOnlyWrite(@TempDir Path data) throws IOException {
        Map<String, String> settings = Map.of("super.users", "User:admin", "allow.everyone.if.no.acl.found", "true");
        try (var guarded = new LocalCluster(data, settings)) {
            guarded.run("topic create times.kept --config retention.ms=-1");
            guarded.run("topic create times.week");
            guarded.run("acl add --user ANONYMOUS --write --topic times.kept --topic times.week");
            String options = " --time-field at --file " + write("written", "{\"at\":1580472000500}");
            guarded.run(ExitCode.FAILED, "config list --topic times.week");

            assertThat(guarded.run(ExitCode.FAILED, "produce times.week" + options))
                    .contains("retention would delete it");
            assertThat(guarded.run("produce times.kept" + options)).doesNotContain("retention");
        }
    }

    @Test
    void refusesOldTimesOnlyIfTheTopicDoesNotKeepThem() throws IOException {
        String produce = "produce kept --time-field at --file " + write("kept", "{\"at\":1580472000500}");
        cluster.run("topic create kept --config retention.ms=-1");

        assertThat(cluster.run(produce)).doesNotContain("Warning");
        assertThat(cluster.run(ExitCode.USAGE, "consume kept --until-end --from 1580472000500"))
                .contains("write @1580472000500");
        cluster.run("config set --topic kept message.timestamp.type=LogAppendTime");
        assertThat(cluster.run(ExitCode.FAILED, produce)).contains("message.timestamp.type=CreateTime");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"at": 1580472000}             | --time-unit seconds
            {"at": 2020}                   | no clear unit
            {"at": "2020-01-31 12:00"}     | --time-zone
            {"at": "03/02/2020 12:00Z"}    | --date-order
            {"at": "1969-01-01T00:00:00Z"} | before 1970
            {"at": {"s": 1}}               | must be like
            {"at": null}                   | is empty
            {"ta": 1}                      | no field 'at' for the time
            {"at": 1e9999999999}           | a number is out of range
            {"at": [1}                     | no matching opening bracket. Nothing
            """)
    void refusesATimeThatIsNotClear(String json, String reason) throws IOException {
        assertThat(cluster.run(ExitCode.USAGE, "produce unclear --time-field at --file " + write("unclear", json)))
                .contains("Line 1 is invalid", reason, "Nothing was sent.");
    }

    private Path write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    private List<String> consumed(String topic, String options) {
        return cluster.run("consume " + topic + " --from beginning --until-end --format %k=%v" + options)
                .lines()
                .filter(line -> line.contains("="))
                .toList();
    }
}
