package io.millrace.compat.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.JavaClients;
import io.millrace.compat.Prerequisite;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands of {@code millrace} that have no equal among Kafka's tools. */
class CommandsIT {
    @RegisterExtension
    static final BrokerUnderTest BROKER = BrokerUnderTest.shared();

    private static List<String> commandLine(String... arguments) {
        var command =
                new ArrayList<>(List.of(Checkout.root().resolve("millrace").toString()));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--timeout", "60", "--bootstrap", BROKER.bootstrap()));
        return command;
    }

    private static ForkedCommand.Result run(String... arguments) {
        return ForkedCommand.of(commandLine(arguments)).run().assertSucceeded();
    }

    private static JsonNode bench(String... arguments) throws IOException {
        var command = new ArrayList<>(List.of("bench"));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--duration", "1", "--warmup", "0", "--json"));
        return new ObjectMapper().readTree(run(command.toArray(String[]::new)).out());
    }

    @Test
    void benchCountsWhatTheBrokerAcceptsAndDeliversAndLeavesNoTopic() throws IOException {
        var produced = bench("produce", "--rate", "100", "--partitions", "1");
        assertThat(produced.path("records").asInt()).isEqualTo(100);
        assertThat(produced.path("bytes").asInt()).isEqualTo(100 * 1024);
        assertThat(produced.path("latencyMs").path("p50").asDouble()).isPositive();

        var delivered = bench("latency", "--rate", "100", "--record-size", "100");
        assertThat(delivered.path("records").asInt()).isEqualTo(100);
        assertThat(delivered.path("latencyMs").path("max").asDouble()).isPositive();

        var consumed = bench("consume", "--megabytes", "1");
        assertThat(consumed.path("recordsPerSecond").asLong()).isPositive();

        try (var admin = new JavaClients(BROKER.bootstrap()).admin()) {
            assertThat(JavaClients.done(admin.listTopics().names())).noneMatch(name -> name.contains("bench"));
        }
    }

    @Test
    void benchDeletesItsTopicAfterASignal() {
        var bench = ForkedCommand.of(commandLine("bench", "--batch-size", "500", "--warmup", "600"))
                .start();
        try {
            await().atMost(Duration.ofMinutes(2)).until(() -> bench.outSoFar().contains("Partitions"));
        } finally {
            bench.process().destroy();
        }

        assertThat(bench.result(Duration.ofMinutes(2)).assertFailed().err()).contains("Stopped before");
        assertThat(run("topic", "list").out() + run("topic", "deleted").out()).doesNotContain("millrace-bench");
    }

    /** The load lasts long enough for a second with records, also if a process pauses. */
    @Test
    void benchShowsEachSecondInATerminal() {
        Prerequisite.command("script");
        String bench = commandLine("bench", "produce", "--rate", "100", "--duration", "12", "--warmup", "0").stream()
                .map(word -> "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));

        var terminal = ForkedCommand.of("script", "--quiet", "--return", "--command", bench, "/dev/null")
                .run()
                .assertSucceeded();

        assertThat(terminal.out()).containsPattern("\r[\\d,]+ records/s, .*p99");
    }

    /** Classes from jars would add a third to the time of a short command. */
    @Test
    void topicListLoadsTheKafkaClientFromTheAotCache() {
        var loaded = ForkedCommand.of(commandLine("topic", "list"))
                .environment("MILLRACE_JAVA_OPTS", "-Xlog:class+load")
                .run()
                .assertSucceeded();
        assertThat(loaded.out())
                .contains(" org.apache.kafka.clients.admin.KafkaAdminClient source: shared objects file");
    }

    /** The JVM loads all classes of the AOT cache, so this also covers what the broker uses in the training run. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void brokerStartsWithoutTheObjectMapperOfJacksonAndTheAwsSdk(
            boolean hasStore, @TempDir Path data, @TempDir Path store) {
        var broker = ForkedCommand.of(
                        Checkout.root().resolve("millrace").toString(),
                        "start",
                        "--data",
                        data.toString(),
                        "--listen",
                        "127.0.0.1:0")
                .environment("MILLRACE_CONSOLE_LISTEN", "127.0.0.1:0")
                .environment(
                        "MILLRACE_REMOTE_STORAGE_URL", hasStore ? store.toUri().toString() : "")
                .environment("MILLRACE_JAVA_OPTS", "-Xlog:class+load")
                .start();
        try {
            await().atMost(Duration.ofMinutes(2))
                    .until(() ->
                            !broker.process().isAlive() || broker.outSoFar().contains("Console: "));
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> !hasStore || broker.outSoFar().contains("$FileRange"));
            assertThat(broker.outSoFar().lines())
                    .anyMatch(line -> line.contains("Console: "))
                    .noneMatch(line -> line.contains("software.amazon"))
                    .noneMatch(line -> line.contains("jackson.databind.ObjectMapper"));
        } finally {
            broker.process().destroyForcibly().onExit().join();
        }
    }

    @Test
    void configShowsWhereAValueWasSet() {
        String topic = new JavaClients(BROKER.bootstrap()).createTopic("configured", 1);
        run("config", "set", "retention.ms=3600000", "--topic", topic);
        assertThat(run("config", "list", "--topic", topic, "--json").lines())
                .containsExactly("{\"key\":\"retention.ms\",\"value\":\"3600000\",\"source\":\"topic\"}");
        run("config", "reset", "retention.ms", "--topic", topic);
        assertThat(run("config", "get", "retention.ms", "--topic", topic, "--json")
                        .out())
                .contains("\"source\":\"configuration file\""); // log.retention.ms of this broker
        assertThat(run("config", "get", "log.retention.ms").lines()).containsExactly("-1");
    }

    /** The input of a forked command is a file. */
    @Test
    void produceChecksCopiesInARedirectedFile() {
        var clients = new JavaClients(BROKER.bootstrap());
        String topic = clients.createTopic("redirected", 2);
        run("config", "set", "--topic", topic, "cleanup.policy=compact", "--yes");
        var produce = ForkedCommand.of(commandLine("produce", topic, "--format", "json", "--partitioner", "murmur2"));
        String copy = "{\"key\":\"k\",\"value\":\"v\",\"partition\":%d,\"offset\":0}\n";

        assertThat(produce.input(copy.formatted(0) + copy.formatted(1)).run().err())
                .contains("earlier from partition 0");
        produce.input(copy.formatted(0) + copy.formatted(0)).run().assertSucceeded();

        assertThat(run("consume", topic, "--until-end").lines()).containsExactly("v", "v");
    }

    @Test
    void topicPurgeDeletesOnlyOldRecords() {
        var clients = new JavaClients(BROKER.bootstrap());
        String topic = clients.createTopic("purged", 1);
        run("config", "set", "--topic", topic, "retention.ms=-1").assertSucceeded();
        String address = BROKER.bootstrap();
        ForkedCommand.of(
                        Checkout.root().resolve("millrace").toString(),
                        "produce",
                        topic,
                        "--format",
                        "json",
                        "--bootstrap",
                        address)
                .input("{\"value\":\"old\",\"timestamp\":1000}\n{\"value\":\"new\"}\n")
                .run()
                .assertSucceeded();
        assertThat(run("topic", "purge", topic, "--before", "1h").out()).startsWith("Purged 1 offset ");
        assertThat(clients.readAll(topic, 1))
                .hasSize(1)
                .allMatch(each -> each.value().equals("new"));
        run("topic", "purge", topic);
        assertThat(clients.readAll(topic, 1)).isEmpty();
    }
}
