package io.millrace.compat.crash;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.ClusterMetadata;
import io.millrace.compat.StartedBroker;
import io.millrace.compat.StartedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.BrokerIdNotRegisteredException;
import org.awaitility.Awaitility;

/** Injects one fault at a time into brokers with their own hosts and disks. Each call ends the fault, and returns when all brokers run. */
final class BrokerFaults {
    /** Long, because the machine may be busy with other tests. */
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /** Faults that the brokers have to find and repair themselves. */
    private static final List<String> DAMAGE = List.of("flipped byte", "unreadable sector");

    private final StartedCluster cluster;
    private final Network network;
    private final Random random;
    private final Map<String, IntConsumer> faults;
    private final List<String> required = new ArrayList<>(DAMAGE);

    /**
     * @param topic the topic whose segments are damaged
     * @param tiered the topic whose objects are lost
     * @param durable whether acknowledged records are on disk. Otherwise only one machine at a time may lose its power
     */
    BrokerFaults(
            CampaignCluster campaign, Network network, String topic, String tiered, Random random, boolean durable) {
        this.cluster = campaign.brokers();
        this.network = network;
        this.random = random;
        faults = new TreeMap<>(Map.of(
                "kill -9", this::kill,
                "kill -9 of all", brokerId -> killAll(),
                "restart", this::restart,
                "freeze", this::freeze,
                "cut off", this::isolate,
                "cut one way", this::cutOneWay,
                "disk fails", this::failDisk,
                "disk is lost", this::loseDisk,
                "disk stalls", this::stallDisk,
                "power loss", this::losePower));
        faults.put("disk is slow", this::slowDisk);
        faults.put(DAMAGE.getFirst(), id -> new SegmentFaults(cluster.broker(id), topic, random).flipByte());
        faults.put(DAMAGE.getLast(), id -> new SegmentFaults(cluster.broker(id), topic, random).loseSector());
        faults.putAll(new FileFaults(campaign, topic, random).byName());
        faults.put(BucketFaults.LOST_OBJECT, _ -> new BucketFaults(campaign, tiered, random).loseObject());
        if (durable) {
            required.addAll(
                    0,
                    List.of(
                            FileFaults.LOST_ENDS,
                            FileFaults.OLDER_COPY,
                            FileFaults.DAMAGED_FILE,
                            BucketFaults.LOST_OBJECT));
            faults.put("power loss of several", this::losePowerOfSeveral);
        }
    }

    List<String> names() {
        return List.copyOf(faults.keySet());
    }

    /** The faults that even the shortest campaign has. */
    List<String> required() {
        return List.copyOf(required);
    }

    void inject(String name, int brokerId) {
        faults.getOrDefault(name, id -> {}).accept(brokerId);
    }

    private void kill(int brokerId) {
        cluster.broker(brokerId).kill();
        pause(3_000);
        cluster.broker(brokerId).startAgain();
    }

    private void killAll() {
        cluster.brokers().forEach(StartedBroker::kill);
        startAll(cluster.brokers());
    }

    private static void startAll(List<StartedBroker> brokers) {
        brokers.forEach(StartedBroker::launch);
        brokers.forEach(StartedBroker::awaitReady);
    }

    private void restart(int brokerId) {
        cluster.broker(brokerId).stop();
        cluster.broker(brokerId).startAgain();
    }

    private void freeze(int brokerId) {
        cluster.broker(brokerId).pause();
        pause(12_000);
        cluster.broker(brokerId).resume();
    }

    private void isolate(int brokerId) {
        network.isolate(brokerId);
        pause(12_000);
        network.heal();
    }

    private void cutOneWay(int brokerId) {
        network.disconnect(brokerId, (brokerId + 1) % cluster.size());
        pause(8_000);
        network.heal();
    }

    /** The broker must stop by itself. After that the disk works again, with the flushed data. */
    private void failDisk(int brokerId) {
        failDiskAndAwaitStop(brokerId);
        pause(3_000);
        cluster.broker(brokerId).startAgain();
    }

    private void failDiskAndAwaitStop(int brokerId) {
        var broker = cluster.broker(brokerId);
        new BrokerDisk(broker).fail();
        Awaitility.await("broker " + brokerId + " to stop after its disk has failed")
                .atMost(TIMEOUT)
                .until(() -> !broker.isAlive());
        assertThat(broker.exitCode()).isEqualTo(1);
    }

    /** The broker is unregistered, and joins again with its id and an empty disk. */
    private void loseDisk(int brokerId) {
        failDiskAndAwaitStop(brokerId);
        new BrokerDisk(cluster.broker(brokerId)).replace();
        remove(brokerId);
        cluster.broker(brokerId)
                .joinAs(
                        brokerId,
                        cluster.broker((brokerId + 1) % cluster.size()).bootstrap());
        cluster.broker(brokerId).startAgain();
        ClusterMetadata.awaitThreeVoters(cluster.clients());
    }

    /** Removes a broker that has ended from the cluster. */
    void remove(int brokerId) {
        try (var admin = cluster.clients().admin()) {
            CampaignCluster.await("broker " + brokerId + " to be removed")
                    .ignoreExceptions()
                    .until(() -> unregister(admin, brokerId));
        }
    }

    private static boolean unregister(Admin admin, int brokerId) {
        try {
            return done(admin.unregisterBroker(brokerId).all()) == null;
        } catch (BrokerIdNotRegisteredException e) {
            return true; // an attempt that timed out has taken effect
        }
    }

    private void stallDisk(int brokerId) {
        new BrokerDisk(cluster.broker(brokerId)).stall(1 + random.nextInt(15_000));
    }

    private void slowDisk(int brokerId) {
        new BrokerDisk(cluster.broker(brokerId))
                .stall(random.ints(20 + random.nextInt(20), 1, 400).toArray());
    }

    /** The network is cut first, because a machine without power does not close its connections. */
    private void losePower(int brokerId) {
        network.isolate(brokerId);
        BrokerDisk.losePower(List.of(cluster.broker(brokerId)));
        pause(12_000);
        network.heal();
        cluster.broker(brokerId).startAgain();
    }

    /** Between two and all machines lose power at the same time. */
    private void losePowerOfSeveral(int brokerId) {
        int count = 2 + random.nextInt(cluster.size() - 1);
        var failed = IntStream.range(brokerId, brokerId + count)
                .mapToObj(id -> cluster.broker(id % cluster.size()))
                .toList();
        BrokerDisk.losePower(failed);
        startAll(failed);
    }

    private void pause(int maxMs) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(maxMs)));
    }
}
