package io.millrace.compat.cluster;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.ClusterMetadata;
import io.millrace.compat.Host;
import io.millrace.compat.JavaClients;
import io.millrace.compat.ShiftedClock;
import io.millrace.compat.StartedBroker;
import io.millrace.compat.StartedCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Generated cases of one wrong clock: hours and years, forward and back, briefly and for good, in each role. */
@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
class ClockCasesIT {
    private static final Map<String, String> SETTINGS = Map.of(
            "log.retention.check.interval.ms", "500",
            "offsets.retention.check.interval.ms", "500",
            "offsets.retention.minutes", "360",
            "offsets.topic.num.partitions", "3",
            "auto.balance.enable", "false");
    private static final Duration RETENTION = Duration.ofHours(6);
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final List<String> GROUPS = List.of("a", "b", "c");

    private final List<ShiftedClock> clocks = new ArrayList<>();
    private int topics;

    @TempDir
    private Path directory;

    /** A leader or follower is not the controller. */
    private enum Role {
        LEADER,
        FOLLOWER,
        CONTROLLER
    }

    /** @param lasts whether the clock is still wrong after a restart, and when its broker becomes the leader */
    private record Case(Role role, String offset, boolean lasts) {}

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void clusterKeepsRecordsAndOffsetsAndAcceptsNewOnes() throws Exception {
        try (StartedCluster cluster = StartedCluster.start("clock-cases", 0, SETTINGS)) {
            for (int id = 0; id < 3; id++) {
                clocks.add(new ShiftedClock(directory.resolve("offset" + id)));
                cluster.addBroker("clock-cases", clocks.get(id).host(), SETTINGS);
            }
            ClusterMetadata.awaitThreeVoters(cluster.clients());
            cluster.awaitMetadata();
            for (Role role : Role.values()) {
                for (String offset : List.of("+7h", "-7h", "+10y", "-10y")) {
                    run(cluster, new Case(role, offset, false));
                    run(cluster, new Case(role, offset, true));
                }
            }
        }
    }

    private void run(StartedCluster cluster, Case fault) throws Exception {
        System.out.println(fault);
        try (Admin admin = cluster.clients().admin()) {
            int controller = done(admin.describeMetadataQuorum().quorumInfo()).leaderId();
            int id = fault.role() == Role.CONTROLLER ? controller : (controller + 1) % 3;
            int leader = fault.role() == Role.LEADER ? id : (id + 1) % 3;
            StartedBroker wrong = cluster.broker(id);
            TopicPartition ledger = create(cluster, admin, leader, RETENTION);
            write(cluster, ledger, "before");

            setClock(wrong, clocks.get(id), fault.offset(), "the time that most voters agree on");
            write(cluster, ledger, "during");
            commit(admin, ledger);
            awaitRetention(cluster, admin, id);
            if (fault.lasts()) {
                wrong.stop();
                wrong.startAgain();
                cluster.awaitAllInSync();
            } else {
                setClock(wrong, clocks.get(id), "+0", "agrees with those of the other brokers again");
            }
            elect(admin, ledger, id);
            write(cluster, ledger, "after");
            if (fault.lasts()) {
                awaitRetention(cluster, admin, id);
                setClock(wrong, clocks.get(id), "+0", "agrees with those of the other brokers again");
            }
            awaitRetention(cluster, admin, id);

            assertKept(cluster, admin, ledger, List.of("before", "during", "after"));
        }
    }

    @Test
    void wrongClockDeletesNothingWhileTheThirdVoterIsDown() throws Exception {
        var clock = new ShiftedClock(directory.resolve("offset"));
        try (StartedCluster cluster =
                StartedCluster.start("clock-two-voters", List.of(clock.host(), Host.LOCAL, Host.LOCAL), SETTINGS)) {
            ClusterMetadata.awaitThreeVoters(cluster.clients());
            cluster.awaitMetadata();
            StartedBroker wrong = cluster.broker(0);
            try (Admin admin = cluster.clients().admin()) {
                TopicPartition ledger = create(cluster, admin, 0, RETENTION);
                write(cluster, ledger, "before");
                cluster.broker(2).stop();
                wrong.stop();
                clock.set("-7h");
                long logStart = wrong.logLength();
                wrong.startAgain();
                awaitLog(wrong, logStart, "behind the time that most voters agree on");

                // After a restart of both, neither has the agreed time.
                cluster.broker(1).stop();
                wrong.stop();
                clock.set("+7h");
                logStart = wrong.logLength();
                var other = CompletableFuture.runAsync(
                        cluster.broker(1)::startAgain,
                        task -> Thread.ofPlatform().start(task));
                wrong.startAgain();
                other.join();
                awaitLog(wrong, logStart, "no majority agrees on the time");
                cluster.broker(1)
                        .millrace("config", "set", "clock.jump.wait.ms=0")
                        .assertSucceeded();

                // Retention by size does not depend on the clock, and shows that a pass has ended.
                for (String topic : List.of("first", "second")) {
                    done(admin.createTopics(List.of(
                                    new NewTopic(topic, Map.of(0, List.of(0))).configs(Map.of("retention.bytes", "0"))))
                            .all());
                    write(cluster, new TopicPartition(topic, 0), "canary");
                    awaitLog(wrong, logStart, topic + "-0 before offset 1");
                }

                assertThat(wrong.logAfter(logStart)).doesNotContain(ledger + " before offset");
            }
        }
    }

    @Test
    void singleBrokerWaitsAfterAJumpAlsoAcrossRestarts() throws Exception {
        var clock = new ShiftedClock(directory.resolve("offset"));
        try (StartedCluster single = StartedCluster.start("clock-single", List.of(clock.host()), SETTINGS);
                Admin admin = single.clients().admin()) {
            StartedBroker broker = single.broker(0);
            TopicPartition ledger = create(single, admin, 0, RETENTION);
            write(single, ledger, "before");
            commit(admin, ledger);

            setClock(broker, clock, "+7h", "has jumped forward by");
            awaitRetention(single, admin, 0);
            assertThat(broker.millrace("doctor").out()).contains("The clock of broker 0 has jumped forward by");
            setClock(broker, clock, "+0", "follow the clock of this machine again");
            broker.stop();
            clock.set("+10y");
            long logStart = broker.logLength();
            broker.startAgain();
            awaitRetention(single, admin, 0);
            assertThat(broker.logAfter(logStart)).contains("has jumped forward by");
            assertKept(single, admin, ledger, List.of("before"));

            broker.millrace("config", "set", "clock.jump.wait.ms=0").assertSucceeded();
            awaitLog(broker, logStart, ledger + " before offset 1");
        }
    }

    private static void assertKept(StartedCluster cluster, Admin admin, TopicPartition ledger, List<String> values) {
        assertThat(cluster.clients().readAll(ledger.topic(), 1))
                .extracting(ConsumerRecord::value)
                .isEqualTo(values);
        for (String group : GROUPS) {
            assertThat(done(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata()))
                    .containsEntry(ledger, new OffsetAndMetadata(1));
        }
    }

    private static void setClock(StartedBroker broker, ShiftedClock clock, String offset, String message)
            throws Exception {
        long logStart = broker.logLength();
        clock.set(offset);
        awaitLog(broker, logStart, message);
    }

    private static void awaitLog(StartedBroker broker, long logStart, String message) {
        await(message).atMost(PATIENCE).until(() -> broker.logAfter(logStart).contains(message));
    }

    /** Retention still works on the broker. After two topics in turn, it has also made a whole pass. */
    private void awaitRetention(StartedCluster cluster, Admin admin, int id) throws Exception {
        for (int pass = 0; pass < 2; pass++) {
            long logStart = cluster.broker(id).logLength();
            TopicPartition canary = create(cluster, admin, id, Duration.ofMillis(1));
            write(cluster, canary, "canary");
            awaitLog(cluster.broker(id), logStart, canary + " before offset 1");
            done(admin.deleteTopics(List.of(canary.topic())).all());
        }
    }

    private static List<Integer> replicas(int leader, int brokers) {
        return Stream.iterate(leader, id -> (id + 1) % brokers).limit(brokers).toList();
    }

    private TopicPartition create(StartedCluster cluster, Admin admin, int leader, Duration retention) {
        NewTopic topic = new NewTopic("topic" + topics++, Map.of(0, replicas(leader, cluster.size())))
                .configs(Map.of("retention.ms", Long.toString(retention.toMillis())));
        done(admin.createTopics(List.of(topic)).all());
        JavaClients.awaitLeaders(admin, topic.name(), 1);
        return new TopicPartition(topic.name(), 0);
    }

    private static void elect(Admin admin, TopicPartition partition, int leader) {
        done(admin.alterPartitionReassignments(
                        Map.of(partition, Optional.of(new NewPartitionReassignment(replicas(leader, 3)))))
                .all());
        await("the election of broker " + leader).atMost(PATIENCE).until(() -> {
            var _ = done(admin.electLeaders(ElectionType.PREFERRED, Set.of(partition))
                    .partitions());
            var topic = JavaClients.at(
                    done(admin.describeTopics(List.of(partition.topic())).allTopicNames()), partition.topic());
            return topic.partitions().getFirst().leader().id() == leader;
        });
    }

    /** Each broker coordinates one of the groups, unless a restart has moved that. */
    private static void commit(Admin admin, TopicPartition partition) {
        for (String group : GROUPS) {
            done(admin.alterConsumerGroupOffsets(group, Map.of(partition, new OffsetAndMetadata(1)))
                    .all());
        }
    }

    private static void write(StartedCluster cluster, TopicPartition partition, String value) throws Exception {
        try (var producer = cluster.clients().producer()) {
            producer.send(new ProducerRecord<>(partition.topic(), value)).get();
        }
    }
}
