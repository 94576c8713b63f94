package io.millrace.compat.released;

import static io.millrace.compat.released.UpgradedCluster.LIMIT;
import static io.millrace.compat.released.UpgradedCluster.NEW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.StartedBroker;
import io.millrace.compat.tls.Certificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts the program under test in a cluster with TLS that the previous release runs at feature level 8. */
class OlderClusterIT {
    @Test
    void brokerChangesNothingBesideOlderOnesAndMigratesWhenAllHaveStopped(@TempDir Path directory) throws Exception {
        Path old = UpgradedCluster.previousRelease();
        try (var cluster = UpgradedCluster.withTls(
                old, Certificate.of(directory, "broker"), Map.of("millrace.feature.level", "8"))) {
            cluster.run(old, "topic create orders --replication-factor 3");
            StartedBroker first = cluster.brokers().getFirst();
            first.stop();
            Map<Path, Integer> before = checksums(first);

            useNewProgram(first);
            first.launch();

            await().atMost(LIMIT).until(() -> !first.isAlive());
            assertThat(first.exitCode()).isEqualTo(1);
            assertThat(first.log()).contains("at feature level 8", "stop all brokers");
            assertThat(checksums(first)).isEqualTo(before);
            first.set("launcher", old.toString());
            first.startAgain();

            cluster.brokers().forEach(StartedBroker::stop);
            for (StartedBroker broker : cluster.brokers()) {
                broker.expectFailuresSince(0);
                useNewProgram(broker);
                broker.launch();
                await().atMost(LIMIT).until(() -> broker.log().contains("Copied the metadata"));
            }
            cluster.brokers().forEach(StartedBroker::awaitReady);
            cluster.awaitOutput(NEW, "cluster status", "feature level 11", "all replicas are in sync");
        }
    }

    private static void useNewProgram(StartedBroker broker) {
        broker.set("launcher", NEW.toString());
        broker.featureLevel(11);
    }

    private static Map<Path, Integer> checksums(StartedBroker broker) throws IOException {
        Map<Path, Integer> checksums = new TreeMap<>();
        try (Stream<Path> files = Files.walk(broker.home().resolve("data"))) {
            for (Path file : files.toList()) {
                checksums.put(file, Files.isRegularFile(file) ? Arrays.hashCode(Files.readAllBytes(file)) : 0);
            }
        }
        return checksums;
    }
}
