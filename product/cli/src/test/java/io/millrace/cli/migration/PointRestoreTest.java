package io.millrace.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.millrace.cli.command.ExitCode;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.remote.RemoteLog;
import io.millrace.remote.restore.PointKeys;
import io.millrace.remote.restore.PointStore;
import io.millrace.remote.restore.PointSummary;
import io.millrace.remote.restore.RestoreCall;
import io.millrace.remote.restore.RestorePoint;
import io.millrace.remote.restore.SavedGroup;
import io.millrace.remote.restore.SavedPartition;
import io.millrace.remote.restore.TailChunk;
import io.millrace.remote.store.DirectoryObjectStore;
import io.millrace.remote.store.ObjectStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Takes restore points of brokers in this JVM, and restores them from a directory. */
@Timeout(300)
@Tag("system")
class PointRestoreTest {
    private static final TopicPartition EVENTS = new TopicPartition("events", 0);
    private static final String TIERED = " --config remote.storage.enable=true --config internal.segment.bytes=1024";

    @TempDir
    private Path directory;

    private final List<LocalCluster> running = new ArrayList<>();
    private final List<KafkaProducer<String, String>> producers = new ArrayList<>();
    private int started;

    private Path bucket() {
        return directory.resolve("bucket");
    }

    private String url() {
        return "file://" + bucket();
    }

    private LocalCluster start(String... more) throws IOException {
        Files.createDirectories(bucket());
        Map<String, String> settings = new HashMap<>(Map.of(
                "remote.storage.url", url(),
                "remote.storage.restore.point.interval.ms", "100",
                "remote.log.manager.task.interval.ms", "20",
                "durability", "memory"));
        for (int at = 0; at < more.length; at += 2) {
            settings.put(more[at], more[at + 1]);
        }
        running.add(new LocalCluster(directory.resolve("broker" + started++), settings));
        return running.getLast();
    }

    @AfterEach
    void stopAll() {
        producers.forEach(producer -> producer.close(Duration.ZERO));
        producers.clear();
        running.reversed().forEach(LocalCluster::close);
        running.clear();
    }

    private static Uuid id(LocalCluster cluster) throws Exception {
        return Uuid.fromString(
                cluster.logs().admin().describeCluster().clusterId().get());
    }

    private ObjectStore store() {
        return new DirectoryObjectStore(bucket());
    }

    /** Waits for a complete point that begins after this call. */
    private RestorePoint nextPoint(Uuid cluster) {
        long nowMs = System.currentTimeMillis();
        PointStore points = new PointStore(store(), cluster);
        return await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(10))
                .ignoreExceptions()
                .until(
                        () -> points.read(points.numbers().getFirst()).contents(),
                        point -> point.summary().timeMs() > nowMs
                                && point.summary().complete());
    }

    private KafkaProducer<String, String> transactional(LocalCluster cluster, String id) {
        var producer = cluster.producer(Map.of("transactional.id", id, "linger.ms", 0, "retry.backoff.ms", 5));
        producers.add(producer);
        producer.initTransactions();
        return producer;
    }

    private static void send(KafkaProducer<String, String> producer, String value) throws Exception {
        producer.send(new ProducerRecord<>(EVENTS.topic(), value)).get();
    }

    private static long committed(LocalCluster cluster, String group) throws Exception {
        return Objects.requireNonNull(cluster.logs()
                        .admin()
                        .listConsumerGroupOffsets(group)
                        .partitionsToOffsetAndMetadata()
                        .get()
                        .get(EVENTS))
                .offset();
    }

    /** Leaves a committed and an aborted transaction whose records are remote and whose markers are in the tail, and an open one. */
    private void fill(LocalCluster source) throws Exception {
        source.run("topic create events" + TIERED);
        source.run("topic create state --config cleanup.policy=compact");
        source.run("topic create scratch --config restore.point.enable=false");
        source.produce("events", "deleted", "first");
        source.produce("state", "a", "b");
        source.produce("scratch", "lost");
        var committing = transactional(source, "committing");
        var aborting = transactional(source, "aborting");
        committing.beginTransaction();
        aborting.beginTransaction();
        send(committing, "committed");
        send(aborting, "aborted");
        source.produce("events", "x".repeat(450));
        committing.commitTransaction();
        aborting.abortTransaction();
        await().atMost(Duration.ofMinutes(1)).until(() -> source.logs().endOffset(EVENTS) == 7);
        source.produce("events", "y".repeat(250));
        committing.beginTransaction();
        send(committing, "open");
        Admin admin = source.logs().admin();
        admin.deleteRecords(Map.of(EVENTS, RecordsToDelete.beforeOffset(1)))
                .all()
                .get();
        admin.alterConsumerGroupOffsets("readers", Map.of(EVENTS, new OffsetAndMetadata(2)))
                .all()
                .get();
        admin.alterConsumerGroupOffsets("ahead", Map.of(EVENTS, new OffsetAndMetadata(1_000)))
                .all()
                .get();
        admin.alterShareGroupOffsets("sharers", Map.of(EVENTS, 3L)).all().get();
        source.run("quota set --client-id slow --produce 1M");
        source.run("quota set --prefix team. partitions=7");
    }

    @Test
    void keepsTheUnfinishedJobsOfAQueueThatAreOlderThanTheRetention() throws Exception {
        LocalCluster source = start();
        source.run("queue create slow --topic backlog");
        source.produceAt("backlog", Instant.now().minus(Duration.ofDays(8)), "job");
        source.run("queue create fast --topic finished");
        source.produceAt("finished", Instant.now().minus(Duration.ofDays(8)), "job");
        source.run("group reset fast --from end");
        nextPoint(id(source));
        stopAll();
        LocalCluster target = start("log.retention.check.interval.ms", "10");

        assertThat(target.run("restore " + url())).contains("retention.ms: 1 of 1 in finished.");
        target.awaitRetention();

        assertThat(target.read("backlog")).containsExactly("0:job");
    }

    private Map<String, Long> objectsOf(Uuid cluster) throws IOException {
        try (Stream<Path> files = Files.walk(bucket().resolve(cluster.toString()))) {
            return files.filter(Files::isRegularFile)
                    .collect(Collectors.toMap(
                            Path::toString, file -> file.toFile().lastModified()));
        }
    }

    @Test
    void restoresAClusterAndThenTheRestoredCluster() throws Exception {
        LocalCluster source = start();
        fill(source);
        Uuid first = id(source);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> nextPoint(first).partitions().stream().anyMatch(saved -> saved.tailOffset() >= 4));
        List<String> expected =
                new ArrayList<>(List.of("1:first", "2:committed", "4:" + "x".repeat(450), "7:" + "y".repeat(250)));
        stopAll();
        Map<String, Long> inherited = objectsOf(first);

        LocalCluster second = start();
        String output = second.run("restore " + url() + " --verify --in-place");

        assertThat(output).contains(" s ago", "cluster " + first, "restore.point.enable=false: scratch.");
        assertThat(second.read("events")).isEqualTo(expected);
        assertThat(second.read("state")).containsExactly("0:a", "1:b");
        assertThat(second.read("scratch")).isEmpty();
        assertThat(committed(second, "readers")).isEqualTo(2);
        assertThat(committed(second, "ahead")).isEqualTo(9);
        assertThat(second.run("group describe sharers --json")).contains("\"start\":3");
        assertThat(second.run("quota list")).contains("slow").containsPattern("team. +partitions +7");
        assertThat(second.run("restore " + url() + " --json --in-place"))
                .as("a second run")
                .contains("\"records\":0", "\"topicsWithoutRecords\":[\"scratch\"]");

        second.produce("events", "new");
        expected.add("10:new");
        assertThat(second.read("events"))
                .as("the first producers of both clusters have different ids")
                .isEqualTo(expected);
        assertThat(BucketBrokers.pointer(second, "events").inheritedBytes()).isPositive();
        Uuid secondId = id(second);
        nextPoint(secondId);
        stopAll();

        LocalCluster third = start();
        assertThat(third.run(ExitCode.USAGE, "restore " + url())).contains("--cluster ID", "restored from " + first);
        third.run("restore " + url() + " --topic events --cluster=" + secondId);
        third.run("restore " + url());

        assertThat(third.read("events")).isEqualTo(expected);
        assertThat(committed(third, "readers")).isEqualTo(2);
        assertThat(BucketBrokers.pointer(third, "events").inheritedBytes()).isZero();
        assertThat(objectsOf(first)).isEqualTo(inherited);
    }

    @Test
    void olderPointOutlivesMistakesAndAnEmptyBrokerWithTheSameClusterId() throws Exception {
        String interval = "remote.storage.restore.point.interval.ms";
        LocalCluster source = start(interval, "0", "remote.storage.delete.delay.ms", "0");
        for (String topic : List.of("events", "secret")) {
            source.run("topic create " + topic + TIERED);
            source.produce(topic, topic.repeat(50), topic.repeat(50), topic.repeat(50));
        }
        List<String> expected = source.read("events");
        Uuid cluster = id(source);
        source.run("config set " + interval + "=100");
        nextPoint(cluster);
        long oldest = new PointStore(store(), cluster).numbers().getLast();
        source.logs()
                .admin()
                .deleteRecords(Map.of(EVENTS, RecordsToDelete.beforeOffset(3)))
                .all()
                .get();
        source.run("topic delete secret --now --yes");
        await().atMost(Duration.ofMinutes(1)).ignoreExceptions().untilAsserted(() -> {
            for (String file : objectsOf(cluster).keySet()) {
                assertThat(Path.of(file)).content(StandardCharsets.ISO_8859_1).doesNotContain("secret".repeat(50));
            }
        });
        stopAll();

        LocalCluster empty = start("cluster.id", cluster.toString(), "metrics.listen", "0");
        String advice = await().atMost(Duration.ofMinutes(1))
                .ignoreExceptionsInstanceOf(AssertionError.class)
                .until(() -> empty.run(ExitCode.FAILED, "doctor"), text -> text.contains("discard.history="));
        assertThat(empty.metrics()).contains("millrace_restore_point_failing 1.0");
        LocalCluster target = start();
        assertThat(target.run("restore " + url() + " --verify --point " + oldest))
                .contains("erased from restore point " + oldest + ": secret.");
        assertThat(BucketBrokers.pointer(target, "events").inheritedBytes())
                .as("the original has deleted these segments")
                .isZero();
        assertThat(target.read("events")).isEqualTo(expected);

        empty.run(advice.replaceFirst("(?s).*(config set \\S+history=[\\w-]+).*", "$1"));
        assertThat(nextPoint(cluster).summary().topics()).isZero();
    }

    private long addIncompletePoint(Uuid cluster) throws IOException {
        PointStore points = new PointStore(store(), cluster);
        RestorePoint last = points.read(points.numbers().getFirst()).contents();
        long number = last.summary().number() + 100;
        var summary =
                new PointSummary(cluster, number, last.summary().timeMs(), 0, Optional.empty(), 1, false, List.of());
        var partitions = List.of(last.partitions().getFirst().withOmission("may lack records"));
        points.write(new RestorePoint(summary, last.metadata(), partitions, List.of(), last.schemas()), Map.of());
        return number;
    }

    @Test
    void checksTargetAndPointBeforeItChangesAnything() throws Exception {
        LocalCluster source = start();
        source.run("topic create events" + TIERED);
        source.produce("events", "a");
        Uuid cluster = id(source);
        nextPoint(cluster);
        stopAll();
        long newest = addIncompletePoint(cluster);

        LocalCluster used = start("remote.storage.restore.point.interval.ms", "0");
        assertThat(used.run(ExitCode.FAILED, "restore " + url()))
                .contains("events-0 may lack records.", "Nothing was changed", "--point ");
        Files.writeString(bucket().resolve(new PointKeys(cluster).root(newest)), "damaged");
        assertThat(used.run(ExitCode.FAILED, "restore file:///elsewhere")).contains("has remote.storage.url=" + url());
        assertThat(used.run(ExitCode.NOT_FOUND, "restore " + url() + " --point 999999"))
                .contains("no restore point 999999");
        assertThat(used.run(ExitCode.FAILED, "restore " + url() + " --point " + newest))
                .contains("is damaged", "Nothing was changed");
        used.produce("other", "a");
        assertThat(used.run(ExitCode.FAILED, "restore " + url())).contains("Producers have already used the target");
        assertThat(used.run("topic list")).doesNotContain("events");
        assertThat(used.run("restore " + url() + " --list"))
                .containsPattern(newest + " .* damaged")
                .contains("complete");

        LocalCluster target = start();
        assertThat(target.run(ExitCode.FAILED, "restore " + url()))
                .contains("An older point is restored instead", "--allow-incomplete");
        assertThat(target.read("events")).containsExactly("0:a");
    }

    @Test
    void leavesTopicsAloneThatHaveOtherRecordsInTheTarget() throws Exception {
        LocalCluster source = start();
        source.run("topic create first");
        source.run("topic create scratch --config retention.ms=86400000");
        source.run("topic create events --config restore.point.enable=true");
        source.produce("events", "a", "b", "c");
        source.logs()
                .admin()
                .deleteRecords(Map.of(EVENTS, RecordsToDelete.beforeOffset(2)))
                .all()
                .get();
        nextPoint(id(source));
        stopAll();
        LocalCluster target = start("remote.storage.restore.point.interval.ms", "0");
        try (var withoutId = target.producer(Map.of("enable.idempotence", false))) {
            for (String topic : List.of("scratch", "events")) {
                target.run("topic create " + topic);
                withoutId.send(new ProducerRecord<>(topic, "own")).get();
            }
        }

        assertThat(target.run(ExitCode.FAILED, "restore " + url() + " --topic scratch"))
                .as("a topic whose records the point lacks")
                .contains("scratch-0 already has records");
        target.run("restore " + url() + " --topic first");
        assertThat(target.run(ExitCode.FAILED, "restore " + url()))
                .as("a later run, with records before the start offset in the point")
                .contains("events-0 already has records");
        assertThat(target.read("events")).containsExactly("0:own");
    }

    private static void request(LocalCluster cluster, MetadataCommand command) throws Exception {
        cluster.logs().admin().call(RestoreCall.TYPE, new RestoreCall(false, Optional.of(command)));
    }

    @Test
    void brokerSetsPointersOnlyForAdministratorsAndEmptyPartitions() throws Exception {
        LocalCluster cluster = start();
        cluster.run("topic create events" + TIERED);
        cluster.produce("events", "a");
        Uuid topicId = Objects.requireNonNull(cluster.logs()
                        .admin()
                        .describeTopics(List.of("events"))
                        .allTopicNames()
                        .get()
                        .get("events"))
                .topicId();
        var pointer = new RemoteLog("other/manifest", 0, 5, 0, 1, 0, 1, 0, new RemoteLog.OldestSegment(5, 1, 0));
        var inherit =
                new MetadataCommand.InheritRemoteLogs(List.of(new MetadataCommand.InheritedLog(topicId, 0, pointer)));

        assertThatThrownBy(() -> request(cluster, inherit)).hasMessageContaining("events-0 already has records");
        assertThatThrownBy(() -> request(cluster, new MetadataCommand.DeleteTopic(topicId)))
                .hasMessageContaining("cannot send DeleteTopic");

        LocalCluster restricted = start("super.users", "User:admin");
        assertThatThrownBy(() -> request(restricted, inherit)).isInstanceOf(ClusterAuthorizationException.class);
    }

    @Test
    void splitsNoTransactionUnderContinuousLoad() throws Exception {
        LocalCluster source = start();
        start("join", source.bootstrap());
        source.run("topic create events --partitions 4 --replication-factor 1 --config remote.storage.enable=true");
        Uuid cluster = id(source);
        AtomicBoolean stopped = new AtomicBoolean();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Future<?>> loads = new ArrayList<>();
            for (String name : List.of("a", "b", "c")) {
                var producer = transactional(source, name);
                loads.add(threads.submit(() -> commitUntil(stopped, producer, name, source.bootstrap())));
            }
            try {
                Set<Long> counts = new HashSet<>();
                while (counts.size() < 10 && loads.stream().noneMatch(Future::isDone)) {
                    counts.add(assertWholeTransactions(nextPoint(cluster)));
                }
            } finally {
                stopped.set(true);
            }
            for (Future<?> load : loads) {
                load.get();
            }
        }
    }

    /** Each transaction writes to all partitions, and raises the offset of a group by one. */
    private static void commitUntil(
            AtomicBoolean stopped, KafkaProducer<String, String> producer, String group, String bootstrap) {
        ConsumerGroupMetadata member;
        try (var consumer = new KafkaConsumer<>(
                Map.<String, Object>of("bootstrap.servers", bootstrap, "group.id", group),
                new StringDeserializer(),
                new StringDeserializer())) {
            member = consumer.groupMetadata();
        }
        for (long count = 1; !stopped.get(); count++) {
            producer.beginTransaction();
            for (int partition = 0; partition < 4; partition++) {
                var _ = producer.send(new ProducerRecord<>(EVENTS.topic(), partition, null, group));
            }
            producer.sendOffsetsToTransaction(Map.of(EVENTS, new OffsetAndMetadata(count)), member);
            producer.commitTransaction();
        }
    }

    /** Returns the number of committed transactions. */
    private long assertWholeTransactions(RestorePoint point) throws IOException {
        long committed = point.groups().stream()
                .flatMap(group -> group.offsets().values().stream())
                .mapToLong(SavedGroup.Position::offset)
                .sum();
        assertThat(point.partitions()).hasSize(4);
        for (SavedPartition partition : point.partitions()) {
            long markers = 0;
            for (TailChunk chunk : partition.chunks()) {
                for (var batch : MemoryRecords.readableRecords(chunk.bytes().read(store()))
                        .batches()) {
                    markers += batch.isControlBatch() ? 1 : 0;
                }
            }
            assertThat(markers).as("commit markers in %s", partition.id()).isEqualTo(committed);
        }
        return committed;
    }
}
