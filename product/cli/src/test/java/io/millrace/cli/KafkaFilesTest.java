package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.command.ExitCode;
import io.millrace.server.BrokerServer;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Gives the commands the files of a Kafka installation. */
@Timeout(180)
class KafkaFilesTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "node.id=1\ncontroller.quorum.voters=1@127.0.0.1:1,2@127.0.0.1:2",
                "node.id=2\ncontroller.quorum.voters=1@127.0.0.1:1",
                "process.roles=broker\ncontroller.quorum.bootstrap.servers=localhost:1",
                "broker.id=1\nzookeeper.connect=localhost:1",
                "broker.id=0\nzookeeper.connect=localhost:1\ndefault.replication.factor=3"
            })
    void brokerOfALargerClusterDoesNotStartAlone(String properties) throws IOException {
        Path file = Files.writeString(directory.resolve("server.properties"), properties);
        Path data = directory.resolve("data");

        assertThat(new InProcessCommands("")
                        .run(ExitCode.USAGE, "start --listen 127.0.0.1:0", "--config=" + file, "--data=" + data))
                .contains("a cluster of its own", "--join");
        assertThat(data).doesNotExist();
    }

    @Test
    void advertisesTheNameOfTheMachineForAnEmptyHost() throws IOException {
        try (BrokerServer broker =
                InProcessCommands.broker(directory, Map.of("advertised.listeners", "PLAINTEXT://:0"))) {
            String host = Objects.requireNonNull(broker.image().brokers().get(broker.brokerId()))
                    .endpoints()
                    .getFirst()
                    .host();

            assertThat(host).isNotEmpty();
            assertThat(InetAddress.getByName(host).isAnyLocalAddress()).isFalse();
        }
    }

    @Test
    void appliesTopicsOfStrimzi() throws IOException {
        Path file = Files.writeString(directory.resolve("topics.yaml"), """
            apiVersion: kafka.strimzi.io/v1
            kind: KafkaTopic
            metadata: {name: order-events}
            spec: {topicName: Order_Events, partitions: 2, replicas: 1, config: {retention.ms: 7200000}}
            """);
        try (BrokerServer broker = InProcessCommands.broker(directory.resolve("data"), Map.of())) {
            var commands = InProcessCommands.of(broker);
            commands.run("apply", file.toString());

            assertThat(commands.run("export")).contains("Order_Events:", "partitions: 2", "retention.ms: 2h");
            commands.run("apply --dry-run", file.toString());
        }
    }
}
