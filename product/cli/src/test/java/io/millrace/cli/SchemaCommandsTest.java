package io.millrace.cli;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.command.Contexts;
import io.millrace.cli.command.ExitCode;
import io.millrace.server.BrokerServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code millrace schema}, and the commands that read and write records with schemas, against one broker and an external registry. */
@Timeout(180)
@Tag("system")
class SchemaCommandsTest {
    private static final InProcessCommands OFFLINE = new InProcessCommands("");
    private static final String ORDER = """
            {"type":"record","name":"Order","fields":[
              {"name":"id","type":"long"},
              {"name":"total","type":{"type":"bytes","logicalType":"decimal","precision":9,"scale":2}}%s]}
            """;
    private static final String MONEY = "syntax = \"proto3\"; message Money { int64 cents = 1; }";
    private static final String PAYMENT = """
            syntax = "proto3";
            import "money.proto";
            message Refund { string reason = 1; }
            message Payment { Money amount = 1; }
            """;

    @TempDir
    static Path files;

    private static BrokerServer broker;
    private static ExternalRegistry external;
    private static InProcessCommands commands;
    private static InProcessCommands remote;
    private static String first;
    private static String second;
    private static String incompatible;

    @BeforeAll
    static void start() throws IOException {
        System.setProperty(
                Contexts.DIRECTORY_PROPERTY, files.resolve("contexts").toString());
        broker = InProcessCommands.broker(files.resolve("data"), Map.of("num.partitions", "1"));
        external = new ExternalRegistry();
        commands = InProcessCommands.of(broker);
        remote = new InProcessCommands("--timeout 60 --registry " + external.urlWithLogin());
        first = file("first.avsc", ORDER.formatted(""));
        second = file("second.avsc", ORDER.formatted(",{\"name\":\"note\",\"type\":\"string\",\"default\":\"\"}"));
        incompatible = file("third.avsc", ORDER.formatted(",{\"name\":\"country\",\"type\":\"string\"}"));
        commands.run("schema register orders-value", first);
        commands.run("schema register orders-key", file("key.avsc", "\"string\""));
        commands.run(
                "produce orders --schema orders-value --key-schema orders-key --key-separator = --null-marker -",
                "--file",
                file("orders.txt", "17={\"id\":1,\"total\":9.5}\r\n\r\no-2={\"id\":2,\"total\":120}\r\no-3=-\r\n"));
    }

    @AfterAll
    static void stop() {
        System.clearProperty(Contexts.DIRECTORY_PROPERTY);
        external.close();
        broker.close();
    }

    private static String file(String name, String text) throws IOException {
        return Files.writeString(files.resolve(name), text).toString();
    }

    @Test
    void registersListsShowsAndComparesVersions() throws IOException {
        String fromWindows = Files.writeString(
                        files.resolve("saved.txt"),
                        '\uFEFF' + ORDER.formatted("").replace("\n", "\r\n"),
                        UTF_16LE)
                .toString();

        assertThat(commands.run("schema register a/b", first)).isEqualTo("Registered version 1 of a/b (Avro, id 1).\n");
        assertThat(commands.run("schema register a/b --json", fromWindows))
                .contains("\"version\":1", "\"created\":false");
        assertThat(commands.run("schema diff a/b", second)).contains("+      \"name\": \"note\",");
        commands.run("schema register a/b", second);
        assertThat(commands.run(ExitCode.FAILED, "schema register a/b", incompatible))
                .contains("'country'");

        assertThat(commands.run("schema list --prefix a/")).containsPattern("\na/b +AVRO +2 +\\d+ +2 +BACKWARD\n$");
        assertThat(commands.run("schema list a/b --json").lines()).hasSize(2);
        assertThat(commands.run("schema show a/b --version 1"))
                .contains("\"name\": \"total\"")
                .doesNotContain("note");
        assertThat(commands.run("schema show --id 1")).contains("a/b", "orders-value", "\"name\": \"total\"");
        assertThat(commands.run("schema diff a/b")).startsWith("--- version 1\n+++ version 2\n@@ -");
        assertThat(commands.run("schema diff a/b --from 1 --json", fromWindows)).contains("\"changed\":false");
        assertThat(commands.run("__complete schema show", "a/")).isEqualTo("a/b\n");
        assertThat(commands.run(ExitCode.NOT_FOUND, "schema show a/c")).contains("millrace schema list");
        assertThat(commands.run(ExitCode.NOT_FOUND, "schema show a/b --version 9"))
                .contains("millrace schema list a/b");
    }

    @Test
    void ambiguousFileHasTheFormatOfItsSubject() throws IOException {
        String text = file("text.json", "{\"type\":\"string\"}");

        assertThat(commands.run(ExitCode.USAGE, "schema register note", text)).contains("--type");
        commands.run("schema register note --type json", text);
        assertThat(commands.run("schema register note --json", text)).contains("\"created\":false");
    }

    @Test
    void registerNamesThePermissionToWrite() {
        assertThat(remote.run(ExitCode.FAILED, "schema register forbidden", first))
                .contains("WRITE");
    }

    @Test
    void writesAndReadsRecordsWithAJsonSchema() throws IOException {
        commands.run("schema register users-value", file("user.json", "{\"type\":\"object\",\"required\":[\"name\"]}"));
        String lines = file("users.txt", "{\"name\":\"Zoë\",\"rate\":1.00000000000000000001}\n{\"rate\":1}\n");

        assertThat(commands.run(ExitCode.USAGE, "produce users --schema users-value", "--file", lines))
                .contains("Line 2 ", "name");
        assertThat(commands.run("consume users -e -d --where value.rate<2"))
                .isEqualTo("{\"name\":\"Zoë\",\"rate\":1.00000000000000000001}\n");
    }

    @Test
    void deletesSoftlyAndPermanently() {
        remote.run("schema register old", first);
        remote.run("schema register old", second);

        assertThat(remote.run("schema delete old --version latest")).startsWith("Deleted version 2 of old.");
        assertThat(remote.run("schema list old --deleted")).containsPattern("1 .* active .*\n +2 .* deleted");
        assertThat(remote.run(ExitCode.NOT_FOUND, "schema delete old --version 2"))
                .contains("--permanent");
        assertThat(remote.run("schema delete old --version 2 --permanent")).contains("permanently");
        assertThat(remote.run("schema delete old --permanent --json")).contains("\"versions\":[1]");
        remote.run(ExitCode.NOT_FOUND, "schema list old --deleted");
        remote.run(ExitCode.NOT_FOUND, "schema delete old");
    }

    @Test
    void checkHasAnExitCodeForEachResultAndRegistersNothing() throws IOException {
        String invalid = file("invalid.avsc", ORDER.formatted(",{\"name\":\"x\",\"type\":\"strng\"}"));

        assertThat(remote.run("schema check checked", first)).contains("does not exist yet");
        assertThat(remote.run("schema check checked --version latest", first)).contains("does not exist yet");
        assertThat(remote.run(ExitCode.USAGE, "schema check checked", invalid)).contains("invalid.avsc", "strng");
        remote.run("schema register checked", first);
        remote.run("schema check checked", second);
        assertThat(remote.run(ExitCode.FAILED, "schema check checked --json", incompatible))
                .contains("\"compatible\":false", "'country'");
        remote.run(ExitCode.USAGE, "schema check checked", invalid);
        remote.run(ExitCode.NOT_FOUND, "schema check checked --version 2", second);
        remote.run(ExitCode.NOT_FOUND, "schema check checked missing.avsc");
        OFFLINE.run(ExitCode.UNREACHABLE, "schema check checked --registry " + external.url() + "/down", second);
        assertThat(OFFLINE.run(ExitCode.UNREACHABLE, "schema check checked --registry " + external.url(), second))
                .contains("basic.auth.user.info");
    }

    @Test
    void checkFollowsTheCompatibilityLevel() {
        remote.run("schema register leveled", first);

        assertThat(remote.run("schema compatibility leveled --set forward")).contains("is now FORWARD.");
        assertThat(remote.run("schema compatibility leveled --json")).contains("\"FORWARD\",\"default\":false");
        remote.run("schema check leveled", incompatible);
        assertThat(remote.run("schema compatibility leveled --reset")).contains("BACKWARD, the default");
        remote.run(ExitCode.FAILED, "schema check leveled", incompatible);
    }

    @Test
    void checksFilesWithoutABroker() throws IOException {
        OFFLINE.run("schema check", second, "--against", first);
        assertThat(OFFLINE.run(ExitCode.FAILED, "schema check", incompatible, "--against", first))
                .contains("'country'");
        OFFLINE.run("schema check --level forward", incompatible, "--against", first);
        OFFLINE.run(
                ExitCode.FAILED,
                "schema check --level full_transitive",
                first,
                "--against",
                incompatible,
                "--against",
                second);
        OFFLINE.run(
                ExitCode.FAILED,
                "schema check",
                file("changed.proto", PAYMENT.replace("Money amount", "int32 amount")),
                "--against",
                file("released.proto", PAYMENT),
                "--import",
                "money.proto=" + file("imported.proto", MONEY));
    }

    @Test
    void checkAcceptsAnInvalidDefaultOnlyInTheEarlierFile() throws IOException {
        String faulty =
                file("faulty.avsc", ORDER.formatted(",{\"name\":\"note\",\"type\":\"string\",\"default\":null}"));

        assertThat(OFFLINE.run("schema check", second, "--against", faulty)).contains("is compatible");
        OFFLINE.run(ExitCode.USAGE, "schema check", faulty, "--against", second);
    }

    @Test
    void consumeDecodesOnlyByOption() {
        assertThat(commands.run("consume orders -n 1 --json")).contains("\"valueBase64\":\"AAAAAAECBAO2\"");
        assertThat(commands.run("consume orders -e --decode --keys"))
                .isEqualTo("17\t{\"id\":1,\"total\":9.50}\no-2\t{\"id\":2,\"total\":120.00}\no-3\tnull\n");
        assertThat(commands.run("consume orders -n 1 --decode --json"))
                .contains("\"key\":\"17\",\"keySchemaId\":2,\"value\":{\"id\":1,\"total\":9.50},\"valueSchemaId\":1");
        assertThat(commands.run("consume orders -n 1 --key-decoder auto --value-decoder hex --format %k:%v:%V"))
                .isEqualTo("17:0000000001020403b6:9\n");
        assertThat(commands.run("consume orders -n 1 --value-decoder int32 --json"))
                .contains("\"valueBase64\"", "\"valueError\":\"A 32-bit integer has 4 bytes, not 9\"");
    }

    @Test
    void filtersReadDecodedFields() {
        assertThat(commands.run("consume orders -e --format %o --where value.total>100&&key=='o-2'"))
                .isEqualTo("1\n");
        assertThat(commands.run("consume orders -e --format %o --decode --key o-2 --contains 120.00"))
                .isEqualTo("1\n");
    }

    @Test
    void failsIfTheRegistryIsNeededAndUnavailable() {
        String down = " --registry " + external.url() + "/down";

        assertThat(commands.run(ExitCode.UNREACHABLE, "consume orders -e --where value.id==1" + down))
                .contains("Cannot read schema 1", "503");
        assertThat(commands.run(ExitCode.UNREACHABLE, "consume orders -e --decode --json --group g" + down))
                .startsWith("millrace: Cannot read schema");
        assertThat(commands.run("consume orders -e --format %o --group g" + down))
                .isEqualTo("0\n1\n2\n");
        assertThat(commands.run(
                        ExitCode.UNREACHABLE,
                        "replay orders --into orders --dry-run --where offset==0?true:value.id==2" + down))
                .contains("sends 1 record from orders to orders, then stopped");
    }

    @Test
    void namesRecordsWithAnUnknownSchema() throws IOException {
        commands.run(
                "produce foreign --format json", "--file", file("foreign.json", "{\"valueBase64\":\"AAAAA+cCBAO2\"}"));

        assertThat(commands.run("consume foreign -e --decode"))
                .contains("base64:AAAAA+cCBAO2", "Schema 999 is not in the registry");
        assertThat(commands.run(ExitCode.FAILED, "consume foreign -e --where value.id==1"))
                .contains("skipped 1 record", "Schema 999 is not in the registry", "--registry URL");
    }

    @Test
    void replayShowsDecodedRecordsAndCopiesTheirBytes() {
        commands.run("topic create again");

        assertThat(commands.run("replay orders --into again --show --where value.id==2"))
                .contains("\to-2\t{\"id\":2,\"total\":120.00}\n", "Sent 1 record");
        assertThat(commands.run("consume again -e --keys")).isEqualTo(commands.run("consume orders -f 1 -n 1 --keys"));
    }

    @Test
    void produceNamesTheBadLineAndWhatWasSentBefore() throws IOException {
        String lines = file("bad.txt", "{\"id\":1,\"total\":1}\n{\"id\":\"x\",\"total\":1}\n{\"id\":3,\"total\":1}\n");

        assertThat(commands.run(ExitCode.USAGE, "produce partial --schema orders-value", "--file", lines))
                .contains("1 record ", "Line 2 ", "version 1 of orders-value", "'id'");
        commands.run(ExitCode.NOT_FOUND, "produce partial --schema missing", "--file", lines);
        commands.run(ExitCode.NOT_FOUND, "produce partial --schema orders-value --schema-version 2", "--file", lines);
    }

    @Test
    void decodedOutputIsEncodedAgainOnlyWithItsSchemas() throws IOException {
        String staleId = "\"headers\":{\"__value_schema_id\":\"\\u0000\\u0000\\u0000\\u0003\\u0001\"}";
        String decoded = file(
                "decoded.json",
                commands.run("consume orders -e --decode --json")
                        .replaceFirst("\"headers\":\\[]", staleId.replace("\\", "\\\\")));

        assertThat(commands.run(ExitCode.USAGE, "produce copy --format json", "--file", decoded))
                .contains("--key-schema");
        commands.run("produce copy --format json --schema orders-value --key-schema orders-key", "--file", decoded);

        assertThat(commands.run("consume copy -e --keys --headers"))
                .isEqualTo(commands.run("consume orders -e --keys --headers"));
    }

    @Test
    void usesProtobufWithReferencesFromTheRegistryOfAContext() throws IOException {
        OFFLINE.run("context set outside -X basic.auth.user.info=" + ExternalRegistry.LOGIN + " -b "
                + InProcessCommands.address(broker) + " --registry " + external.url());
        var outside = new InProcessCommands("--timeout 60 --context outside");
        outside.run("schema register money", file("money.proto", MONEY));
        outside.run("schema register payments-value -r money.proto=money", file("payment", PAYMENT));
        outside.run(
                "produce payments --schema payments-value --message Payment",
                "--file",
                file("payments.txt", "{\"amount\":{\"cents\":5}}"));

        assertThat(outside.run("consume payments -e -d")).isEqualTo("{\"amount\":{\"cents\":5}}\n");
        assertThat(outside.run("schema show payments-value")).contains("Reference: money.proto=money:1");
        assertThat(outside.run("schema list --prefix pay")).isEqualTo("SUBJECT\npayments-value\n");
        assertThat(OFFLINE.run("context list")).contains(external.url()).doesNotContain("s3cret");
        assertThat(outside.run(ExitCode.FAILED, "schema list --registry " + external.url() + "/other"))
                .as("the login goes only to the saved URL")
                .contains("Unauthorized");
    }
}
