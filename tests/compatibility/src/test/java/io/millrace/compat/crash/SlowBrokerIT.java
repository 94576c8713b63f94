package io.millrace.compat.crash;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.ClusterMetadata;
import io.millrace.compat.JavaClients;
import io.millrace.compat.Prerequisite;
import io.millrace.compat.Seed;
import io.millrace.compat.StartedBroker;
import io.millrace.compat.StartedCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * One broker of three has a slow disk or a bad link, while a Java producer with default timeouts runs. Each case prints the producer's p99 before
 * the fault, and from 15 seconds after its start on. {@code -Dcases=REGEX} selects generated cases by their names.
 */
@ResourceLock(Network.INTERFACES)
@Execution(ExecutionMode.SAME_THREAD)
class SlowBrokerIT {
    private static final List<Integer> BROKERS = List.of(0, 1, 2);
    private static final int PARTITIONS = 6;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration GOAL = Duration.ofSeconds(15);
    private static final Duration MEASURED = Duration.ofSeconds(5);
    private static final Duration WARM_UP = Duration.ofMinutes(1);

    private final SlowFlushes flushes;
    private final Network network;
    private final StartedCluster cluster;
    private int topics;

    private enum Role {
        CONTROLLER,
        LEADER,
        FOLLOWER
    }

    private enum Kind {
        /** Each flush takes so many milliseconds longer. */
        SLOW_DISK,
        /** The broker sends at a rate at which a packet of 1 KB takes so many milliseconds. */
        SLOW_LINK,
        /** Packets from the broker are dropped above so many bytes. */
        WRONG_MTU
    }

    /** @param comesAndGoes whether the fault lasts for one second of every two */
    private record Fault(Role role, Kind kind, int amount, boolean comesAndGoes) {}

    SlowBrokerIT(@TempDir Path directory) {
        Network.prerequisite();
        Prerequisite.command("curl");
        flushes = new SlowFlushes(directory);
        network = Network.of(BROKERS.size());
        cluster = StartedCluster.start(
                "slow",
                BROKERS.stream()
                        .map(id -> flushes.on(network.hosts().get(id), id))
                        .toList(),
                Map.of("auto.balance.enable", "false", "metrics.listen", "9404"));
        ClusterMetadata.awaitThreeVoters(cluster.clients());
    }

    @AfterEach
    void stop() {
        try (network) {
            cluster.killIfAlive();
        }
    }

    @Test
    void controllerWithASlowDiskIsDemotedAndReturnsByItself() throws Exception {
        int victim = controller();
        StartedBroker other = cluster.broker((victim + 1) % BROKERS.size());
        String topic = createTopic(BROKERS);
        try (var producer = new TimedProducer(cluster.clients(), topic, PARTITIONS)) {
            var _ = producer.p99(0, Duration.ofSeconds(1));
            flushes.set(victim, Duration.ofSeconds(3));

            awaitDemoted(topic, victim);
            var _ = producer.p99(producer.position(), Duration.ofSeconds(1));
            assertThat(other.millrace("cluster", "status").out())
                    .containsPattern("Broker " + victim + " is demoted, because .* \\d+ ms");
            assertThat(other.run("curl", "--silent", "--noproxy", "*", "http://127.0.0.1:9404/metrics")
                            .out())
                    .containsPattern("millrace_demoted_broker_wait_seconds\\{broker=\"" + victim
                            + "\",symptom=\"\\w+\"} [\\d.]*[1-9]");

            flushes.set(victim, Duration.ZERO);
            awaitInSync(topic);
            assertNothingIsLost(topic, producer);
        }
        assertThat(other.millrace("cluster", "changes").out()).contains("was demoted", "is no longer demoted");
    }

    /** The first of the remaining voters starts the election, so the demoted one wins it. */
    @Test
    void demotedBrokerHandsTheControllerRoleToAVoterThatRuns() throws Exception {
        int killed = controller();
        List<Integer> others = BROKERS.stream().filter(id -> id != killed).toList();
        StartedBroker slow = cluster.broker(others.getFirst());
        String topic = createTopic(BROKERS);
        try (var producer = new TimedProducer(cluster.clients(), topic, PARTITIONS)) {
            var _ = producer.p99(0, Duration.ofSeconds(1));
            flushes.set(others.getFirst(), Duration.ofMillis(600));
            awaitDemoted(topic, others.getFirst());

            cluster.broker(killed).kill();

            await("the healthy controller")
                    .atMost(TIMEOUT)
                    .until(() -> cluster.broker(others.getLast()).log().contains("now the active controller"));
            assertThat(slow.log()).doesNotContain("Transferring the controller role to " + killed + ".");
        }
    }

    @Test
    void nobodyIsDemotedIfAllDisksAreSlow() throws Exception {
        String topic = createTopic(BROKERS);
        try (var producer = new TimedProducer(cluster.clients(), topic, PARTITIONS)) {
            var _ = producer.p99(0, MEASURED);
            for (int broker : BROKERS) {
                flushes.set(broker, Duration.ofMillis(600));
            }
            var _ = producer.p99(producer.position(), GOAL);
            for (int broker : BROKERS) {
                flushes.set(broker, Duration.ZERO);
            }
            var _ = producer.p99(producer.position(), GOAL.plus(MEASURED));
        }
        assertThat(cluster.brokers()).noneMatch(broker -> broker.log().contains("Demoting"));
    }

    @TestFactory
    Stream<DynamicTest> producersRecoverFromAnySlowness() {
        Prerequisite.command("nft");
        Prerequisite.command("tc");
        Random random = Seed.newRandom("SlowBrokerIT");
        List<Fault> faults = new ArrayList<>();
        for (Role role : Role.values()) {
            faults.add(new Fault(role, Kind.SLOW_DISK, between(random, 50, 1_000), false));
            faults.add(new Fault(role, Kind.SLOW_DISK, between(random, 1_000, 60_000), false));
            faults.add(new Fault(role, Kind.SLOW_DISK, between(random, 200, 60_000), true));
            faults.add(new Fault(role, Kind.SLOW_LINK, between(random, 50, 5_000), false));
            faults.add(new Fault(role, Kind.SLOW_LINK, between(random, 50, 5_000), true));
        }
        faults.add(new Fault(Role.LEADER, Kind.WRONG_MTU, 900, false));
        faults.add(new Fault(Role.CONTROLLER, Kind.WRONG_MTU, 900, false));
        faults.removeIf(fault -> !fault.toString().matches(".*(" + System.getProperty("cases", "") + ").*"));
        try (var producer = new TimedProducer(cluster.clients(), createTopic(BROKERS), PARTITIONS)) {
            var _ = producer.p99(0, WARM_UP);
        }
        return DynamicTest.stream(faults.stream(), Fault::toString, this::check);
    }

    /** Each order of magnitude is equally likely. */
    private static int between(Random random, int min, int max) {
        return (int) (min * Math.pow((double) max / min, random.nextDouble()));
    }

    private void check(Fault fault) throws Exception {
        int victim = (controller() + (fault.role == Role.CONTROLLER ? 0 : 1)) % BROKERS.size();
        String topic = createTopic(BROKERS.stream()
                .filter(id -> fault.role != Role.FOLLOWER || id != victim)
                .toList());
        try (var producer = new TimedProducer(cluster.clients(), topic, PARTITIONS)) {
            // The reports have then forgotten the case before.
            Duration usual = producer.p99(TimedProducer.after(0, GOAL), MEASURED);
            setWaitMs(40);
            int start = producer.position();
            try (ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
                var seconds = new AtomicInteger();
                var injecting = timer.scheduleAtFixedRate(
                        () -> inject(fault, victim, seconds.getAndIncrement() % 2 == 0),
                        0,
                        fault.comesAndGoes ? 1 : TIMEOUT.toSeconds() * 10,
                        TimeUnit.SECONDS);
                Duration later = producer.p99(TimedProducer.after(start, GOAL), MEASURED);
                assertThat(injecting.state()).isEqualTo(Future.State.RUNNING);
                System.out.printf(
                        "%s: p99 %d ms before, %d ms in the first 15 s, %d ms after them%n",
                        fault, usual.toMillis(), producer.p99(start, GOAL).toMillis(), later.toMillis());
                if (later.compareTo(usual.multipliedBy(10)) > 0) {
                    awaitDemoted(topic, victim);
                }
            } finally {
                inject(fault, victim, false);
                setWaitMs(-1); // the return would take four times as long in each case
            }
            awaitInSync(topic);
            assertNothingIsLost(topic, producer);
        }
    }

    private void inject(Fault fault, int victim, boolean isOn) {
        switch (fault.kind) {
            case SLOW_DISK -> {
                try {
                    flushes.set(victim, Duration.ofMillis(isOn ? fault.amount : 0));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
            case SLOW_LINK -> network.limitRate(victim, isOn ? 1_000_000 / fault.amount : 0);
            case WRONG_MTU -> {
                if (isOn) {
                    network.dropLargePackets(victim, fault.amount);
                } else {
                    network.unblock();
                }
            }
        }
    }

    private void setWaitMs(int ms) {
        await("the setting")
                .atMost(TIMEOUT)
                .until(() -> cluster.broker(0)
                                .millrace("config", "set", "slow.broker.wait.ms=" + ms)
                                .exitCode()
                        == 0);
    }

    /** Asks the other brokers, because the metadata of the slow one is late. */
    private void awaitDemoted(String topic, int victim) {
        String bootstrap = cluster.broker((victim + 1) % BROKERS.size()).bootstrap();
        await("the demotion").atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            try (Admin admin = new JavaClients(bootstrap).admin()) {
                assertThat(done(admin.describeTopics(List.of(topic)).allTopicNames())
                                .values())
                        .flatMap(description -> description.partitions())
                        .flatMap(TopicPartitionInfo::isr)
                        .noneMatch(node -> node.id() == victim);
                assertThat(done(admin.describeMetadataQuorum().quorumInfo()).leaderId())
                        .isNotEqualTo(victim);
            }
        });
    }

    private void awaitInSync(String topic) {
        try (Admin admin = cluster.clients().admin()) {
            await("the return")
                    .atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> StartedCluster.inSync(admin, List.of(topic)));
        }
    }

    private void assertNothingIsLost(String topic, TimedProducer producer) {
        List<String> keys = producer.finish();
        assertThat(cluster.clients().readAll(topic, PARTITIONS))
                .extracting(ConsumerRecord::key)
                .containsExactlyInAnyOrderElementsOf(keys);
    }

    private int controller() {
        try (Admin admin = cluster.clients().admin()) {
            return await("a controller")
                    .atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(
                            () -> done(admin.describeMetadataQuorum().quorumInfo())
                                    .leaderId(),
                            id -> id >= 0);
        }
    }

    private String createTopic(List<Integer> leaders) {
        String name = "slow-" + topics++;
        Map<Integer, List<Integer>> replicas = IntStream.range(0, PARTITIONS)
                .boxed()
                .collect(Collectors.toMap(index -> index, index -> {
                    int leader = leaders.get(index % leaders.size());
                    return BROKERS.stream()
                            .map(id -> (leader + id) % BROKERS.size())
                            .toList();
                }));
        try (Admin admin = cluster.clients().admin()) {
            done(admin.createTopics(List.of(new NewTopic(name, replicas))).all());
        }
        cluster.awaitInSync(name);
        return name;
    }
}
