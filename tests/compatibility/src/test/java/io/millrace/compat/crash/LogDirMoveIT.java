package io.millrace.compat.crash;

import static io.millrace.compat.JavaClients.at;
import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.JavaClients;
import io.millrace.compat.Seed;
import io.millrace.compat.StartedBroker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.config.ConfigResource;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Kills the broker while partitions move between two log directories under load. */
final class LogDirMoveIT {
    private static final int PARTITIONS = 4;
    private static final int ROUNDS = Integer.getInteger("compat.move.rounds", 8);
    private static final String THROTTLE = "replica.alter.log.dirs.io.max.bytes.per.second";
    private static final String SLOW_BYTES_PER_SECOND = "1000000";
    private static final String UNLIMITED = "9223372036854775807";

    private final Random random = Seed.newRandom("LogDirMoveIT");

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void acknowledgedRecordsSurviveKillsDuringLogDirMoves() {
        var settings = Map.of("log.dirs", "data,more", "group.initial.rebalance.delay.ms", "0");
        var broker = StartedBroker.start("LogDirMoveIT", settings);
        var clients = new JavaClients(broker.bootstrap());
        var topic = clients.createTopic("move", PARTITIONS, Map.of("segment.bytes", "1048576"));
        var verifier = new LogVerifier(clients, topic, PARTITIONS);
        try (var load = new ClientLoad(clients, topic, PARTITIONS, BrokerUnderTest.unique("move"))) {
            load.start(random, TimeUnit.MILLISECONDS.toNanos(1), 20);
            for (int round = 0; round < ROUNDS; round++) {
                killWhileMoving(broker, clients, topic);
                verifier.verifyNewRecords(load.acknowledged());
                awaitMoved(clients, topic);
                verifier.verifyNewRecords(load.acknowledged());
                assertThat(load.failures()).isEmpty();
            }
            load.finish();
            verifier.verifyNewRecords(load.acknowledged());
            verifier.assertUnchanged();
            assertThat(load.failures()).isEmpty();
        } finally {
            broker.killIfAlive();
        }
        System.out.println("LogDirMoveIT: " + ROUNDS + " kills, " + verifier.recordsSeen() + " records, none lost");
        broker.close();
    }

    /** Kills the broker during a throttled copy, or about when the copy replaces the log. */
    private void killWhileMoving(StartedBroker broker, JavaClients clients, String topic) {
        try (var admin = clients.admin()) {
            throttle(admin, SLOW_BYTES_PER_SECOND);
            moveAll(admin, topic);
            if (random.nextBoolean()) {
                pause(random.nextInt(500));
                throttle(admin, UNLIMITED);
            }
            pause(random.nextInt(400));
        }
        broker.kill();
        broker.startAgain();
    }

    private static void pause(int ms) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(ms));
    }

    private static void throttle(Admin admin, String bytesPerSecond) {
        var op = new AlterConfigOp(new ConfigEntry(THROTTLE, bytesPerSecond), AlterConfigOp.OpType.SET);
        done(admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, "0"), List.of(op)))
                .all());
    }

    /** Moves each partition to the other log directory. */
    private static void moveAll(Admin admin, String topic) {
        var currentDirs = currentDirs(admin, topic);
        var targets = new HashMap<TopicPartitionReplica, String>();
        currentDirs.forEach((partition, current) -> {
            var others = directories(admin).stream()
                    .filter(directory -> !current.contains(directory))
                    .toList();
            targets.put(new TopicPartitionReplica(topic, partition.partition(), 0), others.getFirst());
        });
        assertThat(targets).hasSize(PARTITIONS);
        done(admin.alterReplicaLogDirs(targets).all());
    }

    private static List<String> directories(Admin admin) {
        return List.copyOf(
                at(done(admin.describeLogDirs(List.of(0)).allDescriptions()), 0).keySet());
    }

    /** The log directories of each partition, without future replicas. */
    private static Map<TopicPartition, List<String>> currentDirs(Admin admin, String topic) {
        var currentDirs = new HashMap<TopicPartition, List<String>>();
        at(done(admin.describeLogDirs(List.of(0)).allDescriptions()), 0)
                .forEach((directory, description) -> description.replicaInfos().forEach((partition, replica) -> {
                    if (partition.topic().equals(topic) && !replica.isFuture()) {
                        currentDirs
                                .computeIfAbsent(partition, p -> new ArrayList<>())
                                .add(directory);
                    }
                }));
        return currentDirs;
    }

    private static boolean isMoving(Admin admin) {
        return at(done(admin.describeLogDirs(List.of(0)).allDescriptions()), 0).values().stream()
                .flatMap(description -> description.replicaInfos().values().stream())
                .anyMatch(replica -> replica.isFuture());
    }

    /** Waits until the interrupted moves are complete, and checks that each partition is in one log directory. */
    private static void awaitMoved(JavaClients clients, String topic) {
        try (var admin = clients.admin()) {
            throttle(admin, UNLIMITED);
            Awaitility.await("the moves to complete")
                    .atMost(Duration.ofSeconds(60))
                    .during(Duration.ofMillis(1_500))
                    .pollInterval(Duration.ofMillis(100))
                    .until(() -> !isMoving(admin));
            assertThat(currentDirs(admin, topic))
                    .hasSize(PARTITIONS)
                    .allSatisfy((partition, current) -> assertThat(current).hasSize(1));
        }
    }
}
