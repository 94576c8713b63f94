package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.command.ExitCode;
import io.millrace.server.BrokerConfig;
import io.millrace.server.BrokerServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Topics from a file at the start, units in settings, the replication factor, and reading several topics or with a schema from a file. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("system")
class TopicOptionsTest {
    private BrokerServer broker;
    private InProcessCommands commands = new InProcessCommands("");
    private Path directory = Path.of("");

    @BeforeAll
    void start(@TempDir Path data) throws IOException {
        directory = data;
        broker = InProcessCommands.broker(data.resolve("a"), Map.of());
        commands = new InProcessCommands("--timeout 60 --bootstrap-server " + InProcessCommands.address(broker));
    }

    @AfterAll
    void close() {
        broker.close();
    }

    private Path file(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    private void send(String topic, byte[] value) throws IOException {
        commands.run("produce " + topic + " --format raw --file " + Files.write(directory.resolve("record"), value));
    }

    @Test
    void takesTimesAndSizesWithUnits() {
        commands.run("topic create units -c retention.ms=7d -c retention.bytes=-1");
        commands.run("topic alter units -c segment.bytes=10M");

        assertThat(commands.run("topic describe units"))
                .contains("{retention.bytes=-1, retention.ms=604800000, segment.bytes=10485760}");
        assertThat(commands.run(ExitCode.USAGE, "topic alter units -c retention.ms=7days"))
                .contains("such as 30s", "'7days'");
    }

    @Test
    void raisesAndLowersTheReplicationFactorWithoutPinningTheTopic() throws IOException {
        try (var first = InProcessCommands.broker(directory.resolve("b"), Map.of())) {
            var cluster = InProcessCommands.of(first);
            try (var _ = InProcessCommands.broker(
                    directory.resolve("c"), Map.of("join", InProcessCommands.address(first)))) {
                InProcessCommands.eventually(() -> cluster.run("topic create on-both --replication-factor 2"));
                cluster.run("topic create copied --partitions 2 --replication-factor 1");
                cluster.run("produce copied --file " + file("line", "kept"));
                assertThat(cluster.run(ExitCode.FAILED, "topic alter copied --replication-factor 3"))
                        .contains("Too few brokers");
                InProcessCommands.eventually(
                        () -> assertThat(cluster.run("topic alter copied --replication-factor 2 --dry-run"))
                                .contains("from 1 to 2", "2 replica(s) to copy"));
                assertThat(cluster.run("topic list")).containsPattern("copied +2 +1\n");

                cluster.run("topic alter copied --replication-factor 2 --throttle 10");
                InProcessCommands.eventually(() -> assertThat(cluster.run("topic describe copied"))
                        .containsPattern("(?s)( \\d,\\d +\\d,\\d .*){2}")
                        .doesNotContain("Pinned"));

                InProcessCommands.eventually(() -> cluster.run("topic alter copied --replication-factor 1"));
                InProcessCommands.eventually(
                        () -> assertThat(cluster.run("topic list")).containsPattern("copied +2 +1\n"));
                assertThat(cluster.run("consume copied --until-end")).isEqualTo("kept\n");
            }
        }
    }

    @Test
    void createsMissingTopicsAtTheStartAndChangesNoOthers() throws IOException {
        commands.run("topic create present --partitions 2");
        Path topics = file(
                "topics.yaml",
                "topics: {present: {partitions: 1}, wide: {replicationFactor: 3}, fresh: {partitions: 3, config: {retention.ms: 1h}}}");

        createAtStart(topics, broker, directory.resolve("a"));

        assertThat(commands.run("topic list"))
                .containsPattern("present +2")
                .containsPattern("fresh +3")
                .doesNotContain("wide");
        assertThat(commands.run("topic describe fresh")).contains("retention.ms=3600000");
        Path invalid = file("invalid.yaml", "topics: {tiny: {config: {segment.bytes: 1}}}");
        assertThatThrownBy(() -> createAtStart(invalid, broker, directory.resolve("a")))
                .hasMessageContaining("cannot create the topic tiny");
        Path foreign = file("foreign.yaml", "{cluster: prod, topics: {fresh: {}}}");
        assertThatThrownBy(() -> createAtStart(foreign, broker, directory.resolve("a")))
                .hasMessageContaining("for the cluster 'prod'");
    }

    @Test
    void createsTopicsWithTheFirstUsersLoginAlthoughTheAdvertisedPortIsClosed() throws IOException {
        Path data = directory.resolve("secured");
        try (var secured = InProcessCommands.broker(
                data, Map.of("listen", "SASL_SSL://127.0.0.1:0", "advertised.listeners", "SASL_SSL://localhost:1"))) {
            createAtStart(file("secured.yaml", "topics: {orders: {}}"), secured, data);

            assertThat(secured.image().topic("orders")).isPresent();
        }
    }

    private static void createAtStart(Path file, BrokerServer started, Path data) {
        StartTopics.read(
                        StartOptions.parse(List.of("--topics", file.toString())).topicFiles())
                .create(BrokerConfig.of(Map.of(), Map.of(), Map.of("data.dir", data.toString())), started);
    }

    @Test
    void readsSeveralTopicsByNameOrPattern() throws IOException {
        for (String topic : List.of("eu-1", "eu-2", "not-eu-3")) {
            send(topic, Utils.utf8(topic));
        }

        assertThat(commands.run("consume eu-1 not-eu-3 eu-1 -e").lines()).containsExactlyInAnyOrder("eu-1", "not-eu-3");
        assertThat(commands.run("consume --include eu-.* -e --group europe").lines())
                .containsExactlyInAnyOrder("eu-1", "eu-2");
        assertThat(commands.run("consume --include eu-2|__.* -e --metadata")).matches("eu-2\t0:0\t.*\teu-2\n");
        assertThat(commands.run(ExitCode.NOT_FOUND, "consume eu-1 none -e")).contains("Topic 'none'");
        assertThat(commands.run(ExitCode.NOT_FOUND, "consume --include eu")).contains("No topic matches");
        assertThat(commands.run(ExitCode.USAGE, "consume --include *eu")).contains("regular expression");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " --group followers"})
    void readsAllRecordsOfAMatchingTopicThatIsCreatedLater(String options) throws IOException {
        String prefix = "later" + options.length();
        send(prefix + "-old", Utils.utf8("skipped"));
        send(prefix + "-old", Utils.utf8("old"));
        var text = new StringWriter();
        var consume = commands.start(
                "consume --from -1 --count 3 --include " + prefix + "-.*" + options, new PrintWriter(text));
        InProcessCommands.eventually(() -> assertThat(text.toString()).isEqualTo("old\n"));

        commands.run("produce " + prefix + "-new --file " + file("lines", "a\nb\n"));

        assertThat(consume.join()).isEqualTo(ExitCode.DONE);
        assertThat(text.toString()).isEqualTo("old\na\nb\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " --group growing"})
    void readsAllRecordsOfAPartitionThatIsAddedLater(String options) throws IOException {
        String topic = "grows" + options.length();
        commands.run("topic create " + topic + " -p 1");
        send(topic, Utils.utf8("old"));
        var text = new StringWriter();
        var consume = commands.start("consume " + topic + " --from -1 --count 3" + options, new PrintWriter(text));
        InProcessCommands.eventually(() -> assertThat(text.toString()).isEqualTo("old\n"));

        commands.run("topic alter " + topic + " -p 2");
        commands.run("produce " + topic + " -p 1 --file " + file("lines", "a\nb\n"));

        assertThat(consume.join()).isEqualTo(ExitCode.DONE);
        assertThat(text.toString()).isEqualTo("old\na\nb\n");
    }

    @Test
    void previewsNameWhatTheRealCommandRefuses() {
        commands.run("topic create table -c cleanup.policy=compact");

        assertThat(commands.run(ExitCode.FAILED, "topic purge table --dry-run")).contains("lacks 'delete'");
        assertThat(commands.run("config set log.retention.ms=7d --dry-run")).contains("-> 604800000");
    }

    @Test
    void warnsOfAPartitionerThatALineOverrides() throws IOException {
        Path lines = file("placed", "{\"key\":\"a\",\"partition\":0}\n");

        assertThat(commands.run("produce placed --format json --partitioner murmur2 --file " + lines))
                .contains("--partitioner");
    }

    @Test
    void decodesAndFiltersAvroWithAFile() throws IOException {
        Path schema = file(
                "n.avsc",
                "{\"type\":\"record\",\"name\":\"N\",\"fields\":[{\"name\":\"a\",\"type\":\"int\"},{\"name\":\"s\",\"type\":\"string\"}]}");
        send("avro", new byte[] {2, 2, 'x'});
        send("avro", new byte[] {0, 0, 0, 0, 7, 4, 2, 'y'});
        send("avro", new byte[] {0, 6, 'a', 'b', 'c'});
        String consume = "consume avro -e --schema-file " + schema;

        assertThat(commands.run(consume).lines())
                .containsExactly("{\"a\":1,\"s\":\"x\"}", "{\"a\":2,\"s\":\"y\"}", "{\"a\":0,\"s\":\"abc\"}");
        assertThat(commands.run(consume + " --where value.a==2 --format %o")).isEqualTo("1\n");

        send("avro", new byte[] {2, 2, 'x', 9});
        assertThat(commands.run(consume + " --from 3")).contains("do not fit " + schema, "base64:");
    }

    @Test
    void decodesTheChosenProtobufMessageWithItsImports() throws IOException {
        Path money = file("money.proto", "syntax = \"proto3\"; message Money { int32 cents = 1; }");
        Path order = file(
                "order.proto",
                "syntax = \"proto3\"; import \"money.proto\"; message Other { string s = 5; } message Order { Money price = 1; }");
        send("protobuf", new byte[] {0, 0, 0, 0, 7, 2, 2, 10, 2, 8, 5});
        send("protobuf", new byte[] {10, 2, 8, 6});
        String consume = "consume protobuf -e --schema-file " + order + " --import money.proto=" + money;

        assertThat(commands.run(consume + " --count 1")).isEqualTo("{\"price\":{\"cents\":5}}\n");
        assertThat(commands.run(consume + " --message Order --from 1")).isEqualTo("{\"price\":{\"cents\":6}}\n");
        assertThat(commands.run(ExitCode.USAGE, consume + " --message None")).contains("None");
    }
}
