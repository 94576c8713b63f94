package io.millrace.compat.crash;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.Host;
import io.millrace.compat.JavaClients;
import io.millrace.compat.Seed;
import io.millrace.compat.StartedBroker;
import io.millrace.compat.StartedCluster;
import java.io.IOException;
import java.nio.file.Path;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * The fault campaign. Each broker has its own network address and disk. Random faults hit processes, network, disks, files,
 * machines and the bucket, while producers, a consumer group and a transactional producer run.
 * At the end one more broker joins, another is lost for good, and the bucket is restored into a new broker.
 *
 * <p>{@code -Dcompat.campaign.seconds=3600} sets the duration, {@code -Dcompat.campaign.brokers=5} the number of brokers, and
 * {@code -Dcompat.campaign.faults="disk fails,power loss"} limits the faults. An underscore can stand for a space.
 */
@Timeout(value = 1, unit = TimeUnit.DAYS)
@ResourceLock(StartedCluster.UNDER_LOAD)
final class ClusterFaultsIT {
    private static final String NEVER_RETURNS = "broker never returns";
    private static final int PARTITIONS = 6;
    private static final int BROKERS = Integer.getInteger("compat.campaign.brokers", 3);
    private static final int SECONDS = Integer.getInteger("compat.campaign.seconds", 90);
    private static final long PRODUCER_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(6);
    private static final int BURST = 60;
    private static final List<String> ENABLED_FAULTS = Pattern.compile(",")
            .splitAsStream(System.getProperty("compat.campaign.faults", "").replace('_', ' '))
            .filter(each -> !each.isEmpty())
            .toList();

    private final Random random = Seed.newRandom("ClusterFaultsIT");
    private final List<String> injected = new ArrayList<>();
    private final List<String> remainingInRound = new ArrayList<>();

    /** The two campaigns leave a fifth of the time for required faults. */
    @Test
    void acknowledgedRecordsSurviveRandomFaults(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
            throws IOException {
        runOnNewCluster("disk", 0.6, folder);
    }

    @Test
    void recordsInMemorySurviveTheLossOfOneMachineAtATime(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
            throws IOException {
        runOnNewCluster("memory", 0.2, folder);
    }

    private void runOnNewCluster(String durability, double share, Path folder) throws IOException {
        Network.prerequisite();
        BrokerDisk.prerequisite();
        try (var network = Network.of(BROKERS + 1)) {
            var hosts = network.hosts().stream().map(BrokerDisk::hostWithDisk).toList();
            var campaign = CampaignCluster.start(hosts.subList(0, BROKERS), folder, durability);
            var cluster = campaign.brokers();
            try {
                runCampaign(campaign, network, hosts.getLast(), durability.equals("disk"), (long) (SECONDS * share));
            } catch (RuntimeException | AssertionError e) {
                String logs = cluster.recentLogs();
                List<String> dumps = cluster.brokers().stream()
                        .filter(StartedBroker::isAlive)
                        .map(StartedBroker::dumpThreads)
                        .toList();
                throw new AssertionError(
                        e + "\nFaults: " + injected + "\n" + logs + "\n" + String.join("\n", dumps), e);
            } finally {
                cluster.killIfAlive();
            }
            cluster.close();
        }
    }

    private void runCampaign(CampaignCluster campaign, Network network, Host spare, boolean durable, long seconds) {
        var cluster = campaign.brokers();
        var clients = cluster.clients();
        var group = BrokerUnderTest.unique("faults");
        var topic = cluster.createTopic(
                "faults",
                PARTITIONS,
                Map.of("segment.bytes", "1048576", "min.insync.replicas", "2", "restore.point.enable", "true"));
        var numbers = cluster.createTopic("numbers", PARTITIONS, BucketFaults.TIERED);
        var faults = new BrokerFaults(campaign, network, topic, numbers, random, durable);
        var verifier = new LogVerifier(clients, topic, PARTITIONS);
        try (var load = new ClientLoad(clients, topic, PARTITIONS, group);
                var transactions = new TransactionalLoad(clients, numbers, PARTITIONS)) {
            load.start(random, PRODUCER_PAUSE_NANOS, BURST);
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
            for (String name : faults.required()) {
                if (isEnabled(name) && injected.stream().noneMatch(line -> line.contains(name))) {
                    faults.inject(name, chooseBroker(name, load, clients));
                    verifyAfterFault(cluster, load, transactions, verifier);
                }
            }
            if (isEnabled(NEVER_RETURNS)) {
                int lost = chooseBroker(NEVER_RETURNS, load, clients);
                campaign.addBroker(spare);
                cluster.broker(lost).kill();
                awaitFullReplication(clients, lost);
                faults.remove(lost); // "cluster verify" fails while a broker is absent
                verifyAfterFault(cluster, load, transactions, verifier);
            }
            load.finish();
            verifyAtEnd(campaign, load, transactions, verifier, durable);
            System.out.println("ClusterFaultsIT: " + injected.size() + " faults, " + verifier.recordsSeen()
                    + " records, " + transactions.count() + " transactions, none lost");
        }
    }

    /** Stops the brokers. */
    private static void verifyAtEnd(
            CampaignCluster campaign,
            ClientLoad load,
            TransactionalLoad transactions,
            LogVerifier verifier,
            boolean restores) {
        var cluster = campaign.brokers();
        transactions.assertAtomic();
        long endMs = System.currentTimeMillis();
        verifier.verifyNewRecords(load.acknowledged());
        verifier.assertUnchanged();
        transactions.assertSameIn(cluster.clients());
        assertThat(load.failures()).isEmpty();
        cluster.awaitAllInSync();
        campaign.verify();
        campaign.awaitRestorePoint(endMs);

        var running = cluster.brokers().stream().filter(StartedBroker::isAlive).toList();
        assertThat(running).hasSize(BROKERS);
        running.reversed().forEach(StartedBroker::stop);
        ReplicaFiles.assertEqual(running, load.topic(), PARTITIONS);
        if (restores) {
            // Points that were taken during the shutdown can be incomplete.
            campaign.restore(campaign.awaitRestorePoint(endMs), restored -> {
                verifier.assertSameIn(restored);
                transactions.assertSameIn(restored);
            });
        }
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
     * Each round has every kind of fault once, so that a short campaign has as many kinds as possible. Required faults come last,
     * because some need closed segments. A campaign that ends earlier adds them.
     */
    private String nextFault(BrokerFaults faults) {
        if (remainingInRound.isEmpty()) {
            faults.names().stream().filter(ClusterFaultsIT::isEnabled).forEach(remainingInRound::add);
            Collections.shuffle(remainingInRound, random);
            remainingInRound.sort(Comparator.comparing(faults.required()::contains));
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
