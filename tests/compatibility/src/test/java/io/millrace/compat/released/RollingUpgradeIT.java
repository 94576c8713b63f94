package io.millrace.compat.released;

import static io.millrace.compat.JavaClients.at;
import static io.millrace.compat.JavaClients.done;
import static io.millrace.compat.released.UpgradedCluster.LIMIT;
import static io.millrace.compat.released.UpgradedCluster.NEW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.ClusterMetadata;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.JavaClients;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades three brokers of the previous release under load, and runs the commands of both versions. {@code tests/check/scripts/previous-release}
 * builds that release.
 */
final class RollingUpgradeIT {
    private final Path directory;
    private final Path old = UpgradedCluster.previousRelease();
    private final UpgradedCluster cluster = UpgradedCluster.withoutLogins(old, Map.of("auto.balance.enable", "false"));

    RollingUpgradeIT(@TempDir Path directory) {
        this.directory = directory;
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void clientsAndCommandsOfBothVersionsWorkThroughoutTheUpgrade() throws Exception {
        try (Admin admin = cluster.clients().admin();
                var load = new OrderedLoad(cluster.clients())) {
            load.awaitProgress();
            leaveState(old, admin, "first");

            cluster.upgradeBroker(2, NEW, load);
            if (controller(admin) == 2) {
                takeControllerRoleFrom(2, NEW, admin);
            }
            assertOnlyNewBrokerShowsItsVersion();
            operate(NEW, admin, "first");

            cluster.upgradeBroker(1, NEW, load);
            takeControllerRoleFrom(0, NEW, admin);
            leaveState(NEW, admin, "second");
            operate(NEW, admin, "second");

            cluster.upgradeBroker(0, NEW, load);
            takeControllerRoleFrom(controller(admin), old, admin);
            leaveState(old, admin, "third");
            cluster.raiseFeatureLevel();
            operate(old, admin, "third");

            load.stopAndVerify();
        }
    }

    private void assertOnlyNewBrokerShowsItsVersion() {
        String version = ForkedCommand.of(NEW.toString(), "--version")
                .run()
                .assertSucceeded()
                .out()
                .strip()
                .replace("Millrace ", "");
        if (version.equals("unknown")) {
            return; // a build without Maven
        }
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(
                                cluster.run(NEW, "cluster status").lines().filter(line -> line.endsWith(version)))
                        .singleElement()
                        .asString()
                        .contains(cluster.brokers().getLast().bootstrap()));
    }

    /** Uses maintenance, so that the commands meet both an old and a new controller. */
    private void takeControllerRoleFrom(int id, Path program, Admin admin) {
        cluster.run(program, "cluster maintenance " + id);
        cluster.awaitOutput(program, "cluster status", "Broker " + id + " is in maintenance");
        await("another controller").atMost(LIMIT).ignoreExceptions().until(() -> controller(admin) != id);
        cluster.run(program, "cluster maintenance " + id + " --end");
    }

    private static int controller(Admin admin) {
        return done(admin.describeMetadataQuorum().quorumInfo()).leaderId();
    }

    /** Leaves a schema and a deleted topic with one record. */
    private void leaveState(Path program, Admin admin, String name) throws Exception {
        Path schema = directory.resolve("schema.avsc");
        Files.writeString(schema, "{\"type\": \"enum\", \"name\": \"Step\", \"symbols\": [\"in_" + name + "\"]}");
        cluster.run(cluster.command(
                        program,
                        "schema",
                        "register",
                        name,
                        schema.getFileName().toString())
                .directory(directory));
        done(admin.createTopics(List.of(new NewTopic(name, 1, (short) 3))).all());
        ClusterMetadata.awaitApplied(cluster.brokers());
        try (var producer = cluster.clients().producer()) {
            producer.send(new ProducerRecord<>(name, "kept")).get();
        }
        cluster.run(program, "topic delete " + name + " --yes");
    }

    private void useState(Path program, String name) {
        assertThat(cluster.run(program, "schema show " + name)).contains("in_" + name);
        cluster.run(program, "topic undelete " + name);
        assertThat(cluster.clients().readAll(name, 1))
                .extracting(record -> record.value())
                .containsExactly("kept");
        cluster.run(program, "topic pin " + name);
        assertThat(cluster.run(program, "topic describe " + name)).contains("Pinned partitions: 0");
    }

    private void operate(Path program, Admin admin, String name) {
        useState(program, name);
        cluster.awaitOutput(
                program,
                "cluster disks",
                cluster.brokers().stream()
                        .map(broker -> broker.home().getFileName().toString())
                        .toArray(String[]::new));
        cluster.awaitOutput(program, "group lag", OrderedLoad.GROUP);
        rebalance(program, admin, name + "-uneven");
    }

    private void rebalance(Path program, Admin admin, String topic) {
        List<Integer> replicas = List.of(0, 1);
        done(admin.createTopics(List.of(new NewTopic(topic, Map.of(0, replicas, 1, replicas, 2, replicas))))
                .all());
        JavaClients.awaitLeaders(admin, topic, 3);
        cluster.run(program, "topic pin " + topic + " --release");

        // A broker that pauses is left out of a plan.
        await().atMost(LIMIT).untilAsserted(() -> {
            cluster.run(program, "cluster rebalance --execute --throttle 50");
            assertThat(at(done(admin.describeTopics(List.of(topic)).allTopicNames()), topic)
                            .partitions())
                    .flatExtracting(partition -> partition.replicas())
                    .extracting(Node::id)
                    .containsExactlyInAnyOrder(0, 0, 1, 1, 2, 2);
        });
        assertThat(cluster.run(program, "topic describe " + topic)).doesNotContain("Pinned");
    }
}
