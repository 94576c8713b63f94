package io.millrace.cli;

import static io.millrace.cli.InProcessCommands.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.command.ExitCode;
import io.millrace.server.BrokerServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Adds and removes brokers in a cluster whose listeners have names, as those from Kafka's files do. */
@Tag("system")
@Timeout(300)
class NamedListenersTest {
    private static final String PROTOCOLS = "INTERNAL:PLAINTEXT,EXTERNAL:PLAINTEXT";
    private static final String BOTH = "INTERNAL://127.0.0.1:0,EXTERNAL://127.0.0.1:0";

    @TempDir
    private Path directory;

    private BrokerServer start(String name, String listeners, Map<String, String> file) throws IOException {
        return InProcessCommands.broker(
                directory.resolve(name),
                file,
                Map.of("listen", listeners, "listener.security.protocol.map", PROTOCOLS));
    }

    private static InProcessCommands commands(BrokerServer broker) {
        return new InProcessCommands("--timeout 60 --bootstrap " + InProcessCommands.address(broker));
    }

    @Test
    void addPrintsTheListenersAndTheirOwnSettings() throws IOException {
        try (var first = start(
                "first",
                BOTH,
                Map.of(
                        "listener.name.external.ssl.client.auth",
                        "none",
                        "listener.name.external.ssl.key.password",
                        "secret-word"))) {
            assertThat(commands(first).run("cluster add"))
                    .contains(
                            "--listen INTERNAL://127.0.0.1:PORT,EXTERNAL://127.0.0.1:PORT2",
                            "--set listener.security.protocol.map='" + PROTOCOLS + "'",
                            "--set listener.name.external.ssl.client.auth=none",
                            "secret settings of the other brokers: listener.name.external.ssl.key.password")
                    .doesNotContain("secret-word");
        }
    }

    @Test
    void addPrintsTheAddressOfTheFirstListenerWhicheverItHasAsked() throws IOException {
        try (var first = start("first", BOTH, Map.of())) {
            List<String> addresses = first.addresses().values().stream()
                    .map(address -> "127.0.0.1:" + address.getPort())
                    .toList();
            var outside = new InProcessCommands("--timeout 60 --bootstrap " + addresses.getLast());
            assertThat(outside.run("cluster add")).contains("--join " + addresses.getFirst() + ' ');
        }
    }

    @Test
    void doctorNamesAMissingListenerInsteadOfAdvisingAnUncleanElection() throws IOException {
        try (var first = start("first", BOTH, Map.of())) {
            var join = Map.of("join", InProcessCommands.address(first));
            try (var _ = start("second", BOTH, join)) {
                eventually(() -> commands(first).run("topic create t --partitions 2 --replication-factor 1"));
            }
            try (var _ = start("second", "EXTERNAL://127.0.0.1:0", join)) {
                eventually(() -> assertThat(commands(first).run(ExitCode.FAILED, "doctor"))
                        .contains("whose leader lacks the listener")
                        .doesNotContain("unclean"));
            }
        }
    }

    @Test
    void newBrokerNeedsEveryListenerButAMemberMayDropOneAndStaysVisible() throws IOException {
        try (var first = start("first", BOTH, Map.of())) {
            var join = Map.of("join", InProcessCommands.address(first));
            assertThatThrownBy(() ->
                            start("second", "INTERNAL://127.0.0.1:0", join).close())
                    .hasMessageContaining("lacks listeners that all other brokers have: EXTERNAL (PLAINTEXT)");
            start("second", BOTH, join).close();

            try (var _ = start("second", "EXTERNAL://127.0.0.1:0", join)) {
                assertThat(commands(first).run(ExitCode.FAILED, "cluster remove 1 --yes"))
                        .contains("Broker 1 is running");
            }
            eventually(() -> commands(first).run("cluster remove 1 --yes"));
        }
    }
}
