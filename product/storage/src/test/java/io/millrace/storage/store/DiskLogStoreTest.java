package io.millrace.storage.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.millrace.storage.AppendOutcome;
import io.millrace.storage.Batches;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogListener;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogSlice;
import io.millrace.storage.LogStore;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.PreviousLogDirs;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.TestStore;
import io.millrace.storage.disk.DirectoryInUseException;
import io.millrace.storage.log.Volume;
import io.millrace.storage.sim.ManualWorkers;
import io.millrace.storage.sim.SimDisk;
import io.millrace.storage.sim.SimFault;
import io.millrace.storage.sim.SimOp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskLogStoreTest {
    private static final TopicIdPartition CREATED_AGAIN = new TopicIdPartition(new Uuid(8, 8), 0, "events");

    @TempDir
    Path data;

    private static TopicIdPartition partition(int number) {
        return new TopicIdPartition(new Uuid(1, 1), number, "many");
    }

    @Test
    void releasesItsOtherDirectoriesIfOneIsInUse(@TempDir Path free) {
        try (TestStore _ = new TestStore(data)) {
            assertThatThrownBy(() -> LogDirectories.open(LogStoreConfig.of(free, data), PreviousLogDirs.NONE))
                    .isInstanceOf(DirectoryInUseException.class);
        }
        try (TestStore after = new TestStore(free)) {
            assertThat(after.store().directories()).hasSize(1);
        }
    }

    @Test
    void rejectsADirectoryInUse() {
        try (TestStore first = new TestStore(data)) {
            assertThat(first.store().directories()).hasSize(1);
            assertThatThrownBy(() -> LogDirectories.open(LogStoreConfig.of(data), PreviousLogDirs.NONE))
                    .isInstanceOf(DirectoryInUseException.class)
                    .hasMessageContaining(data.toString())
                    .hasMessageContaining("in use");
        }
        try (TestStore after = new TestStore(data)) {
            assertThat(after.store().stored()).isEmpty();
        }
    }

    @Test
    void createsLogsInTheDirectoryWithTheFewest() throws Exception {
        Path one = data.resolve("one");
        Path two = data.resolve("two");
        try (TestStore store = new TestStore(LogStoreConfig.of(one, two))) {
            for (int i = 0; i < 6; i++) {
                TestStore.append(
                        store.store().open(partition(i), LogConfig.DEFAULTS).join(), Batches.batch(1, "v" + i));
            }
        }
        assertThat(names(one.resolve("topics"))).hasSize(3);
        assertThat(names(two.resolve("topics"))).hasSize(3);
        try (TestStore store = new TestStore(LogStoreConfig.of(two, one))) {
            assertThat(store.store().stored()).hasSize(6);
            for (int i = 0; i < 6; i++) {
                PartitionLog log =
                        store.store().open(partition(i), LogConfig.DEFAULTS).join();
                assertThat(TestStore.values(log, 0)).containsExactly("v" + i);
            }
        }
    }

    @Test
    void usesCordonedDirectoriesOnlyIfAllAreCordoned() throws Exception {
        Path one = data.resolve("one");
        Path two = data.resolve("two");
        try (TestStore store = new TestStore(LogStoreConfig.of(one, two))) {
            store.store().moves().cordon(one::equals);
            createLog(store, 0);
            createLog(store, 1);
            assertThat(names(two.resolve("topics"))).hasSize(2);
            store.store().moves().cordon(directory -> true);
            createLog(store, 2);
        }
        assertThat(names(one.resolve("topics"))).hasSize(1);
    }

    @Test
    void createsNeitherAMissingDirectoryNorItsLogsElsewhere() throws Exception {
        Path one = data.resolve("one");
        Path two = data.resolve("two");
        Map<Path, IOException> missing = Map.of(two, new IOException("not mounted"));
        PreviousLogDirs previous = new PreviousLogDirs(log -> log.equals(partition(0)), missing, Set.of());
        try (LogStore store = LogDirectories.open(LogStoreConfig.of(one, two), previous)) {
            assertThat(two).doesNotExist();
            assertThat(store.isOffline(partition(0))).isTrue();
            assertThat(store.open(partition(0), LogConfig.DEFAULTS)).isCompletedExceptionally();
            assertThat(store.open(partition(1), LogConfig.DEFAULTS).join().end().offset())
                    .isZero();
        }
    }

    @Test
    void putsTheOldLogsOfAReturningDirectoryAside() throws Exception {
        Path away = data.resolve("away");
        Path stayed = data.resolve("stayed");
        for (Path directory : List.of(away, stayed)) {
            try (TestStore store = new TestStore(directory)) {
                TestStore.append(store.log(), Batches.batch(1, directory.equals(away) ? "old" : "new"));
            }
        }
        PreviousLogDirs previous = new PreviousLogDirs(log -> true, Map.of(), Set.of(away));
        try (LogStore store = LogDirectories.open(LogStoreConfig.of(away, stayed), previous)) {
            PartitionLog log = store.open(TestStore.EVENTS, LogConfig.DEFAULTS).join();
            assertThat(TestStore.values(log, 0)).containsExactly("new");
        }
        Path kept = away.resolve("returned").resolve(TestStore.EVENTS.topicId().toString());
        Path other = Files.createDirectories(data.resolve("other"));
        Files.move(kept, other.resolve("topics"));
        try (TestStore store = new TestStore(other)) {
            assertThat(TestStore.values(store.log(), 0)).containsExactly("old");
        }
    }

    @Test
    void keepsALogThatWasPutAsideWhenItsNameIsUsedAgain() throws Exception {
        try (TestStore store = new TestStore(data)) {
            TestStore.append(store.log(), Batches.batch(1, "only copy"));
        }
        Path kept = data.resolve("returned").resolve(TestStore.EVENTS.topicId().toString());
        try (TestStore store = new TestStore(data)) {
            store.store().putAside(TestStore.EVENTS).get(30, TimeUnit.SECONDS);
            PartitionLog again =
                    store.store().open(CREATED_AGAIN, LogConfig.DEFAULTS).join();
            TestStore.append(again, Batches.batch(1, "new"));
        }
        try (TestStore store = new TestStore(data)) {
            assertThat(store.store().stored()).containsExactly(CREATED_AGAIN);
            PartitionLog again =
                    store.store().open(CREATED_AGAIN, LogConfig.DEFAULTS).join();
            assertThat(TestStore.values(again, 0)).containsExactly("new");
        }
        Files.createDirectories(data.resolve("other"));
        Files.move(kept, data.resolve("other").resolve("topics"));
        try (TestStore store = new TestStore(data.resolve("other"))) {
            assertThat(TestStore.values(store.log(), 0)).containsExactly("only copy");
        }
    }

    @Test
    void putsALogAsideSeveralTimes() throws Exception {
        for (int time = 0; time < 3; time++) {
            try (TestStore store = new TestStore(data)) {
                TestStore.append(store.log(), Batches.batch(1, "a"));
            }
            try (TestStore store = new TestStore(data)) {
                store.store().putAside(TestStore.EVENTS).get(30, TimeUnit.SECONDS);
            }
        }
        assertThat(names(data.resolve("returned")
                        .resolve(TestStore.EVENTS.topicId().toString())))
                .containsExactlyInAnyOrder("events-0", "events-0.1", "events-0.2");
    }

    private static void createLog(TestStore store, int index) throws Exception {
        TestStore.append(
                store.store().open(partition(index), LogConfig.DEFAULTS).join(), Batches.batch(1, "v"));
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.map(path -> String.valueOf(path.getFileName())).toList();
        }
    }

    @Test
    void opensALogOnceForConcurrentRequests() {
        try (TestStore store = new TestStore(data)) {
            TestStore.append(store.log(), Batches.batch(1, "a"));
        }
        try (TestStore store = new TestStore(data)) {
            var first = store.store().open(TestStore.EVENTS, LogConfig.DEFAULTS);
            var second = store.store().open(TestStore.EVENTS, LogConfig.DEFAULTS);

            assertThat(first.join()).isSameAs(second.join());
            assertThat(store.store().opened(TestStore.EVENTS)).contains(first.join());
        }
    }

    @Test
    void describesSizesWithoutOpeningLogs() {
        long size;
        try (TestStore store = new TestStore(data)) {
            TestStore.append(store.log(), Batches.batch(1, "a"));
            size = store.log().sizeInBytes();
            assertThat(store.store().directories().getFirst().logs())
                    .containsEntry(TestStore.EVENTS, new LogStore.LogSize(size, 1));
        }
        try (TestStore store = new TestStore(data)) {
            LogStore.Directory directory = store.store().directories().getFirst();
            assertThat(directory.logs()).containsEntry(TestStore.EVENTS, new LogStore.LogSize(size, -1));
            assertThat(directory.online()).isTrue();
            assertThat(directory.usableBytes()).isBetween(1L, directory.totalBytes());
            assertThat(store.store().opened(TestStore.EVENTS)).isEmpty();
        }
    }

    @Test
    void keepsSlicesOfADeletedLogValid() throws Exception {
        try (TestStore store = new TestStore(data)) {
            PartitionLog log = store.log();
            TestStore.append(log, Batches.batch(1, "a"));
            LogSlice slice = log.read(0, 1_000, log.end(), true);

            store.store().delete(TestStore.EVENTS).join();

            assertThat(store.store().stored()).isEmpty();
            assertThat(store.store().opened(TestStore.EVENTS)).isEmpty();
            assertThat(names(data.resolve("topics"))).singleElement().asString().endsWith("-delete");
            assertThat(TestStore.append(log, Batches.batch(1, "b")))
                    .isEqualTo(
                            new AppendOutcome.Refused(Errors.UNKNOWN_TOPIC_OR_PARTITION, "the log has been deleted"));
            assertThat(Batches.values(TestStore.bytes(slice))).containsExactly("a");
        }
    }

    @Test
    void deletesALogThatIsNotOpen() throws Exception {
        try (TestStore store = new TestStore(data)) {
            TestStore.append(store.log(TestConfigs.memory()), Batches.batch(1, "a"));
        }
        LogStoreConfig config = LogStoreConfig.of(data).withConfigs(log -> Optional.of(TestConfigs.memory()));
        try (TestStore store = new TestStore(config)) {
            store.store().delete(TestStore.EVENTS).join();

            assertThat(store.store().stored()).isEmpty();
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> names(data.resolve("topics")).isEmpty());
        }
    }

    @Test
    void startsEmptyWhenATopicIsCreatedAgain() {
        try (TestStore store = new TestStore(data)) {
            TestStore.append(store.log(), Batches.batch(1, "old"));

            PartitionLog log =
                    store.store().open(CREATED_AGAIN, LogConfig.DEFAULTS).join();

            assertThat(log.end().offset()).isZero();
            TestStore.append(log, Batches.batch(1, "new"));
        }
        try (TestStore store = new TestStore(data)) {
            assertThat(store.store().stored()).containsExactly(CREATED_AGAIN);
            assertThat(TestStore.values(
                            store.store()
                                    .open(CREATED_AGAIN, LogConfig.DEFAULTS)
                                    .join(),
                            0))
                    .containsExactly("new");
        }
    }

    @Test
    void deletesALogWithTheLongestTopicName() throws Exception {
        TopicIdPartition longest =
                new TopicIdPartition(new Uuid(2, 2), 99, "a.b_c-".repeat(50).substring(0, 249));
        try (TestStore store = new TestStore(data)) {
            PartitionLog log = store.store().open(longest, LogConfig.DEFAULTS).join();
            TestStore.append(log, Batches.batch(1, "a"));

            store.store().delete(longest).join();

            assertThat(names(data.resolve("topics"))).singleElement().asString().hasSizeLessThanOrEqualTo(255);
        }
    }

    @Test
    void rejectsAppendsAfterClose() {
        TestStore store = new TestStore(data);
        PartitionLog log = store.log();
        TestStore.append(log, Batches.batch(1, "a"));
        store.close();

        assertThat(TestStore.append(log, Batches.batch(1, "b")))
                .isInstanceOfSatisfying(
                        AppendOutcome.Refused.class,
                        refused -> assertThat(refused.error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR));
    }

    @Test
    void takesTheDirectoryOfflineAfterAFailedFlush() throws Exception {
        Random random = new Random(1);
        SimDisk disk = new SimDisk(() -> 0, random);
        ManualWorkers workers = new ManualWorkers();
        DiskLogStore store =
                DiskLogStore.open(LogStoreConfig.of(Path.of("/data")), disk, workers, PreviousLogDirs.NONE);
        PartitionLog log = store.open(TestStore.EVENTS, LogConfig.DEFAULTS).join();
        List<Throwable> failures = new ArrayList<>();
        List<AppendOutcome> outcomes = new ArrayList<>();
        log.listen(new Failures(failures));
        append(log, outcomes);
        workers.drain(random);
        disk.add(SimFault.failing(Set.of(SimOp.FORCE), _ -> true, 1));

        append(log, outcomes);
        workers.drain(random);
        append(log, outcomes);
        workers.drain(random);

        assertThat(failures).hasSize(1);
        assertThat(log.durableEnd().offset()).isEqualTo(1);
        assertThat(outcomes.get(1)).isInstanceOf(AppendOutcome.Appended.class);
        assertThat(outcomes.get(2))
                .isInstanceOfSatisfying(
                        AppendOutcome.Refused.class,
                        refused -> assertThat(refused.error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR));
        assertThat(store.directories().getFirst().online()).isFalse();
        assertThatThrownBy(() -> log.read(0, 10, log.end(), true)).isInstanceOf(KafkaStorageException.class);
        assertThat(store.open(partition(1), LogConfig.DEFAULTS))
                .failsWithin(Duration.ZERO)
                .withThrowableOfType(ExecutionException.class)
                .withCauseInstanceOf(KafkaStorageException.class);
        store.close();
    }

    private static void append(PartitionLog log, List<AppendOutcome> outcomes) {
        log.append(LogAppend.of(Batches.batch(1, "a"), 0, LogAppend.Origin.CLIENT, outcomes::add));
    }

    private record Failures(List<Throwable> causes) implements LogListener {
        @Override
        public void appended(LogPosition end) {
            assertThat(end.offset()).isNotNegative();
        }

        @Override
        public void durable(LogPosition end) {
            assertThat(end.offset()).isNotNegative();
        }

        @Override
        public void failed(Throwable cause) {
            causes.add(cause);
        }
    }

    @Test
    void rejectsOnlyTheAppendOfAnInterruptedThread() {
        try (TestStore store = new TestStore(LogStoreConfig.of(data))) {
            PartitionLog log = store.log(TestConfigs.memory());
            TestStore.append(log, Batches.batch(1, "a"));
            List<AppendOutcome> outcomes = new ArrayList<>();

            Thread.currentThread().interrupt();
            log.append(LogAppend.of(Batches.batch(1, "b"), 0, LogAppend.Origin.CLIENT, outcomes::add));

            assertThat(Thread.interrupted()).isTrue();
            assertThat(outcomes).hasSize(1).first().isInstanceOf(AppendOutcome.Refused.class);
            assertThat(TestStore.append(log, Batches.batch(1, "c"))).isInstanceOf(AppendOutcome.Appended.class);
            assertThat(TestStore.values(log, 0)).containsExactly("a", "c");
            assertThat(store.store().directories().getFirst().online()).isTrue();
        }
    }

    @Test
    void deletesFilesOfManyLogsInSeveralRounds() throws Exception {
        Random random = new Random(2);
        SimDisk disk = new SimDisk(() -> 0, random);
        ManualWorkers workers = new ManualWorkers();
        DiskLogStore store =
                DiskLogStore.open(LogStoreConfig.of(Path.of("/data")), disk, workers, PreviousLogDirs.NONE);
        LogConfig config = TestConfigs.segmentBytes(1 << 20);
        List<TopicIdPartition> logs = new ArrayList<>();
        for (int i = 0; i < 600; i++) {
            logs.add(new TopicIdPartition(TestStore.EVENTS.topicId(), i, "events"));
            append(store.open(logs.get(i), config).join(), new ArrayList<>());
        }
        workers.drain(random);

        List<CompletableFuture<Void>> deletions =
                logs.stream().map(store::delete).toList();
        workers.drain(random);

        assertThat(deletions).allMatch(CompletableFuture::isDone);
        assertThat(disk.list(Path.of("/data/topics")))
                .as("renamed directories")
                .isNotEmpty()
                .allMatch(name -> name.endsWith("-delete"));
        for (int i = 0; i < 3; i++) {
            store.tick();
            workers.drain(random);
        }
        assertThat(disk.list(Path.of("/data/topics"))).isEmpty();
        store.close();
    }

    @Test
    void survivesExceptionsInCallbacks() {
        try (TestStore store = new TestStore(data)) {
            PartitionLog log = store.log();
            log.append(LogAppend.of(Batches.batch(1, "a"), 0, LogAppend.Origin.CLIENT, outcome -> {
                throw new IllegalStateException("simulated");
            }));

            assertThat(TestStore.append(log, Batches.batch(1, "b"))).isInstanceOf(AppendOutcome.Appended.class);
            assertThat(store.store().directories().getFirst().online()).isTrue();
        }
    }

    @Test
    void deletionOfAllRecordsFreesTheActiveSegmentIfSpaceIsShort() throws Exception {
        Random random = new Random(1);
        SimDisk disk = new SimDisk(() -> 0, random);
        ManualWorkers workers = new ManualWorkers();
        LogStoreConfig config = LogStoreConfig.of(Path.of("/data"));
        DiskLogStore store = DiskLogStore.open(config, disk, workers, PreviousLogDirs.NONE);
        PartitionLog log = store.open(TestStore.EVENTS, LogConfig.DEFAULTS).join();
        append(log, new ArrayList<>());
        workers.drain(random);
        disk.usableBytes(Volume.reserveBytes(config, disk.totalBytes(Path.of("/data"))) - 1);
        store.tick();

        var start = log.advanceStart(1);
        workers.drain(random);

        assertThat(start).isCompletedWithValue(1L);
        assertThat(log.sizeInBytes()).isZero();
        store.close();
    }

    @Test
    void rejectsAppendsOfClientsInTheReserveAndAllInItsLastPart() throws Exception {
        Random random = new Random(1);
        SimDisk disk = new SimDisk(() -> 0, random);
        ManualWorkers workers = new ManualWorkers();
        DiskLogStore store =
                DiskLogStore.open(LogStoreConfig.of(Path.of("/data")), disk, workers, PreviousLogDirs.NONE);
        PartitionLog log = store.open(TestStore.EVENTS, LogConfig.DEFAULTS).join();
        List<AppendOutcome> outcomes = new ArrayList<>();

        long reserve = Volume.reserveBytes(LogStoreConfig.of(Path.of("/data")), disk.totalBytes(Path.of("/data")));

        disk.usableBytes(reserve - 1);
        store.tick();
        append(log, outcomes);
        log.append(LogAppend.of(Batches.batch(1, "a"), 0, LogAppend.Origin.COORDINATOR, outcomes::add));
        workers.drain(random);
        disk.usableBytes(1_000);
        store.tick();
        log.append(LogAppend.of(Batches.batch(1, "b"), 0, LogAppend.Origin.COORDINATOR, outcomes::add));
        workers.drain(random);
        disk.usableBytes(1L << 40);
        store.tick();
        append(log, outcomes);
        workers.drain(random);

        assertThat(outcomes)
                .map(outcome -> outcome instanceof AppendOutcome.Refused refused ? refused.error() : Errors.NONE)
                .containsExactly(Errors.KAFKA_STORAGE_ERROR, Errors.NONE, Errors.KAFKA_STORAGE_ERROR, Errors.NONE);
        store.close();
    }
}
