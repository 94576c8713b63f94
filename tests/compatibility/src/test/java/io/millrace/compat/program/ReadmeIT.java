package io.millrace.compat.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.FreePort;
import io.millrace.compat.Prerequisite;
import io.millrace.compat.docs.Page;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs all shell commands of README.md and docs/concepts.md in order, with free ports instead of the default ones. */
class ReadmeIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    private final Map<String, String> ports = Map.of(
            ":9092", ":" + FreePort.next(),
            ":9093", ":" + FreePort.next(),
            ":9094", ":" + FreePort.next());
    private final String consolePort = Integer.toString(FreePort.next());
    private final List<ForkedCommand.Running> brokers = new ArrayList<>();

    @BeforeEach
    void linkLauncher() throws IOException {
        Files.createSymbolicLink(directory.resolve("millrace"), Checkout.root().resolve("millrace"));
    }

    @AfterEach
    void stopBrokers() {
        brokers.reversed().forEach(broker -> {
            broker.process().destroy();
            broker.result(TIMEOUT);
        });
    }

    @Test
    void allCommandsSucceedAndTheSecondPrintsTheFirstEvent() {
        Page readme = Page.read(Path.of("README.md"));
        boolean hasKcat = Prerequisite.isOnPath("kcat");
        Map<String, String> outputs = new LinkedHashMap<>();
        for (String command : commands(readme)) {
            if (command.startsWith("./millrace start")) {
                startBroker(command);
            } else if ((hasKcat || !command.contains("kcat"))
                    && (Prerequisite.isOnPath("curl") || !command.startsWith("curl"))) {
                outputs.put(command, prepare(command).run().assertSucceeded().out());
            }
        }

        assertThat(List.copyOf(outputs.values()).get(1)).isEqualTo("hello, world\n");
        assertThat(outputs.get("./millrace consume orders --group billing --until-end --json"))
                .contains("{\\\"sum\\\":12.5}");
        assertThat(outputs.get("./millrace group describe billing")).contains("orders");
        assertThat(outputs.get("./millrace consume payments --until-end --decode --where 'value.sum > 10'"))
                .isEqualTo("{\"sum\":12.5}\n");
        assertThat(outputs.get("./millrace cluster status")).contains(ports.values());
        assertThat(withoutNumbers(readme.text()))
                .contains(withoutNumbers(brokers.getFirst().outSoFar()));
        Prerequisite.command("curl");
        assertThat(outputs.values()).anyMatch(output -> output.matches("\\{\"partition\":\\d,\"offset\":\\d}\n"));
        Prerequisite.command("kcat");
        assertThat(outputs.get("kcat -b 127.0.0.1:9092 -t orders -C -e -f '%k: %s\\n'"))
                .contains("o-2: {\"sum\":3}");
    }

    /** A block of text on the page has lines of the output of the command before it. */
    @Test
    void conceptsPrintWhatThePageShows() {
        String output = "";
        for (var block : Page.read(Path.of("docs/concepts.md")).blocks()) {
            for (String line : block.code().lines().toList()) {
                if (block.language().equals("text")) {
                    assertThat(output.lines()).contains(line);
                } else if (line.startsWith("./millrace start")) {
                    startBroker(line);
                } else {
                    output = prepare(line).run().assertSucceeded().out();
                }
            }
        }

        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(prepare("./millrace topic describe visits")
                                .run()
                                .out())
                        .containsPattern("(?m)^ +2 +\\d +\\d,\\d,\\d +\\d,\\d,\\d +0 +4 +4$"));
    }

    /** Returns all commands except {@code ./check}, which runs this test. */
    private static List<String> commands(Page page) {
        return page.blocks().stream()
                .filter(block -> block.language().equals("sh"))
                .flatMap(block -> block.code().lines())
                .filter(line -> !line.isBlank() && !line.startsWith("./check"))
                .toList();
    }

    private void startBroker(String command) {
        var broker = prepare("exec " + command).start();
        brokers.add(broker);
        await(command)
                .atMost(TIMEOUT)
                .until(() -> broker.outSoFar().contains("is ready on")
                        || !broker.process().isAlive());
        assertThat(broker.process().isAlive()).as(broker::outSoFar).isTrue();
    }

    private ForkedCommand prepare(String command) {
        String withFreePorts = command.replace(":9080", ":" + consolePort);
        for (var port : ports.entrySet()) {
            withFreePorts = withFreePorts.replace(port.getKey(), port.getValue());
        }
        String address = "127.0.0.1" + ports.get(":9092");
        return ForkedCommand.of("bash", "-c", withFreePorts)
                .directory(directory)
                .environment("MILLRACE_LISTEN", address)
                .environment("MILLRACE_CONSOLE_LISTEN", consolePort)
                .environment("MILLRACE_BOOTSTRAP", address);
    }

    private static String withoutNumbers(String text) {
        return text.replaceAll("\\d+", "N");
    }
}
