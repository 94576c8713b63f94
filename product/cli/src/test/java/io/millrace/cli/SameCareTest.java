package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.cli.command.ExitCode;
import io.millrace.metadata.config.keys.ConfigKey;
import io.millrace.metadata.config.keys.TopicConfigs;
import io.millrace.server.BrokerServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Gives the same generated input to a command and to the console. Both must refuse it for the same reason, or describe and store the same change. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("system")
class SameCareTest {
    private static final JsonMapper JSON = new JsonMapper();
    private static final List<String> TIMES =
            List.of("7d", "30", " 2h ", "500ms", "-1", "0", "7 days", "1.5h", "7D", "400d");
    private static final List<String> SIZES = List.of("10M", "1 GiB", "2000000", "-1", "50kb", "1.5G", "ten");
    private static final List<String> OTHERS =
            List.of("true", "false", "1", "0.5", "compact", "delete", "memory", "7d");
    private static final List<String> SPELLINGS =
            List.of("%s", "%s ", " %s", "%s\u200b", "%s*", "User:%s", "group:%s", "%sé", "%s:1", "%s b");

    private final HttpClient http = HttpClient.newHttpClient();
    private final long seed = Long.getLong("seed", 1);
    private Path directory;
    private BrokerServer broker;
    private InProcessCommands commands;

    /** @param text the reason of a refusal, or else the description of the change; empty without one */
    private record Outcome(boolean isRefused, String text) {
        Outcome {
            text = text.replaceFirst("^millrace: ", "")
                    .strip()
                    .replaceFirst("\\.$", "")
                    .replaceAll("\\d+ s ago", "lately");
        }
    }

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        directory = folder;
        broker = InProcessCommands.broker(
                folder.resolve("data"),
                Map.of(
                        "console.listen",
                        "0",
                        "cluster.name",
                        "staging",
                        "listen",
                        "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0"));
        commands = new InProcessCommands("--timeout 60 --bootstrap " + InProcessCommands.address(broker, "PLAINTEXT"));
        Files.writeString(folder.resolve("password"), "secret");
        Files.writeString(folder.resolve("schema.avsc"), "\"string\"");
    }

    @AfterAll
    void stop() {
        http.shutdownNow();
        broker.close();
    }

    @Test
    void agreeOnGeneratedValuesOfEveryKeyOfATopic() {
        var random = new Random(seed);
        commands.run("topic create by-command by-console");
        for (ConfigKey key : TopicConfigs.catalogue().keys()) {
            String name = key.name();
            List<String> values = name.endsWith(".ms") ? TIMES : name.endsWith(".bytes") ? SIZES : OTHERS;
            for (String value :
                    name.equals("retention.ms") ? values : List.of(values.get(random.nextInt(values.size())))) {
                String input = name + '=' + value + ", seed " + seed;
                Map<String, Object> form = Map.of("topic", "by-console", "key", name, "value", value);
                Outcome shown = dryRun("config set --topic by-console", name + '=' + value);
                Outcome asked = preview("configure-topic", form);

                boolean isHarmless = !shown.isRefused() && !shown.text().contains("can lose");
                assertThat(asked).as(input).isIn(shown, isHarmless ? new Outcome(false, "") : shown);
                if (!shown.isRefused()) {
                    commands.run("config set --topic by-command", name + '=' + value);
                    assertThat(console("configure-topic", form).isRefused())
                            .as(input)
                            .isFalse();
                    assertThat(stored("by-console")).as(input).isEqualTo(stored("by-command"));
                }
            }
        }
    }

    private Map<String, String> stored(String topic) {
        return broker.image().configs(new ConfigResource(ConfigResource.Type.TOPIC, topic));
    }

    @Test
    void agreeOnGeneratedNames() {
        for (int i = 0; i < SPELLINGS.size(); i++) {
            String own = SPELLINGS.get(i).formatted("ann" + i);
            String other = SPELLINGS.get(i).formatted("bob" + i);
            List<List<Outcome>> pairs = List.of(
                    List.of(
                            command("user create --password-file " + directory.resolve("password"), own),
                            console("set-user", Map.of("name", other, "password", "secret"))),
                    List.of(
                            command("quota set --produce 1M", "--user", own),
                            console(
                                    "set-quota",
                                    Map.of(
                                            "entity",
                                            Map.of("user", other),
                                            "key",
                                            "producer_byte_rate",
                                            "value",
                                            "1M"))),
                    List.of(
                            command(
                                    "schema register",
                                    own,
                                    directory.resolve("schema.avsc").toString()),
                            console(
                                    "register-schema",
                                    Map.of("subject", other, "type", "AVRO", "schema", "\"string\""))));
            for (List<Outcome> pair : pairs) {
                assertThat(pair.getLast().isRefused())
                        .as("'%s': %s", own, pair)
                        .isEqualTo(pair.getFirst().isRefused());
                if (pair.getLast().isRefused()) {
                    assertThat(pair.getLast().text().replace("bob", "ann"))
                            .isEqualToIgnoringCase(pair.getFirst().text().replace("\\u200b", "\u200b"));
                }
            }
        }
        assertThat(broker.image().users().keySet())
                .filteredOn(name -> name.startsWith("ann"))
                .containsExactlyInAnyOrder("ann0", "ann8:1", "ann9 b");
    }

    @Test
    void agreeOnWhatARemovalDestroys() throws IOException {
        commands.run("topic create used --partitions 1");
        commands.run("produce used --file " + Files.writeString(directory.resolve("records"), "a\nb\n"));
        commands.run("group reset readers --create --topic used --from 1");
        commands.run("user create leaver --password-file " + directory.resolve("password"));
        commands.run("acl add --user leaver --topic used --read");
        Map<String, Object> topic = Map.of("topic", "used", "group", "readers", "partitions", 3);

        assertSame("topic delete used", "delete-topic", topic, "in the cluster staging.\nTopic used is in use. Client");
        assertSame("topic purge used", "purge-topic", topic, "2 offsets");
        assertSame("topic alter used --partitions 3", "add-partitions", topic, "1 -> 3");
        assertSame("group delete readers", "delete-group", topic, "used-0 at offset 1");
        assertSame("group delete readers --topic used", "delete-offsets", topic, "used-0 at offset 1");
        assertSame("user delete leaver --force", "delete-user", Map.of("name", "leaver"), "closes its connections");
        assertSame(
                "acl remove --user leaver",
                "remove-acl",
                Map.of("principal", "User:leaver", "type", "TOPIC", "name", "used", "operation", "READ"),
                "allow read on topic used");
        assertSame(
                "config set retention.ms=30 --topic used",
                "configure-topic",
                Map.of("topic", "used", "key", "retention.ms", "value", "30"),
                "which is 30ms instead of 7d. This can lose records");
        assertSame(
                "config set log.retention.ms=1h",
                "configure-broker",
                Map.of("all", true, "key", "log.retention.ms", "value", "1h"),
                "can lose");
        commands.run("config set cleanup.policy=compact --topic used");
        assertSame("topic purge used", "purge-topic", topic, "Cannot purge");
        assertThat(commands.run("consume used --until-end")).contains("a\nb\n");
    }

    @Test
    void bothRefuseSuperUsersWithoutTheirOwnUserButAcceptThemWithItOrItsGroup() {
        commands.run("user create successor --password-file " + directory.resolve("password"));
        Function<String, Map<String, Object>> form = value -> Map.of("all", true, "key", "super.users", "value", value);

        assertSame(
                "config set super.users=User:successor",
                "configure-broker",
                form.apply("User:successor"),
                "super.users=User:successor;User:ANONYMOUS");
        assertSame(
                "config set super.users=User:ANONYMOUS,User:successor",
                "configure-broker",
                form.apply("User:ANONYMOUS,User:successor"),
                "super.users=User:ANONYMOUS;User:successor instead");
        assertThat(command("config set super.users=User:successor").isRefused()).isTrue();
        assertThat(console("configure-broker", form.apply("User:successor")).isRefused())
                .isTrue();

        assertThat(console("configure-broker", form.apply("User:successor;User:ANONYMOUS"))
                        .isRefused())
                .isFalse();
        commands.run("config set super.users=User:successor --broker " + broker.brokerId());
        commands.run("user groups ANONYMOUS --add ops");
        assertSame("config set super.users=Group:ops", "configure-broker", form.apply("Group:ops"), "-> Group:ops");
    }

    private void assertSame(String command, String change, Map<String, Object> form, String expected) {
        Outcome shown = dryRun(command);
        assertThat(shown.text()).contains(expected);
        assertThat(preview(change, form)).isEqualTo(shown);
    }

    private Outcome command(String line, String... more) {
        var out = new StringWriter();
        var err = new StringWriter();
        boolean isRefused =
                Main.run(commands.arguments(line, more), new PrintWriter(out, true), new PrintWriter(err, true))
                        != ExitCode.DONE;
        return new Outcome(isRefused, (isRefused ? err : out).toString());
    }

    private Outcome dryRun(String line, String... more) {
        Outcome outcome = command(line + " --dry-run --json", more);
        return outcome.isRefused()
                ? outcome
                : new Outcome(false, parse(outcome.text()).path("change").asText());
    }

    private Outcome preview(String change, Map<String, Object> form) {
        Map<String, Object> body = new HashMap<>(form);
        body.put("preview", true);
        return console(change, body);
    }

    private Outcome console(String change, Map<String, Object> form) {
        int port = broker.consoleAddress().join().orElseThrow().getPort();
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/" + change))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(JSON.valueToTree(form).toString()));
        JsonNode answer = parse(http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .join()
                .body());
        return new Outcome(
                answer.has("error"),
                answer.path(answer.has("error") ? "error" : "question").asText(""));
    }

    private static JsonNode parse(String text) {
        try {
            return JSON.readTree(text);
        } catch (IOException e) {
            throw new UncheckedIOException(text, e);
        }
    }
}
