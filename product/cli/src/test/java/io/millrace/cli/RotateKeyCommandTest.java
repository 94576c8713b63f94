package io.millrace.cli;

import static io.millrace.cli.InProcessCommands.address;
import static io.millrace.cli.InProcessCommands.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.command.ExitCode;
import io.millrace.server.BrokerServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rotates the cluster key of three brokers in this JVM. {@code ClusterKeyRotationIT} does so with processes, and kills one. */
@Tag("system")
class RotateKeyCommandTest {
    private static final String LISTEN = "SASL_SSL://127.0.0.1:0";

    private final Deque<BrokerServer> running = new ArrayDeque<>();

    @AfterEach
    void stopBrokers() {
        running.forEach(BrokerServer::closeWithCluster);
    }

    @Test
    void rotationWaitsForAStoppedBrokerAndOutlastsTheCommand(@TempDir Path folder) throws Exception {
        running.add(InProcessCommands.broker(folder.resolve("0"), Map.of("listen", LISTEN)));
        Path login = folder.resolve("0/client.properties");
        String connection = "--client-config " + login + " --bootstrap " + address(running.getFirst());
        var commands = new InProcessCommands("--timeout 60 " + connection);
        String oldKey = Files.readAllLines(Files.copy(keyFile(folder, 0), folder.resolve("join.key")))
                .getFirst();
        join(folder, 1);
        join(folder, 2);
        eventually(() -> assertThat(running.getFirst().quorum().join().members())
                .filteredOn(member -> member.votes())
                .hasSize(3));
        commands.run("topic create orders --partitions 1 --replication-factor 3");

        try (var producer = new KafkaProducer<>(
                Utils.loadProps(login.toString()), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("orders", "before")).get();
            running.removeLast().close();
            new InProcessCommands("--timeout 5 " + connection).run(ExitCode.FAILED, "cluster rotate-key --yes");
            eventually(() -> assertThat(commands.run("cluster rotate-key --status"))
                    .contains("waits for broker 2 to store the new key"));
            producer.send(new ProducerRecord<>("orders", "during")).get();

            join(folder, 2);
            eventually(() ->
                    assertThat(commands.run("cluster rotate-key --status")).contains("Rotation 1", "is done"));
            assertThat(commands.run("cluster rotate-key --yes")).contains("Rotation 2", "is done");
            producer.send(new ProducerRecord<>("orders", "after")).get();
        }

        String rotated = Files.readString(keyFile(folder, 0));
        assertThat(rotated).doesNotContain(oldKey).doesNotContain("next ");
        assertThat(List.of(keyFile(folder, 1), keyFile(folder, 2)))
                .allSatisfy(file -> assertThat(file).hasContent(rotated));
        assertThat(commands.run("consume orders --until-end")).containsSubsequence("before", "during", "after");
    }

    /** Passes the first key at each start, as a service does. Shares the certificate of broker 0, because issuing one starts a JVM. */
    private void join(Path folder, int id) throws IOException {
        running.add(InProcessCommands.broker(
                folder.resolve(Integer.toString(id)),
                Map.of(
                        "listen", LISTEN,
                        "join", address(running.getFirst()),
                        "join.key.file", folder.resolve("join.key").toString(),
                        "ssl.keystore.location",
                                folder.resolve("0/meta/broker.pem").toString())));
    }

    private static Path keyFile(Path folder, int id) {
        return folder.resolve(id + "/meta/cluster.key");
    }
}
