package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.command.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class MainTest {
    private static final int TERMINAL_COLUMNS = 80;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    static List<String> commands() {
        return CommandTree.all().map(CommandTree::name).toList();
    }

    @ParameterizedTest
    @MethodSource("commands")
    void helpOfEveryCommandHasUsageAndExamplesAndFitsTheTerminal(String command) {
        assertThat(run(command + " --help")).isEqualTo(ExitCode.DONE);

        assertThat(out.toString())
                .contains("Usage: millrace " + command)
                .contains("--help")
                .containsPattern("(?s)\\sExample.*:\n.*millrace " + command);
        assertThat(out.toString().lines())
                .allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(TERMINAL_COLUMNS));
        assertThat(err.toString()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic create", "cluster drain", "produce"})
    void helpBreaksLinesBetweenWords(String command) {
        run(command + " --help");

        assertThat(out.toString()).contains("security.protocol=SSL").contains(" MILLRACE_CLIENT_CONFIG.\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"start", "produce", "topic", "topic create"})
    void helpCommandPrintsTheHelpOfACommand(String command) {
        run(command + " --help");
        String expected = out.toString();
        out.getBuffer().setLength(0);

        assertThat(run("help " + command)).isEqualTo(ExitCode.DONE);

        assertThat(out.toString()).isEqualTo(expected);
    }

    @Test
    void helpWithoutCommandListsTheCommands() {
        assertThat(run("help")).isEqualTo(ExitCode.DONE);

        assertThat(out.toString()).contains("Commands:").contains("produce");
    }

    @Test
    void rejectsHelpForUnknownCommand() {
        assertThat(run("help topic creat")).isEqualTo(ExitCode.USAGE);

        assertThat(err.toString()).contains("Unknown command 'creat'").contains("millrace topic --help");
    }

    @Test
    void warnsOfRepeatedKeyWithDifferentValues() {
        run("topic list -b nonsense -X client.id=a -X client.id=b");

        assertThat(err.toString()).contains("--property sets client.id more than once");
    }

    @Test
    void listsSubcommandsIfNoneIsGiven() {
        assertThat(Main.run(new String[0], new PrintWriter(out), new PrintWriter(err)))
                .isEqualTo(ExitCode.USAGE);

        assertThat(err.toString())
                .contains(
                        "start, produce, consume, find, replay, sql, table, topic, group, queue, schema, config, transaction, cluster, user, acl, quota, export, apply, migrate, standby, backup, restore, log, bench")
                .contains("millrace --help");
    }

    @Test
    void reportsUnknownOptionWithHintToHelp() {
        assertThat(run("topic create t --partition x")).isEqualTo(ExitCode.USAGE);

        assertThat(err.toString()).startsWith("millrace: ").contains("millrace topic create --help");
    }

    @Test
    void reportsUnreachableBrokerWithoutStackTrace() throws IOException {
        int unusedPort;
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            unusedPort = socket.getLocalPort();
        }

        assertThat(run("topic list -b 127.0.0.1:" + unusedPort)).isEqualTo(ExitCode.UNREACHABLE);

        assertThat(err.toString())
                .startsWith("millrace: Cannot connect to 127.0.0.1:" + unusedPort + ": connection refused.")
                .contains("millrace start")
                .doesNotContain("\tat ");
        assertThat(out.toString()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "consume t --from yesterday",
                "consume t --group g --partition 1",
                "consume t --count -1",
                "consume t --format %q",
                "consume t --format jsn",
                "consume t --from 1h --to 2h",
                "doctor --group g --broker 1",
                "produce t --header x",
                "bench --batch-size 0",
                "bench --config cleanup.policy=compact",
                "bench --duration 1 produce -b 127.0.0.1:1",
                "produce t --format json --key-separator :",
                "transaction abort",
                "transaction abort t --topic t --partition 0 --producer 1",
                "transaction abort --topic t --producer 1",
                "topic list -b nonsense",
                "topic list --timeout 0"
            })
    void rejectsInvalidOptionsBeforeConnecting(String command) {
        assertThat(run(command)).isEqualTo(ExitCode.USAGE);
    }

    private int run(String command) {
        return Main.run(command.split(" "), new PrintWriter(out), new PrintWriter(err));
    }
}
