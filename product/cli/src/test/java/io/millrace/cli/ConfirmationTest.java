package io.millrace.cli;

import static io.millrace.cli.CommandTree.name;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandGroup;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.command.ExitCode;
import io.millrace.server.BrokerServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine.Model.CommandSpec;

/** Holds every command in the tree against the rule for changes that cannot be undone. A new command fails here until it is classified. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("system")
class ConfirmationTest {
    /** These change nothing, only add something, or have a command that undoes them. */
    private static final List<String> HARMLESS = names("""
            start, produce, consume, find, replay, sql, export, migrate, backup, restore, doctor, login, logout, whoami, completion, connect,
            topic create, topic list, topic describe, topic top, topic writers, topic pin, topic deleted, topic undelete,
            topic unknown, topic adopt, group list, group describe, group lag, queue create, queue redrive,
            schema register, schema list, schema show, schema check, schema diff, schema compatibility,
            config list, config get, config check, transaction list, transaction describe,
            cluster status, cluster clients, cluster disks, cluster changes, cluster verify, cluster add, cluster key,
            cluster maintenance, cluster safe-to-stop, user create, user list, user groups, acl add, acl list, acl check,
            quota set, quota list, quota remove, standby status, standby trust, log dump, log tail, log verify,
            bench, bench produce, bench consume, bench latency, connect plugin add, connect plugin list,
            connector create, connector list, connector describe, connector offsets, connector pause, connector stop,
            connector resume, connector restart, table create, table status, context set, context use, context list""");

    /** These need more than a single running broker, or files of the user. */
    private static final List<String> WITHOUT_CASE = names("""
            topic discard, topic give-up, cluster upgrade, cluster recover, cluster remove, cluster rebalance, cluster drain,
            connector reset, connector delete, standby create, standby promote, acl activate, apply,
            cluster rotate-key, context delete, connect plugin remove, table delete""");

    private static final String QUESTION = "Continue? [y/N]";

    private BrokerServer broker;
    private InProcessCommands commands = new InProcessCommands("");
    private Path directory = Path.of("");

    /**
     * A change of something that the test has prepared. NAME stands for its name.
     *
     * @param shown a pattern for the description of the change
     * @param state a command whose output shows the change
     */
    private record Case(String arguments, String shown, String state) {}

    private static final Map<String, Case> CASES = Map.ofEntries(
            entry("topic delete", "NAME", "deletes topic NAME.\nTopic NAME is in use", "topic list"),
            entry("topic purge", "NAME", "deletes 1 offset of topic NAME for good", "consume NAME --until-end"),
            entry(
                    "topic alter",
                    "NAME -p 2 -c retention.ms=9999999",
                    "(?s)1 -> 2.*retention.ms: 604800000 -> 9999999",
                    "config get retention.ms --topic NAME"),
            entry(
                    "config set",
                    "retention.ms=1d --topic NAME",
                    "retention.ms: 604800000 -> 86400000",
                    "config get retention.ms --topic NAME"),
            entry(
                    "config reset",
                    "retention.bytes --topic NAME",
                    "retention.bytes: 1073741824 -> default",
                    "config get retention.bytes --topic NAME"),
            entry("group reset", "NAME --from 0", "PREVIOUS\nNAME +0 +0 +1\n", "group describe NAME"),
            entry("group delete", "NAME", "offsets:\n  NAME-0 at offset 1\n", "group list"),
            entry("schema delete", "NAME", "deletes version 1 of NAME", "schema list"),
            entry("transaction abort", "NAME", "fences the producer NAME", "transaction describe NAME --json"),
            entry(
                    "transaction expire",
                    "--prefix NAME --idle 0",
                    "removes 1 transactional id with",
                    "transaction list --json"),
            entry("acl remove", "--user NAME", "This removes:\n.*User:NAME", "acl list"),
            entry("user delete", "NAME --force", "deletes user NAME", "user list"));

    private static Map.Entry<String, Case> entry(String command, String arguments, String shown, String state) {
        return Map.entry(command, new Case(arguments, shown, state));
    }

    @BeforeAll
    void start(@TempDir Path data) throws IOException {
        directory = data;
        broker = InProcessCommands.broker(data.resolve("a"), Map.of());
        commands = InProcessCommands.of(broker);
    }

    @AfterAll
    void close() {
        broker.close();
    }

    private static List<String> names(String text) {
        return List.of(text.split(",\\s+"));
    }

    Stream<Named<CommandSpec>> commandsThatCannotBeUndone() {
        return CommandTree.all()
                .filter(command -> !(command.userObject() instanceof CommandGroup))
                .filter(command -> !HARMLESS.contains(name(command)))
                .map(command -> Named.of(name(command), command));
    }

    @ParameterizedTest
    @MethodSource("commandsThatCannotBeUndone")
    void hasTheOptionsOfTheRule(CommandSpec command) {
        assertThat(command.mixins().values())
                .as("Give the command a Confirmation, or list it as harmless")
                .anyMatch(mixin -> mixin.userObject() instanceof Confirmation);
        assertThat(command.optionsMap()).containsKeys("--dry-run", "--yes", "-y");
        assertThat(CASES.containsKey(name(command)) || WITHOUT_CASE.contains(name(command)))
                .as("Add a case")
                .isTrue();
    }

    Stream<String> commandsWithACase() {
        return CASES.keySet().stream().sorted();
    }

    @ParameterizedTest
    @MethodSource("commandsWithACase")
    void changesNothingInADryRunOrAfterNoButDoesAfterYes(String command) throws IOException {
        Case tried = Objects.requireNonNull(CASES.get(command));
        String name = command.replace(' ', '-');
        prepare(name);
        String line = command + ' ' + tried.arguments().replace("NAME", name);
        String shown = tried.shown().replace("NAME", name);
        String state = tried.state().replace("NAME", name);
        String before = commands.run(state);

        assertThat(commands.run(line + " --dry-run --yes")).containsPattern(shown);
        assertThat(commands.onTerminal("y\n", ExitCode.DONE, line + " --dry-run"))
                .doesNotContain(QUESTION);
        assertThat(commands.onTerminal("n\n", ExitCode.FAILED, line))
                .containsPattern(shown)
                .contains(QUESTION, "Nothing was changed.");
        commands.onTerminal("", ExitCode.FAILED, line);
        assertThat(commands.run(state)).isEqualTo(before);

        assertThat(commands.onTerminal("y\n", ExitCode.DONE, line)).contains(QUESTION);
        InProcessCommands.eventually(() -> assertThat(commands.run(state)).isNotEqualTo(before));
    }

    @Test
    void neitherScriptsNorYesAreAsked() {
        commands.run("topic create scripted agreed");

        assertThat(commands.run("topic delete scripted")).startsWith("Deleted topic");
        assertThat(commands.onTerminal("n\n", ExitCode.DONE, "topic delete agreed --yes"))
                .startsWith("Deleted topic");
    }

    @Test
    void configSetAsksOnlyIfItCanLoseRecords() {
        assertThat(commands.onTerminal("n\n", ExitCode.DONE, "config set log.cleaner.threads=2"))
                .doesNotContain(QUESTION);
        assertThat(commands.onTerminal("n\n", ExitCode.FAILED, "config set log.retention.ms=1000"))
                .contains("This changes all brokers", QUESTION);
    }

    @Test
    void applyAsksOnlyBeforeRemovals() throws IOException {
        Path file = directory.resolve("applied.yaml");
        String topic = "topics:\n  applied:\n    partitions: 1\n    config:\n      retention.ms: ";
        String apply = "apply " + file + " --allow-removal";
        Files.writeString(file, topic + "7d\n");
        assertThat(commands.onTerminal("n\n", ExitCode.DONE, apply)).doesNotContain(QUESTION);

        Files.writeString(file, topic + "1d\n");
        assertThat(commands.onTerminal("n\n", ExitCode.FAILED, apply)).contains("REMOVES", QUESTION);
        assertThat(commands.run("config get retention.ms --topic applied")).contains("604800000");
        assertThat(commands.onTerminal("y\n", ExitCode.DONE, apply)).contains("1 done");
    }

    @Test
    void movesReplicasOnlyWithConsent() throws IOException {
        var settings = new HashMap<>(Map.of("auto.balance.enable", "false", "auto.replication.enable", "false"));
        try (var first = InProcessCommands.broker(directory.resolve("b"), settings)) {
            var cluster = InProcessCommands.of(first);
            cluster.run("topic create moved --partitions 4 --replication-factor 1");
            settings.put("join", InProcessCommands.address(first));
            try (var second = InProcessCommands.broker(directory.resolve("c"), settings)) {
                String drain = "cluster drain " + second.brokerId();
                InProcessCommands.eventually(
                        () -> assertThat(cluster.run("cluster rebalance")).contains("2 partitions to change"));
                assertThat(cluster.onTerminal("n\n", ExitCode.FAILED, "cluster rebalance"))
                        .contains("2 partitions to change", QUESTION);
                cluster.onTerminal("n\n", ExitCode.FAILED, drain);
                cluster.run(ExitCode.USAGE, "cluster rebalance --cancel --dry-run");
                assertThat(cluster.run("cluster rebalance --execute --dry-run"))
                        .contains("2 partitions to change")
                        .doesNotContain("Done.");

                assertThat(cluster.onTerminal("y\n", ExitCode.DONE, "cluster rebalance"))
                        .contains("Done.");
                assertThat(cluster.onTerminal("n\n", ExitCode.FAILED, drain))
                        .contains("2 partitions to change", QUESTION);
                assertThat(cluster.onTerminal("y\n", ExitCode.DONE, drain)).contains("has no replicas");
            }
        }
    }

    /** Creates a topic with a record, and a group, a subject, a user with an ACL, and a transactional id of the same name. */
    private void prepare(String name) throws IOException {
        Path schema = Files.writeString(directory.resolve("schema.avsc"), "\"string\"");
        commands.run("produce " + name + " --file " + schema);
        commands.run("config set retention.bytes=1G --topic " + name);
        commands.run("acl add --user " + name + " --topic other --read");
        commands.run("user create " + name + " --password-file "
                + Files.writeString(directory.resolve("password"), "secret-of-the-test"));
        commands.run("group reset " + name + " --create --from end --topic " + name);
        commands.run("schema register " + name + ' ' + schema);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", InProcessCommands.address(broker)))) {
            AdminCommand.await(admin.fenceProducers(List.of(name)).all());
        }
    }
}
