package io.millrace.compat.crash;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.ClusterMetadata;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.JavaClients;
import io.millrace.compat.Seed;
import io.millrace.compat.StartedBroker;
import io.millrace.compat.StartedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowingConsumer;

/**
 * Stops one broker or all, cleanly or with SIGKILL, and damages files of that one. Each fault returns when the cluster has three intact
 * copies again, so that the next one cannot hit the last copy.
 */
final class FileFaults {
    static final String LOST_ENDS = "lost segment ends";
    static final String OLDER_COPY = "older copy";
    static final String DAMAGED_FILE = "damaged file";

    private final CampaignCluster campaign;
    private final StartedCluster cluster;
    private final String topic;
    private final Random random;
    /** Chooses the kinds of file and damage. */
    private final Random cases = Seed.repeatable("FileFaults");

    FileFaults(CampaignCluster campaign, String topic, Random random) {
        this.campaign = campaign;
        this.cluster = campaign.brokers();
        this.topic = topic;
        this.random = random;
    }

    Map<String, IntConsumer> byName() {
        return Map.of(
                LOST_ENDS,
                id -> inject(id, true, this::cutNewestSegments),
                OLDER_COPY,
                this::returnToOlderCopy,
                DAMAGED_FILE,
                this::damageFile,
                "lost partition directory",
                id -> inject(id, random.nextBoolean(), this::deletePartition));
    }

    /** Hits all partitions of the topic, so that the broker is likely to be elected for one of them. */
    private void cutNewestSegments(Path data) throws IOException {
        var byPartition = segments(data).stream()
                .filter(file -> file.toString().contains("/topics/" + topic + "-"))
                .collect(Collectors.groupingBy(file -> file.resolveSibling("")));
        assertThat(byPartition).isNotEmpty();
        for (List<Path> segments : byPartition.values()) {
            FileDamage.CUT.apply(segments.getLast(), segments.getLast(), random);
        }
    }

    private void deletePartition(Path data) throws IOException {
        Path partition = any(segments(data).stream()
                .map(file -> file.resolveSibling(""))
                .distinct()
                .toList());
        print("MISSING " + data.relativize(partition));
        ForkedCommand.of("rm", "-r", partition.toString()).run().assertSucceeded();
    }

    private void returnToOlderCopy(int brokerId) {
        BrokerDisk disk = new BrokerDisk(cluster.broker(brokerId));
        takeOlderCopy(disk);
        inject(brokerId, random.nextBoolean(), disk::restoreCopy);
    }

    /** The load continues meanwhile, sometimes for longer than the interval of checkpoints. */
    private void takeOlderCopy(BrokerDisk disk) {
        disk.takeCopy();
        pause(2_000, 7_000);
    }

    /** All kinds of files are equally likely. A seed gives the same kind even if some other kinds do not exist in a run. */
    private void damageFile(int brokerId) {
        var damages = List.of(FileDamage.values());
        FileDamage damage = damages.get(cases.nextInt(damages.size()));
        long order = cases.nextLong();
        BrokerDisk disk = new BrokerDisk(cluster.broker(brokerId));
        if (damage == FileDamage.OLDER_VERSION) {
            takeOlderCopy(disk);
        }
        inject(brokerId, random.nextBoolean(), data -> {
            var byKind = files(data).stream()
                    .map(data::relativize)
                    .filter(file ->
                            damage.changes(data.resolve(file), disk.copy().resolve(file)))
                    .collect(Collectors.groupingBy(FileFaults::kind));
            String kind = Collections.min(
                    byKind.keySet(), Comparator.comparingLong(each -> new Random(order ^ each.hashCode()).nextLong()));
            Path file = any(JavaClients.at(byKind, kind));
            print(damage + " " + file);
            damage.apply(data.resolve(file), disk.copy().resolve(file), random);
        });
    }

    /** Returns the name without its numbers, so that a new kind of file needs no entry here. */
    private static String kind(Path file) {
        return file.getFileName().toString().replaceAll("\\d", "");
    }

    private static List<Path> segments(Path data) throws IOException {
        return files(data.resolve("topics")).stream()
                .filter(file -> kind(file).equals(".log") && FileDamage.CUT.changes(file, file))
                .toList();
    }

    /** Leaves out files whose contents do not matter after a start. */
    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(Files::isRegularFile)
                    .filter(file -> !file.toString()
                            .matches(".*(/lost\\+found/.*|/remote-cache/.*|/returned/.*|\\.damaged|/pulse|lock)"))
                    .sorted()
                    .toList();
        }
    }

    private void inject(int brokerId, boolean stopsAll, ThrowingConsumer<Path> damage) {
        StartedBroker damaged = cluster.broker(brokerId);
        var stopped = new ArrayList<>(stopsAll ? cluster.brokers() : List.of(damaged));
        boolean kills = random.nextBoolean();
        Collections.shuffle(stopped, random);
        print((kills ? "kill" : "stop") + ", then start in the order "
                + stopped.stream().map(cluster.brokers()::indexOf).toList());
        stopped.parallelStream().forEach(kills ? StartedBroker::kill : StartedBroker::stop);
        new BrokerDisk(damaged).whileMounted(damage);

        long logStart = damaged.logLength();
        for (StartedBroker broker : stopped) {
            broker.launch();
            pause(0, 2_000);
        }
        CampaignCluster.await("the start of broker " + brokerId)
                .until(() -> !damaged.isAlive() || damaged.logAfter(logStart).contains("is ready on"));
        if (!damaged.isAlive()) {
            followAdvice(brokerId, damaged.logAfter(logStart));
            damaged.launch();
        }
        stopped.forEach(StartedBroker::awaitReady);
        ClusterMetadata.awaitThreeVoters(cluster.clients());
        cluster.awaitAllInSync();
        campaign.verify();
        damaged.expectFailuresSince(logStart);
    }

    /** Takes the one step that a broker has named when it refused to start. */
    private void followAdvice(int brokerId, String log) {
        StartedBroker broker = cluster.broker(brokerId);
        print(log.lines().toList().getLast());
        if (log.contains("cluster.key is invalid")) {
            new BrokerDisk(broker)
                    .whileMounted(data -> Files.copy(
                            campaign.key(), data.resolve("meta/cluster.key"), StandardCopyOption.REPLACE_EXISTING));
        } else {
            assertThat(log)
                    .as("the reason why broker %d does not start", brokerId)
                    .contains("--join HOST:PORT");
            broker.joinAs(
                    brokerId, cluster.broker((brokerId + 1) % cluster.size()).bootstrap());
        }
    }

    private Path any(List<Path> paths) {
        return paths.get(random.nextInt(paths.size()));
    }

    private void pause(int minMs, int maxMs) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(minMs, maxMs)));
    }

    private static void print(String detail) {
        System.out.println("ClusterFaultsIT:     " + detail);
    }
}
