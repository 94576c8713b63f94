package io.millrace.compat.released;

import static io.millrace.compat.JavaClients.done;
import static io.millrace.compat.released.UpgradedCluster.LIMIT;
import static io.millrace.compat.released.UpgradedCluster.NEW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.compat.Host;
import io.millrace.compat.StartedCluster;
import io.millrace.compat.crash.SlowFlushes;
import io.millrace.compat.tls.Certificate;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Upgrades a primary and its standby of the previous release under load. Both have three brokers with TLS and logins. The primary has a
 * limit for a team and a slow broker. The standby begins first and ends last, so each cluster is the newer one for a while.
 */
@ResourceLock(StartedCluster.UNDER_LOAD)
class StandbyUpgradeIT {
    private static final String ORDERS = "billing.orders";
    private static final Map<TopicPartition, OffsetAndMetadata> READ =
            Map.of(new TopicPartition(ORDERS, 0), new OffsetAndMetadata(1));
    private static final int SLOW_BROKER = 2;
    private static final String DEMOTED = "Broker " + SLOW_BROKER + " is demoted";

    private final Path old = UpgradedCluster.previousRelease();

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void keepsRecordsLinkLimitsAndDemotion(@TempDir Path folder) throws Exception {
        var certificate = Certificate.of(folder, "broker");
        var flushes = new SlowFlushes(folder);
        Map<String, String> settings = Map.of("auto.balance.enable", "false", "slow.broker.wait.ms", "250");
        try (var primary = UpgradedCluster.withTls(
                        "upgraded-primary", old, certificate, flushes.on(Host.LOCAL, SLOW_BROKER), settings);
                var standby = UpgradedCluster.withTls("upgraded-standby", old, certificate, Host.LOCAL, settings);
                var load = new OrderedLoad(primary.clients())) {
            primary.run(old, "topic create " + ORDERS + " --partitions 1");
            primary.run(old, "quota set --prefix billing. partitions=3");
            write(primary, 0, "purged");
            standby.run(old, "standby create --keep 0s " + primary.asSource());
            awaitCut(standby, old);
            try (Admin admin = standby.clients().admin()) {
                done(admin.alterConsumerGroupOffsets("reports", READ).all());
            }

            // Broker 0 directs the standby. It changes the copies while it is older than other brokers, and while it is
            // newer.
            standby.upgradeBroker(2, NEW, load);
            awaitCut(standby, NEW);
            changeOrders(primary);
            standby.upgradeBroker(0, NEW, load);
            awaitCut(standby, old);
            standby.awaitOutput(NEW, "topic describe " + ORDERS, "123456");

            upgradePrimary(primary, flushes, load);
            awaitCut(standby, NEW);
            standby.upgradeBroker(1, NEW, load);
            standby.raiseFeatureLevel();
            awaitCut(standby, NEW);
            assertOnlyTheStandbyChangesItsCopies(standby);
            assertReaderKeepsItsOffset(standby, "standby create " + primary.asSource());

            int count = load.stopAndVerify();
            standby.run(NEW, "standby promote");
            assertThat(values(standby, load.topic(), OrderedLoad.PARTITIONS))
                    .containsExactlyInAnyOrderElementsOf(IntStream.range(0, count)
                            .mapToObj(Integer::toString)
                            .toList());
            assertLimitHolds(standby);
            write(standby, 0, "after the switch");
            awaitCut(primary, NEW);
            assertThat(values(primary, ORDERS, 2)).containsExactlyInAnyOrder("in a new partition", "after the switch");
        }
    }

    /** The slow broker is demoted during its own upgrade, and again while the level is raised. */
    private static void upgradePrimary(UpgradedCluster primary, SlowFlushes flushes, OrderedLoad load)
            throws Exception {
        demote(primary, flushes);
        primary.restartWithNewProgram(SLOW_BROKER, load);
        primary.awaitOutput(NEW, "cluster status", DEMOTED);
        recover(primary, flushes);
        primary.upgradeBroker(1, NEW, load);
        primary.upgradeBroker(0, NEW, load);
        assertLimitHolds(primary);

        demote(primary, flushes);
        primary.raiseFeatureLevel();
        assertThat(primary.run(NEW, "cluster status")).contains(DEMOTED);
        recover(primary, flushes);
        assertLimitHolds(primary);
    }

    private static void demote(UpgradedCluster primary, SlowFlushes flushes) throws IOException {
        flushes.set(SLOW_BROKER, Duration.ofMillis(600));
        primary.awaitOutput(NEW, "cluster status", DEMOTED);
    }

    private static void recover(UpgradedCluster primary, SlowFlushes flushes) throws IOException {
        flushes.set(SLOW_BROKER, Duration.ZERO);
        await().atMost(LIMIT)
                .untilAsserted(
                        () -> assertThat(primary.run(NEW, "cluster status")).doesNotContain(DEMOTED));
        primary.awaitAllInSync();
    }

    private void changeOrders(UpgradedCluster primary) throws Exception {
        primary.run(old, "config set --topic " + ORDERS + " max.message.bytes=123456");
        try (Admin admin = primary.clients().admin()) {
            done(admin.createPartitions(Map.of(ORDERS, NewPartitions.increaseTo(2)))
                    .all());
            done(admin.deleteRecords(Map.of(new TopicPartition(ORDERS, 0), RecordsToDelete.beforeOffset(1)))
                    .all());
        }
        write(primary, 1, "in a new partition");
    }

    private static void assertOnlyTheStandbyChangesItsCopies(UpgradedCluster standby) {
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(values(standby, ORDERS, 2)).containsExactly("in a new partition"));
        assertThat(refusal(standby, "config set --topic " + ORDERS + " retention.ms=1 -X client.id=millrace-standby"))
                .contains("Change it on the primary");
    }

    private static void assertReaderKeepsItsOffset(UpgradedCluster standby, String create) throws Exception {
        assertThat(refusal(standby, create)).contains("would lose their offsets: reports.");
        standby.run(NEW, create + " --exclude-group reports");
        awaitCut(standby, NEW);
        try (Admin admin = standby.clients().admin()) {
            assertThat(done(admin.listConsumerGroupOffsets("reports").partitionsToOffsetAndMetadata()))
                    .isEqualTo(READ);
        }
    }

    private static void assertLimitHolds(UpgradedCluster cluster) {
        assertThat(refusal(cluster, "topic create billing.refunds --partitions 2"))
                .contains("'billing.' has the limit partitions=3");
    }

    private static String refusal(UpgradedCluster cluster, String arguments) {
        return cluster.command(NEW, arguments.split(" ", -1))
                .run()
                .assertFailed()
                .err();
    }

    /** Waits until the standby has all that its primary has acknowledged so far. */
    private static void awaitCut(UpgradedCluster standby, Path program) {
        long startNanos = System.nanoTime();
        await().atMost(LIMIT).pollInSameThread().untilAsserted(() -> {
            long waitedMs = Duration.ofNanos(System.nanoTime() - startNanos).toMillis();
            JsonNode status = new JsonMapper()
                    .readTree(standby.command(program, "standby", "status", "--json")
                            .run()
                            .out());
            assertThat(status.path("lagMs").asLong(Long.MAX_VALUE))
                    .as("%s", status)
                    .isLessThan(waitedMs);
            assertThat(status.findValuesAsText("state")).as("%s", status).containsOnly("following");
        });
    }

    private static void write(UpgradedCluster cluster, int partition, String value) throws Exception {
        try (var producer = cluster.clients().producer()) {
            producer.send(new ProducerRecord<>(ORDERS, partition, null, value)).get();
        }
    }

    private static List<String> values(UpgradedCluster cluster, String topic, int partitions) {
        return cluster.clients().readAll(topic, partitions).stream()
                .map(ConsumerRecord::value)
                .toList();
    }
}
