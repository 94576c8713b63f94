package io.millrace.compat.crash;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.JavaClients;
import io.millrace.compat.Seed;
import io.millrace.compat.StartedBroker;
import io.millrace.compat.StartedCluster;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.common.Node;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The fault campaign. Each broker has its own network address and disk. Random faults hit processes, network, disks and machines,
 * while producers, a consumer group and a transactional producer run. At the end one more broker joins, and another is lost for good.
 *
 * <p>{@code -Dcompat.campaign.seconds=3600} sets the duration, {@code -Dcompat.campaign.brokers=5} the number of brokers, and
 * {@code -Dcompat.campaign.faults="disk fails,power loss"} limits the faults.
 */
@Tag("campaign")
@ResourceLock(StartedCluster.UNDER_LOAD)
final class ClusterFaultsIT {
    private static final String NAME = "ClusterFaultsIT";
    private static final String NEVER_RETURNS = "broker never returns";
    private static final int PARTITIONS = 6;
    private static final int BROKERS = Integer.getInteger("compat.campaign.brokers", 3);
    private static final int SECONDS = Integer.getInteger("compat.campaign.seconds", 90);
    private static final long PRODUCER_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final List<String> ENABLED_FAULTS = Pattern.compile(",")
            .splitAsStream(System.getProperty("compat.campaign.faults", ""))
            .filter(each -> !each.isEmpty())
            .toList();

    private final Random random = Seed.newRandom("ClusterFaultsIT");
    private final List<String> injected = new ArrayList<>();
    private final List<String> remainingInRound = new ArrayList<>();

    /** With durability=memory, records survive the loss of one machine at a time. That part takes a quarter of the campaign. */
    @ParameterizedTest
    @CsvSource({"disk, 0.75", "memory, 0.25"})
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void acknowledgedRecordsSurviveRandomFaults(String durability, double share) {
        Network.prerequisite();
        BrokerDisk.prerequisite();
        var settings = Map.of(
                "group.initial.rebalance.delay.ms", "0",
                "durability", durability,
                "auto.repair.delay.ms", "3000",
                "log.verify.interval.ms", "2000");
        try (var network = Network.of(BROKERS + 1)) {
            var hosts = network.hosts().stream().map(BrokerDisk::hostWithDisk).toList();
            var cluster = StartedCluster.start(NAME, hosts.subList(0, BROKERS), settings);
            try {
                var topic = cluster.createTopic(
                        "faults", PARTITIONS, Map.of("segment.bytes", "1048576", "min.insync.replicas", "2"));
                var faults = new BrokerFaults(cluster, network, topic, random, durability.equals("disk"));
                Runnable addSpare = () -> cluster.addBroker(NAME, hosts.getLast(), settings);
                runCampaign(cluster, topic, faults, addSpare, (long) (SECONDS * share));
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError(e + "\nFaults: " + injected + "\n" + cluster.recentLogs(), e);
            } finally {
                cluster.killIfAlive();
            }
            cluster.close();
        }
    }

    private void runCampaign(
            StartedCluster cluster, String topic, BrokerFaults faults, Runnable addSpare, long seconds) {
        var clients = cluster.clients();
        var group = BrokerUnderTest.unique("faults");
        var numbers = cluster.createTopic("numbers", PARTITIONS, Map.of("min.insync.replicas", "2"));
        var verifier = new LogVerifier(clients, topic, PARTITIONS);
        try (var load = new ClientLoad(clients, topic, PARTITIONS, group);
                var transactions = new TransactionalLoad(clients, numbers, PARTITIONS)) {
            load.start(random, PRODUCER_PAUSE_NANOS);
            Awaitility.await("all clients to make progress")
                    .atMost(Duration.ofMinutes(5))
                    .until(() ->
                            !load.acknowledged().isEmpty() && !load.committed().isEmpty());
            transactions.awaitCommit();
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
            while (System.nanoTime() < end && faults.names().stream().anyMatch(ClusterFaultsIT::isEnabled)) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(1_000)));
                String name = nextFault(faults);
                faults.inject(name, chooseBroker(name, load, clients));
                verifyAfterFault(cluster, load, transactions, verifier);
            }
            for (String name : BrokerFaults.DAMAGE) {
                if (isEnabled(name) && injected.stream().noneMatch(line -> line.contains(name))) {
                    faults.inject(name, chooseBroker(name, load, clients));
                }
            }
            if (isEnabled(NEVER_RETURNS)) {
                int lost = chooseBroker(NEVER_RETURNS, load, clients);
                addSpare.run();
                cluster.broker(lost).kill();
                awaitFullReplication(clients, lost);
                verifyAfterFault(cluster, load, transactions, verifier);
            }
            load.finish();
            verifier.verifyNewRecords(load.acknowledged());
            verifier.assertUnchanged();
            transactions.assertAtomic();
            assertThat(load.failures()).isEmpty();
            System.out.println("ClusterFaultsIT: " + injected.size() + " faults, " + verifier.recordsSeen()
                    + " records, " + transactions.count() + " transactions, none lost");
        }
        cluster.awaitAllInSync();
        var running = cluster.brokers().stream().filter(StartedBroker::isAlive).toList();
        assertThat(running).hasSize(BROKERS);
        running.reversed().forEach(StartedBroker::stop);
        ReplicaFiles.assertEqual(running, topic, PARTITIONS);
    }

    private static void verifyAfterFault(
            StartedCluster cluster, ClientLoad load, TransactionalLoad transactions, LogVerifier verifier) {
        cluster.awaitAllInSync();
        verifier.verifyNewRecords(load.acknowledged());
        transactions.awaitCommit();
        transactions.verifyNewRecords();
        CommittedOffsets.assertNotLost(cluster.clients(), load.topic(), load.group(), load.committed());
        assertThat(load.failures()).isEmpty();
        System.out.println("ClusterFaultsIT:     maximum latency: record "
                + load.maxLatency().takeMs() + " ms, transaction "
                + transactions.maxLatency().takeMs() + " ms");
    }

    /** Waits until all partitions, also internal ones, have three or more replicas, and none on the lost broker. */
    private static void awaitFullReplication(JavaClients clients, int lost) {
        try (var admin = clients.admin()) {
            Awaitility.await("the replicas of broker " + lost + " to be rebuilt")
                    .atMost(Duration.ofMinutes(5))
                    .pollInterval(Duration.ofMillis(200))
                    .ignoreExceptions()
                    .until(() -> replicas(admin).allMatch(ids -> ids.size() >= 3 && !ids.contains(lost)));
        }
    }

    private static Stream<List<Integer>> replicas(Admin admin) {
        var names = JavaClients.done(
                admin.listTopics(new ListTopicsOptions().listInternal(true)).names());
        return JavaClients.done(admin.describeTopics(names).allTopicNames()).values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(partition -> partition.replicas().stream().map(Node::id).toList());
    }

    private static boolean isEnabled(String fault) {
        return ENABLED_FAULTS.isEmpty() || ENABLED_FAULTS.contains(fault);
    }

    /**
     * Each round has every kind of fault once, so that a short campaign has as many kinds as possible. Damage comes last, because it needs
     * closed segments. A campaign that ends earlier adds it.
     */
    private String nextFault(BrokerFaults faults) {
        if (remainingInRound.isEmpty()) {
            faults.names().stream().filter(ClusterFaultsIT::isEnabled).forEach(remainingInRound::add);
            Collections.shuffle(remainingInRound, random);
            remainingInRound.sort(Comparator.comparing(BrokerFaults.DAMAGE::contains));
        }
        return remainingInRound.removeFirst();
    }

    /** Also records and prints the fault. */
    private int chooseBroker(String name, ClientLoad load, JavaClients clients) {
        var target = FaultTarget.random(random);
        int brokerId = target.find(clients, load, random);
        injected.add(LocalTime.now(ZoneOffset.UTC).truncatedTo(ChronoUnit.MILLIS) + " " + name + ", broker " + brokerId
                + " (" + target + ")");
        System.out.println("ClusterFaultsIT: " + injected.getLast());
        return brokerId;
    }
}
