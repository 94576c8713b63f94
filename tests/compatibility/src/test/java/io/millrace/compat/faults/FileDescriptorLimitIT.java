package io.millrace.compat.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.Host;
import io.millrace.compat.JavaClients;
import io.millrace.compat.Prerequisite;
import io.millrace.compat.StartedBroker;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** A broker with fewer file descriptors than client connections and than partitions. */
class FileDescriptorLimitIT {
    private static final int FILES = 300;
    private static final Duration LIMIT = Duration.ofMinutes(3);

    @Test
    void brokerWithoutFreeFileDescriptorsKeepsRunningAndLosesNothing() throws IOException {
        Prerequisite.command("prlimit");
        var limited = new Host(Host.LOCAL.address(), List.of("prlimit", "--nofile=" + FILES + ":" + FILES));
        List<Socket> connections = new ArrayList<>();
        try (var broker =
                StartedBroker.start(limited, "FileDescriptorLimitIT", Map.of("log.segment.bytes", "1048576"))) {
            var clients = new JavaClients(broker.bootstrap());
            int partitions = 2 * FILES;
            var topic = clients.createTopic("kept", partitions);
            try (var writer = new RecordWriter(clients, topic, partitions, 120_000)) {
                await("acknowledgements", () -> writer.acknowledged() > 2 * partitions);
                for (int i = 0; i < 2 * FILES; i++) {
                    connections.add(new Socket(Host.LOCAL.address(), broker.port()));
                }
                int before = writer.acknowledged();
                await(
                        "acknowledgements while there are too many connections",
                        () -> writer.acknowledged() > before + 2 * partitions);
                for (Socket each : connections) {
                    each.close();
                }
                assertThat(writer.failures()).as("failed sends").isZero();
                writer.finish();
                writer.assertNothingLost();
            }
            assertThat(broker.log()).doesNotContain("is offline");
        }
    }

    private static void await(String what, BooleanSupplier condition) {
        Awaitility.await(what).atMost(LIMIT).pollInterval(Duration.ofMillis(50)).until(condition::getAsBoolean);
    }
}
