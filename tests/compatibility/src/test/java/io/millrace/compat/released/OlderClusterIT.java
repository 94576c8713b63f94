package io.millrace.compat.released;

import static io.millrace.compat.released.UpgradedCluster.LIMIT;
import static io.millrace.compat.released.UpgradedCluster.NEW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.StartedBroker;
import io.millrace.compat.StartedCluster;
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

/** Starts the program under test in a cluster that the previous release runs at feature level 8. */
class OlderClusterIT {
    private static final String OLD_LEVEL = "8";

    @Test
    void brokerStopsUnchangedBesideAnOlderOneAndPrintsTheSteps() throws IOException {
        var settings =
                Map.of("launcher", UpgradedCluster.previousRelease().toString(), "millrace.feature.level", OLD_LEVEL);
        try (var cluster = StartedCluster.start("older", 2, settings)) {
            assertNewProgramChangesNothing(cluster.broker(1));
            cluster.broker(0).expectFailuresSince(0);
            cluster.killIfAlive();
        }
    }

    @Test
    void brokerChangesNothingBesideOlderOnesAndMigratesWhenAllHaveStopped(@TempDir Path directory) throws Exception {
        Path old = UpgradedCluster.previousRelease();
        try (var cluster = UpgradedCluster.withTls(
                old, Certificate.of(directory, "broker"), Map.of("millrace.feature.level", OLD_LEVEL))) {
            cluster.run(old, "topic create orders --replication-factor 3");
            StartedBroker first = cluster.brokers().getFirst();
            assertNewProgramChangesNothing(first);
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

    private static void assertNewProgramChangesNothing(StartedBroker broker) throws IOException {
        broker.stop();
        Map<Path, Integer> before = checksums(broker);

        useNewProgram(broker);
        broker.launch();

        await().atMost(LIMIT).until(() -> !broker.isAlive());
        assertThat(broker.exitCode()).isEqualTo(1);
        assertThat(broker.log()).contains("at feature level " + OLD_LEVEL, "stop all brokers");
        assertThat(checksums(broker)).isEqualTo(before);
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
