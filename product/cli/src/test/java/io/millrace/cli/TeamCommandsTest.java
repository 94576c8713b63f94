package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.command.ExitCode;
import io.millrace.server.BrokerServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sets, lists and copies the limits of prefixes with the commands. */
@Timeout(120)
@Tag("system")
class TeamCommandsTest {
    @Test
    void refusesMistakesWithTheNextStep(@TempDir Path data) throws IOException {
        try (BrokerServer broker = InProcessCommands.broker(data, Map.of())) {
            var commands = InProcessCommands.of(broker);
            Map.of(
                            "--prefix a.* groups=1", "Leave out the '*'",
                            "--prefix a. retention.ms=1d", "min.retention.ms and max.retention.ms",
                            "--prefix a. max.message.bytes=1M", "max.max.message.bytes",
                            "--prefix a. max.cleanup.policy=1", "There is no limit max.cleanup.policy",
                            "--prefix a. max.retention.ms=-1", "To have no limit, remove it",
                            "--prefix a. memory.percent=101", "from 0 to 100",
                            "--prefix a. groups=5d", "needs a value like 20",
                            "--prefix a. --produce 1M", "has no rates",
                            "--prefix a. --user ann groups=1", "Give only --prefix",
                            "--user ann groups=1", "needs --prefix")
                    .forEach((arguments, message) -> assertThat(commands.run(ExitCode.USAGE, "quota set " + arguments))
                            .contains(message));
            commands.run("quota set --prefix a. max.retention.ms=1d");

            assertThat(commands.run(ExitCode.FAILED, "quota set --prefix a. min.retention.ms=2d"))
                    .contains("which is above max.retention.ms=86400000");
            assertThat(commands.run(ExitCode.FAILED, "topic create a.t")).contains("would have retention.ms=604800000");
            commands.run("topic create b.t");
            commands.run("topic delete b.t");
            assertThat(commands.run(ExitCode.FAILED, "topic undelete b.t --as a.t"))
                    .contains("max.retention.ms");
            commands.run("quota remove --prefix a.");
            commands.run("topic create a.t");
            assertThat(commands.run("quota list")).startsWith("No quotas");
        }
    }

    @Test
    void refusesADefaultThatTakesATopicOutOfItsRange(@TempDir Path data) throws IOException {
        try (BrokerServer broker = InProcessCommands.broker(data, Map.of())) {
            var commands = InProcessCommands.of(broker);
            commands.run("topic create a.t");
            commands.run("topic create older.t");
            commands.run("quota set --prefix a. max.retention.ms=30d");
            commands.run("quota set --prefix older. max.retention.ms=1d");

            commands.run("config set log.retention.ms=864000000");
            assertThat(commands.run(ExitCode.FAILED, "config set log.retention.ms=-1"))
                    .contains("the topic a.t would have retention.ms=-1");
            commands.run("config set retention.ms=864000000 --topic a.t");
            commands.run("config set log.retention.ms=-1");
        }
    }

    @Test
    void refusesToStartWithADefaultThatTakesATopicOutOfItsRange(@TempDir Path data) throws IOException {
        try (BrokerServer broker = InProcessCommands.broker(data, Map.of("log.retention.hours", "240"))) {
            var commands = InProcessCommands.of(broker);
            commands.run("topic create a.t");
            commands.run("topic create older.t");
            commands.run("quota set --prefix a. min.retention.ms=8d");
            commands.run("quota set --prefix older. max.retention.ms=1d");
        }

        assertThatThrownBy(() -> InProcessCommands.broker(data, Map.of()).close())
                .hasMessageContainingAll("the topic a.t would have retention.ms=604800000", "topic-defaults");
        InProcessCommands.broker(data, Map.of("log.retention.hours", "240")).close();
        InProcessCommands.broker(data, Map.of("log.retention.hours", "200")).close();
        Files.writeString(data.resolve("meta/topic-defaults"), "log.retention.hours=damaged");
        assertThatThrownBy(() -> InProcessCommands.broker(data, Map.of("log.retention.hours", "200"))
                        .close())
                .hasMessageContainingAll("the topic older.t would have", "delete that file");
        Files.delete(data.resolve("meta/topic-defaults"));
        InProcessCommands.broker(data, Map.of("log.retention.hours", "200")).close();
    }

    @Test
    void restoresATeamThatIsAboveItsLimits(@TempDir Path data) throws IOException {
        Path backup = data.resolve("backup");
        try (BrokerServer source = InProcessCommands.broker(data.resolve("source"), Map.of())) {
            var commands = InProcessCommands.of(source);
            commands.run("topic create a.t -p 3");
            commands.run("produce a.t --file " + Files.writeString(data.resolve("line"), "kept"));
            commands.run("group reset a.g --create --from 0 --topic a.t");
            commands.run("quota set --prefix a. partitions=1 groups=0 stored.bytes=1 max.retention.ms=1d");
            commands.run("backup " + backup);
        }
        try (BrokerServer target = InProcessCommands.broker(data.resolve("target"), Map.of())) {
            var commands = InProcessCommands.of(target);
            commands.run("restore " + backup);

            assertThat(commands.run("consume a.t --until-end")).contains("kept");
            assertThat(commands.run("quota list"))
                    .containsPattern("a. +partitions +1 +3")
                    .containsPattern("a. +groups +0 +1");
        }
    }

    @Test
    void limitsAlsoHoldForTheNamesOfDeadLetters(@TempDir Path data) throws IOException {
        try (BrokerServer broker = InProcessCommands.broker(data.resolve("data"), Map.of())) {
            var commands = InProcessCommands.of(broker);
            Path schema = Files.writeString(data.resolve("schema.avsc"), "\"string\"");
            commands.run("quota set --prefix a. partitions=3 subjects=1 max.retention.ms=30d");
            commands.run("topic create dlq.a.first -p 2");
            commands.run("schema register dlq.a.first " + schema);

            assertThat(commands.run(ExitCode.FAILED, "topic create a.t -p 2")).contains("its topics have 2");
            assertThat(commands.run(ExitCode.FAILED, "topic create dlq.a.t -p 2"))
                    .contains("its topics have 2");
            assertThat(commands.run(ExitCode.FAILED, "topic create dlq.a.t -p 1 -c retention.ms=-1"))
                    .contains("max.retention.ms");
            assertThat(commands.run(ExitCode.FAILED, "schema register dlq.a.t " + schema))
                    .contains("subjects=1, and it has 1");
            assertThat(commands.run("quota list --prefix dlq.a.first"))
                    .containsPattern("a. +partitions +3 +2")
                    .containsPattern("a. +subjects +1 +1");
            commands.run("topic create dlq.b.t -p 4");
        }
    }

    @Test
    void deadLettersWaitUntilTheirPrefixHasRoom(@TempDir Path data) throws IOException {
        try (BrokerServer broker = InProcessCommands.broker(data.resolve("data"), Map.of())) {
            var commands = InProcessCommands.of(broker);
            String job = " --file " + Files.writeString(data.resolve("line"), "job");
            commands.run("queue create a.q --topic a.jobs");
            commands.run("produce a.jobs" + job);
            commands.run("quota set --prefix a. stored.bytes=1");
            InProcessCommands.eventually(() -> assertThat(commands.run(ExitCode.FAILED, "produce a.jobs" + job))
                    .contains("stored.bytes=1"));

            commands.run("consume a.jobs --share a.q --reject --count 1");
            InProcessCommands.eventually(
                    () -> assertThat(commands.run(ExitCode.FAILED, "doctor")).contains("--prefix dlq.a.q"));
            commands.run("quota remove --prefix a.");

            InProcessCommands.eventually(() ->
                    assertThat(commands.run("consume dlq.a.q --until-end")).isEqualTo("job\n"));
        }
    }

    @Test
    void checksAndDryRunsNameTheLimit(@TempDir Path data) throws IOException {
        try (BrokerServer broker = InProcessCommands.broker(data.resolve("data"), Map.of())) {
            var commands = InProcessCommands.of(broker);
            commands.run("topic create a.in a.out -p 1");
            commands.run("produce a.in --file " + Files.writeString(data.resolve("line"), "text"));
            commands.run("quota set --prefix a. partitions=4 groups=0 max.retention.ms=30d max.replication.factor=1");

            Map.of(
                            "topic alter a.in -p 5 --dry-run", "partitions=4",
                            "topic alter a.in -c retention.ms=90d --dry-run", "max.retention.ms",
                            "topic alter a.in --replication-factor 2 --dry-run", "max.replication.factor=1",
                            "config set retention.ms=90d --topic a.in --dry-run", "max.retention.ms",
                            "queue create a.q --topic a.in", "groups=0")
                    .forEach((command, limit) ->
                            assertThat(commands.run(ExitCode.FAILED, command)).contains(limit));
            String query = "SELECT key, value FROM \"a.in\"";
            assertThat(commands.run(ExitCode.FAILED, "sql --into a.out --group a.sql --check", query))
                    .contains("groups=0");
            assertThat(commands.run(ExitCode.FAILED, "sql --into a.out --group a.sql", query))
                    .contains("quota list --prefix a.sql");
        }
    }

    @Test
    void noOtherSettingMakesSegmentsSmallerThanTheirMinimum(@TempDir Path data) throws IOException {
        try (BrokerServer broker = InProcessCommands.broker(data, Map.of())) {
            var commands = InProcessCommands.of(broker);
            commands.run("quota set --prefix a. min.segment.bytes=16M");

            assertThat(commands.run(ExitCode.FAILED, "topic create a.t -c segment.index.bytes=4"))
                    .contains("Reset its segment.index.bytes");
            assertThat(commands.run(ExitCode.FAILED, "topic create a.t -c internal.segment.bytes=100"))
                    .contains("could end at 100 bytes");
            commands.run("topic create a.t -c segment.index.bytes=1048576");
        }
    }

    @Test
    void longSettingsAreValidatedAndLimited(@TempDir Path data) throws IOException {
        try (BrokerServer broker = InProcessCommands.broker(data, Map.of())) {
            var commands = InProcessCommands.of(broker);
            commands.run("topic create a.t b.t -p 1");
            commands.run("quota set --prefix a. partitions=4 groups=4");
            String throttled = "config set leader.replication.throttled.replicas=0:0" + ",1:0".repeat(7_000);

            commands.run(throttled + " --topic b.t");
            assertThat(commands.run(ExitCode.FAILED, throttled + " --topic a.t"))
                    .contains("4296 characters");
            assertThat(commands.run(
                            ExitCode.FAILED,
                            "config set share.delivery.count.limit=" + "0".repeat(5_000) + "5 --group a.g"))
                    .contains("4096 characters");
        }
    }
}
