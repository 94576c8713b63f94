package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Looks for the worker's connection as Apache Iceberg's sink does: in the file that follows the name of Kafka's main class. */
@Tag("system")
@Timeout(300)
@ResourceLock("the host of queries")
class WorkerConnectionTest {
    private static final Map<String, String> SETTINGS = Map.of(
            "listen",
            "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0",
            "super.users",
            "User:ANONYMOUS;User:worker");

    @Test
    void pluginLogsInAsTheWorkerWhileItRuns(@TempDir Path files) throws Exception {
        try (var broker = InProcessCommands.broker(files.resolve("data"), SETTINGS)) {
            new InProcessCommands("--timeout 60 --bootstrap " + InProcessCommands.address(broker, "PLAINTEXT"))
                    .run("user create worker --password-file "
                            + Files.writeString(files.resolve("password"), "worker-password"));
            Path secrets = Files.createDirectory(files.resolve("secrets"));
            Files.writeString(
                    secrets.resolve("login"),
                    ScramLoginModule.class.getName() + " required username=\"worker\" password=\"worker-password\";");
            Path config = Files.writeString(files.resolve("worker.properties"), """
                    bootstrap.servers=%s
                    security.protocol=SASL_PLAINTEXT
                    sasl.mechanism=SCRAM-SHA-512
                    sasl.jaas.config=${dir:%s:login}
                    """.formatted(
                            InProcessCommands.address(broker, "SASL_PLAINTEXT"), secrets));
            String[] arguments = {
                "connect", "--config=" + config, "--secrets=" + secrets, "--plugins=" + secrets, "--listen=127.0.0.1:0"
            };
            var output = new StringWriter();
            Thread worker = Thread.ofPlatform()
                    .daemon()
                    .start(() -> Main.run(arguments, new PrintWriter(output), new PrintWriter(output)));
            try {
                await().atMost(Duration.ofMinutes(2))
                        .until(() -> !output.toString().isEmpty());
                assertThat(output.toString()).contains("has joined the group");
                assertFileLogsIn();
            } finally {
                worker.interrupt();
                worker.join();
            }
        }
    }

    private static void assertFileLogsIn() throws Exception {
        String[] command = System.getProperty("sun.java.command").split(" ", -1);
        assertThat(command[0]).endsWith(".ConnectDistributed");
        Path file = Path.of(command[1]);
        try (Admin admin = Admin.create(Utils.loadProps(file.toString()))) {
            assertThat(admin.describeCluster().nodes().get()).hasSize(1);
        }
        assertThat(Files.readString(file))
                .as("a second reading")
                .contains("sasl.jaas.config")
                .doesNotContain("worker-password");
        assertThat(Files.getPosixFilePermissions(file))
                .allMatch(right -> right.name().startsWith("OWNER_"));
        if (OS.LINUX.isCurrentOs()) {
            assertThat(Files.readSymbolicLink(file).toString()).endsWith("(deleted)");
        }
    }
}
