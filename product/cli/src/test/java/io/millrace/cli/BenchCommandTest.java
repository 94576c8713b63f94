package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.command.ExitCode;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
class BenchCommandTest {
    @TempDir
    Path data;

    @Test
    void stopsAtTheSizeLimitAndLeavesNoTopicAlsoAfterAFailure() throws Exception {
        try (var broker = InProcessCommands.broker(data, Map.of("max.incremental.fetch.session.cache.slots", "0"))) {
            var commands = InProcessCommands.of(broker);

            assertThat(commands.run("bench --max-megabytes 1 --batch-size 10000 --warmup 600 --duration 600 --json"))
                    .contains(
                            "ended early",
                            "\"recordsPerBatch\":90,",
                            "\"checkedRecords\":9090,",
                            "\"durability\":\"disk\"",
                            "\"unacknowledgedBatches\":0,");
            assertThat(commands.run(ExitCode.FAILED, "bench --config max.message.bytes=1000"))
                    .contains("Lower --batch-size");

            assertThat(commands.run("topic list") + commands.run("topic deleted"))
                    .doesNotContain("millrace-bench");
        }
    }

    @Test
    void waitsForAThrottleThatIsLongerThanTheRequestTimeout() throws Exception {
        try (var broker = InProcessCommands.broker(data, Map.of())) {
            var commands = InProcessCommands.of(broker);
            commands.run("quota set --default-client-id --produce 1000");

            // The first batch exceeds the burst by eight seconds.
            assertThat(
                            commands.run(
                                    "bench --partitions 1 --batch-size 18000 --warmup 1 --duration 1 --json -X request.timeout.ms=6000"))
                    .contains("\"limit\":\"quota\"", "\"unacknowledgedBatches\":0,");
        }
    }

    @Test
    void namesItsTopicWithoutWaitingForAFailoverIfAllBrokersAreDown() throws Exception {
        var output = new StringWriter();
        CompletableFuture<Integer> bench;
        try (var broker = InProcessCommands.broker(data, Map.of())) {
            bench = InProcessCommands.of(broker)
                    .start(
                            "bench --batch-size 500 --partitions 1 --duration 600 -X request.timeout.ms=10000 -X default.api.timeout.ms=10000",
                            new PrintWriter(output));
            InProcessCommands.eventually(() -> assertThat(output.toString()).contains("Partitions: 1"));
        }

        assertThat(bench.get(2, TimeUnit.MINUTES)).as(output::toString).isEqualTo(ExitCode.UNREACHABLE);
        assertThat(output.toString()).contains("any more", "topic delete --now millrace-bench-");
    }

    @Test
    void failsEachMeasurementWhoseRecordsAreRejected() throws Exception {
        try (var broker = InProcessCommands.broker(data, Map.of("message.max.bytes", "100000"))) {
            for (String command : List.of("produce --rate 1", "latency --rate 1", "consume --megabytes 1")) {
                assertThat(InProcessCommands.of(broker)
                                .run(ExitCode.FAILED, "bench " + command + " --partitions 1 --record-size 300000"))
                        .contains("rejected a record");
            }
        }
    }

    @Test
    void logsInOverTlsAndAgainWhenTheSessionExpires() throws Exception {
        try (var broker = InProcessCommands.broker(
                data, Map.of("listen", "SASL_SSL://127.0.0.1:0", "connections.max.reauth.ms", "3000"))) {
            assertThat(InProcessCommands.of(broker)
                            .run(
                                    "bench --partitions 1 --batch-size 50000 --warmup 0 --duration 8",
                                    "--client-config",
                                    data.resolve("client.properties").toString()))
                    .contains("checksums match")
                    .doesNotContain("no response");
        }
    }

    @Test
    void failsIfTheTopicHasRecordsOfAnotherClient(@TempDir Path input) throws Exception {
        try (var broker = InProcessCommands.broker(data, Map.of())) {
            var commands = InProcessCommands.of(broker);
            var output = new StringWriter();
            var bench = commands.start("bench --batch-size 500 --partitions 1 --duration 120", new PrintWriter(output));
            InProcessCommands.eventually(() -> assertThat(output.toString()).contains("Partitions: 1"));
            String topic = commands.run("topic list").replaceFirst("(?s).*(millrace-bench\\S+).*", "$1");

            commands.run(
                    "produce " + topic + " --acks 1",
                    "--file",
                    Files.writeString(input.resolve("line"), "x").toString());

            assertThat(bench.get()).isEqualTo(ExitCode.FAILED);
            assertThat(output.toString())
                    .contains("The check of the records has failed")
                    .doesNotContain("checksums match");
        }
    }
}
