package io.millrace.compat.crash;

import static io.millrace.compat.JavaClients.at;
import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.JavaClients;
import io.millrace.compat.Seed;
import io.millrace.compat.StartedBroker;
import io.millrace.compat.StartedCluster;
import io.millrace.compat.StartedMinio;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Three brokers on MinIO take ten times their local retention, while brokers are killed and the store fails. Then all data directories
 * are deleted in the middle of transactions, and a new cluster is restored from the bucket.
 */
@ResourceLock(StartedCluster.UNDER_LOAD)
final class TieredStorageFaultsIT {
    private static final String NAME = "TieredStorageFaultsIT";
    private static final int PARTITIONS = 3;
    private static final long LOCAL_BYTES = 1 << 20;
    /** The first producer does not compress, and its records have 1,000 bytes on average. */
    private static final long RECORDS_IN_LOCAL_BYTES = 1_100;

    private static final int READ_BEFORE_THE_LOSS = 5_000;
    private static final Duration LIMIT = Duration.ofMinutes(5);

    private final Random random = Seed.newRandom(NAME);
    private final String group = BrokerUnderTest.unique("archive");
    /** The key and a hash of every record before the loss, by partition and offset. */
    private final Map<String, String> written = new HashMap<>();

    private String records = "";
    private String numbers = "";
    private int transactionsBeforeThePoint;

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void recordsSurviveFaultsAndTheLossOfAllDataDirectories(@TempDir Path directory) {
        try (var minio = StartedMinio.start(directory)) {
            Set<String> read = new HashSet<>();
            withCluster(minio, NAME + "-lost", cluster -> {
                records = cluster.createTopic("records", PARTITIONS, tiered("local.retention.bytes", LOCAL_BYTES));
                numbers = cluster.createTopic("numbers", PARTITIONS, tiered("local.retention.ms", 1_000));
                try (var transactions = new TransactionalLoad(cluster.clients(), numbers, PARTITIONS)) {
                    produceDuringFaults(cluster, minio);
                    read.addAll(
                            readInGroup(cluster.clients(), READ_BEFORE_THE_LOSS).keySet());
                    transactions.awaitCommit();
                    transactions.verifyNewRecords();
                    transactionsBeforeThePoint = transactions.count();
                    awaitRestorePoint(minio);
                    cluster.killIfAlive();
                }
            });
            withCluster(minio, NAME + "-restored", cluster -> {
                var restore = restore(minio, "--bootstrap", cluster.bootstrap(), "--timeout", "120");
                System.out.println(restore.assertSucceeded().out());
                var unread = new HashMap<>(written);
                unread.keySet().removeAll(read);
                assertThat(readInGroup(cluster.clients(), unread.size())).isEqualTo(unread);
                assertThat(byPlace(cluster.clients().readAll(records, PARTITIONS)))
                        .isEqualTo(written);
                assertNoTransactionIsSplit(cluster.clients());
            });
        }
    }

    private static Map<String, String> tiered(String localRetention, long value) {
        return Map.of(
                "remote.storage.enable",
                "true",
                localRetention,
                Long.toString(value),
                "retention.ms",
                "-1",
                "segment.bytes",
                Long.toString(LOCAL_BYTES),
                "segment.ms",
                "3000",
                "min.insync.replicas",
                "2");
    }

    /** Deletes the data directories at the end. */
    private static void withCluster(StartedMinio minio, String name, Consumer<StartedCluster> work) {
        var settings = new HashMap<>(minio.settings());
        settings.putAll(Map.of(
                "group.initial.rebalance.delay.ms",
                "0",
                "offsets.topic.num.partitions",
                "3",
                "transaction.state.log.num.partitions",
                "3",
                "log.retention.check.interval.ms",
                "500",
                "remote.log.manager.task.interval.ms",
                "500",
                "remote.storage.restore.point.interval.ms",
                "2000",
                "remote.storage.delete.delay.ms",
                "5000"));
        var cluster = StartedCluster.start(name, Collections.nCopies(3, minio.host()), settings);
        try {
            work.accept(cluster);
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(e + "\n" + cluster.recentLogs(), e);
        } finally {
            cluster.killIfAlive();
        }
        cluster.close();
    }

    private void produceDuringFaults(StartedCluster cluster, StartedMinio minio) {
        try (var load = new ClientLoad(cluster.clients(), records, PARTITIONS, BrokerUnderTest.unique("commits"));
                var admin = cluster.clients().admin()) {
            load.start(random, TimeUnit.MILLISECONDS.toNanos(1), 200);
            awaitUploads(admin);
            killAndStart(cluster, load);

            minio.program().kill();
            killAndStart(cluster, load);
            Map<TopicPartition, Long> localStarts = offsets(admin, OffsetSpec.earliestLocal());
            offsets(admin, OffsetSpec.earliestPendingUpload())
                    .forEach((partition, pending) -> assertThat(at(localStarts, partition))
                            .as("local start of %s", partition)
                            .isLessThanOrEqualTo(pending));
            minio.startAgain();
            awaitUploads(admin);

            minio.program().pause();
            killAndStart(cluster, load);
            minio.program().resume();
            await("ten times the local retention", () -> fewestRecords(load) > 10 * RECORDS_IN_LOCAL_BYTES);

            load.finish();
            assertThat(load.failures()).isEmpty();
            await(
                    "the eviction of uploaded segments",
                    () -> localSizes(admin).allMatch(bytes -> bytes <= 2 * LOCAL_BYTES));
            new LogVerifier(cluster.clients(), records, PARTITIONS).verifyNewRecords(load.acknowledged());
        }
        written.putAll(byPlace(cluster.clients().readAll(records, PARTITIONS)));
    }

    /** While the broker is down, every partition gets more than its local retention. */
    private void killAndStart(StartedCluster cluster, ClientLoad load) {
        StartedBroker broker = cluster.broker(random.nextInt(cluster.size()));
        broker.kill();
        long before = fewestRecords(load);
        await("more records", () -> fewestRecords(load) > before + RECORDS_IN_LOCAL_BYTES);
        broker.startAgain();
        cluster.awaitAllInSync();
    }

    private static long fewestRecords(ClientLoad load) {
        Map<String, Long> acknowledged = load.acknowledged();
        return IntStream.range(0, PARTITIONS)
                .mapToLong(partition -> acknowledged.getOrDefault("0/" + partition, 0L))
                .min()
                .orElseThrow();
    }

    /** Waits until the records so far are in the store. */
    private void awaitUploads(Admin admin) {
        Map<TopicPartition, Long> ends = offsets(admin, OffsetSpec.latest());
        await(
                "uploads",
                () -> offsets(admin, OffsetSpec.latestTiered()).entrySet().stream()
                        .allMatch(last -> last.getValue() >= at(ends, last.getKey())));
    }

    private Map<TopicPartition, Long> offsets(Admin admin, OffsetSpec spec) {
        Map<TopicPartition, OffsetSpec> asked = IntStream.range(0, PARTITIONS)
                .boxed()
                .collect(Collectors.toMap(partition -> new TopicPartition(records, partition), _ -> spec));
        return done(admin.listOffsets(asked).all()).entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, each -> each.getValue().offset()));
    }

    private Stream<Long> localSizes(Admin admin) {
        return done(admin.describeLogDirs(List.of(0, 1, 2)).allDescriptions()).values().stream()
                .flatMap(directories -> directories.values().stream())
                .flatMap(directory -> directory.replicaInfos().entrySet().stream())
                .filter(replica -> replica.getKey().topic().equals(records))
                .map(replica -> replica.getValue().size());
    }

    /** Reads at least so many records as a member of the group, and commits its position. */
    private Map<String, String> readInGroup(JavaClients clients, int count) {
        List<ConsumerRecord<String, String>> read = new ArrayList<>();
        try (var consumer =
                clients.consumer(Map.of("group.id", group, "enable.auto.commit", false, "fetch.max.wait.ms", 20))) {
            consumer.subscribe(List.of(records));
            long deadline = System.nanoTime() + LIMIT.toNanos();
            while (read.size() < count && System.nanoTime() < deadline) {
                consumer.poll(Duration.ofMillis(100)).forEach(read::add);
            }
            consumer.commitSync();
        }
        return byPlace(read);
    }

    private static Map<String, String> byPlace(List<ConsumerRecord<String, String>> read) {
        return read.stream()
                .collect(Collectors.toMap(
                        each -> each.partition() + "@" + each.offset(),
                        each -> each.key() + " " + each.value().hashCode()));
    }

    private static void awaitRestorePoint(StartedMinio minio) {
        long nowMs = System.currentTimeMillis();
        await(
                "a restore point",
                () -> new ObjectMapper()
                        .readTree(restore(minio, "--list", "--json")
                                .assertSucceeded()
                                .out())
                        .get("points")
                        .valueStream()
                        .anyMatch(point -> point.get("complete").asBoolean()
                                && point.get("timeMs").asLong() > nowMs));
    }

    private static ForkedCommand.Result restore(StartedMinio minio, String... options) {
        var command =
                new ArrayList<>(List.of(Checkout.root().resolve("millrace").toString(), "restore", StartedMinio.URL));
        command.addAll(List.of("--endpoint", at(minio.settings(), "remote.storage.s3.endpoint")));
        command.addAll(List.of(options));
        return ForkedCommand.of(minio.host().command(command)).timeout(LIMIT).run();
    }

    private void assertNoTransactionIsSplit(JavaClients clients) {
        Map<Integer, List<Integer>> byPartition = clients.readCommitted(numbers, PARTITIONS).stream()
                .collect(Collectors.groupingBy(
                        ConsumerRecord::partition,
                        Collectors.mapping(each -> Integer.parseInt(each.value()), Collectors.toList())));
        List<Integer> first = at(byPartition, 0);
        assertThat(first)
                .hasSizeGreaterThanOrEqualTo(transactionsBeforeThePoint)
                .isSorted()
                .doesNotHaveDuplicates();
        assertThat(first).as("aborted transactions").noneMatch(number -> number % 8 == 7);
        assertThat(byPartition.values()).hasSize(PARTITIONS).containsOnly(first);
    }

    private static void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what)
                .atMost(LIMIT)
                .pollInterval(Duration.ofMillis(200))
                .until(condition);
    }
}
