package io.millrace.storage.move;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.storage.AppendOutcome;
import io.millrace.storage.Batches;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogAppend.Origin;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogStore;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SimStore;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.TestStore;
import io.millrace.storage.directory.LogDirGeneration;
import io.millrace.storage.disk.FileDisk;
import io.millrace.storage.partition.RelocatableLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.LogDirNotFoundException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
class LogDirMoveTest {
    private static final LogConfig SMALL_SEGMENTS = TestConfigs.segmentBytes(2_000);

    @TempDir
    Path root;

    private TestStore store() {
        return new TestStore(LogStoreConfig.of(root.resolve("a"), root.resolve("b"), root.resolve("c"))
                .withConfigs(log -> java.util.Optional.of(SMALL_SEGMENTS)));
    }

    private static Path directoryOf(TestStore store) {
        List<Path> directories = store.store().directories().stream()
                .filter(directory -> directory.logs().containsKey(TestStore.EVENTS))
                .map(LogStore.Directory::path)
                .toList();
        assertThat(directories).hasSize(1);
        return directories.getFirst();
    }

    private Path other(TestStore store) {
        return directoryOf(store).equals(root.resolve("a")) ? root.resolve("b") : root.resolve("a");
    }

    private static CompletableFuture<Void> move(TestStore store, Path to) {
        return store.store().moves().move(TestStore.EVENTS, SMALL_SEGMENTS, to);
    }

    private static void awaitMove(TestStore store, Path expected) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(directoryOf(store)).isEqualTo(expected));
    }

    /** Returns the names of all logs and future logs in all log directories. */
    private List<String> names() throws IOException {
        List<String> names = new ArrayList<>();
        for (String directory : List.of("a", "b", "c")) {
            try (Stream<Path> paths = Files.list(root.resolve(directory).resolve("topics"))) {
                paths.map(path -> path.getFileName().toString())
                        .filter(name -> !name.endsWith("-delete"))
                        .forEach(names::add);
            }
        }
        return names;
    }

    @Test
    void movesAllRecords() throws IOException {
        try (TestStore store = store()) {
            PartitionLog log = store.log(SMALL_SEGMENTS);
            List<String> values = appendMany(log, 0, 200);
            Path to = other(store);
            move(store, to).join();
            awaitMove(store, to);
            assertThat(TestStore.values(log, 0)).isEqualTo(values);
            values.addAll(appendMany(log, 200, 10));
            assertThat(TestStore.values(log, 0)).isEqualTo(values);
            Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> names().equals(List.of("events-0")));
        }
        try (TestStore store = store()) {
            assertThat(TestStore.values(store.log(SMALL_SEGMENTS), 0)).hasSize(210);
        }
    }

    private static List<String> appendMany(PartitionLog log, int from, int count) {
        List<String> values = new ArrayList<>();
        for (int i = from; i < from + count; i++) {
            values.add("value " + i + " " + "x".repeat(50));
            assertThat(TestStore.append(
                            log, Batches.batch(System.currentTimeMillis(), values.getLast()), 3, Origin.CLIENT))
                    .isInstanceOfSatisfying(
                            AppendOutcome.Appended.class,
                            appended -> assertThat(appended.baseOffset()).isNotNegative());
        }
        return values;
    }

    @Test
    void keepsTheOrderOfAppendsDuringMoves() {
        try (TestStore store = store()) {
            PartitionLog log = store.log(SMALL_SEGMENTS);
            List<CompletableFuture<AppendOutcome>> outcomes = new ArrayList<>();
            List<String> values = new ArrayList<>();
            for (int i = 0; i < 5_000; i++) {
                if (i % 250 == 0) {
                    var _ = move(store, root.resolve(i % 500 == 0 ? "b" : "a"));
                }
                CompletableFuture<AppendOutcome> outcome = new CompletableFuture<>();
                values.add("value " + i);
                log.append(LogAppend.of(
                        Batches.batch(System.currentTimeMillis(), values.getLast()),
                        0,
                        Origin.CLIENT,
                        outcome::complete));
                outcomes.add(outcome);
            }
            for (int i = 0; i < outcomes.size(); i++) {
                long expected = i;
                assertThat(outcomes.get(i).join())
                        .isInstanceOfSatisfying(
                                AppendOutcome.Appended.class,
                                appended -> assertThat(appended.baseOffset()).isEqualTo(expected));
            }
            assertThat(TestStore.values(log, 0)).isEqualTo(values);
        }
    }

    @Test
    void acceptsReadLimitsFromBeforeTheMove() {
        try (TestStore store = store()) {
            PartitionLog log = store.log(TestConfigs.segmentBytes(500));
            appendMany(log, 0, 30);
            LogPosition before = log.end();
            log.reconfigure(TestConfigs.segmentBytes(1 << 20));
            Path to = other(store);
            move(store, to).join();
            awaitMove(store, to);
            appendMany(log, 30, 30);
            assertThat(Batches.records(TestStore.bytes(log.read(29, 1 << 20, before, true))))
                    .extracting(Batches.Seen::offset)
                    .endsWith(29L);
            assertThat(log.read(30, 1 << 20, before, true).isEmpty()).isTrue();
        }
    }

    @Test
    void cancelsAMoveWhenTheLogIsMovedToItsOwnDirectory() throws IOException {
        try (TestStore store = store()) {
            PartitionLog log = store.log(SMALL_SEGMENTS);
            List<String> values = appendMany(log, 0, 100);
            Path here = directoryOf(store);
            store.store().moves().limit(1);
            move(store, other(store)).join();
            move(store, here).join();
            assertThat(store.store().directories())
                    .allMatch(directory -> directory.copies().isEmpty());
            assertThat(directoryOf(store)).isEqualTo(here);
            assertThat(names()).containsExactly("events-0");
            assertThat(TestStore.values(log, 0)).isEqualTo(values);
        }
    }

    @Test
    void describesFutureLogsAndContinuesThemAfterARestart() {
        Path to;
        try (TestStore store = store()) {
            PartitionLog log = store.log(TestConfigs.segmentBytes(1 << 20));
            store.store().moves().limit(1);
            for (int i = 0; i < 3; i++) {
                TestStore.append(log, Batches.sized(System.currentTimeMillis(), 900_000), 0, Origin.CLIENT);
            }
            to = other(store);
            move(store, to).join();
            assertThat(store.store().directories())
                    .filteredOn(directory -> !directory.copies().isEmpty())
                    .singleElement()
                    .satisfies(directory -> assertThat(directory.path()).isEqualTo(to));
        }
        try (TestStore store = store()) {
            awaitMove(store, to);
            assertThat(TestStore.values(store.log(SMALL_SEGMENTS), 0)).hasSize(3);
        }
    }

    @Test
    void deletesALogDuringItsMove() {
        try (TestStore store = store()) {
            appendMany(store.log(SMALL_SEGMENTS), 0, 100);
            store.store().moves().limit(1);
            move(store, other(store)).join();
            store.store().delete(TestStore.EVENTS).join();
            assertThat(store.store().stored()).isEmpty();
            Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> names().isEmpty());
            assertThat(store.log(SMALL_SEGMENTS).end().offset()).isZero();
        }
    }

    @Test
    void movesALogWithoutFiles() {
        Path to;
        try (TestStore store = store()) {
            PartitionLog log = store.log(SMALL_SEGMENTS);
            to = other(store);
            move(store, to).join();
            awaitMove(store, to);
            assertThat(log.end().offset()).isZero();
        }
        try (TestStore store = store()) {
            assertThat(directoryOf(store)).isEqualTo(to);
            appendMany(store.log(SMALL_SEGMENTS), 0, 3);
            assertThat(directoryOf(store)).isEqualTo(to);
        }
    }

    @Test
    void movesALogWithoutRecords() {
        try (TestStore store = store()) {
            PartitionLog log = store.log(SMALL_SEGMENTS);
            appendMany(log, 0, 50);
            log.advanceStart(50).join();
            Path to = other(store);
            move(store, to).join();
            awaitMove(store, to);
            assertThat(log.logStartOffset()).isEqualTo(50);
            assertThat(log.end().offset()).isEqualTo(50);
            appendMany(log, 50, 1);
            assertThat(TestStore.read(log, 50)).extracting(Batches.Seen::offset).containsExactly(50L);
        }
    }

    @Test
    void createsALogInThePreferredDirectory() {
        try (TestStore store = store()) {
            store.store().moves().prefer(new TopicPartition("events", 0), root.resolve("c"));
            store.log(SMALL_SEGMENTS);
            assertThat(directoryOf(store)).isEqualTo(root.resolve("c"));
        }
    }

    @Test
    void rejectsUnknownDirectories() {
        try (TestStore store = store()) {
            store.log(SMALL_SEGMENTS);
            assertThatThrownBy(() -> move(store, root.resolve("d"))).isInstanceOf(LogDirNotFoundException.class);
            assertThatThrownBy(() -> store.store().moves().prefer(new TopicPartition("events", 0), root.resolve("d")))
                    .isInstanceOf(LogDirNotFoundException.class);
        }
    }

    /** The disk has failed before the log was deleted from its old directory, and works again. */
    @Test
    void ignoresAnOldCopyFromBeforeTheMove() throws IOException {
        List<String> values;
        Path from;
        Path kept = root.resolve("kept");
        try (TestStore store = store()) {
            PartitionLog log = store.log(SMALL_SEGMENTS);
            values = appendMany(log, 0, 50);
            from = directoryOf(store).resolve("topics").resolve("events-0");
        }
        copyFiles(from, kept);
        try (TestStore store = store()) {
            PartitionLog log = store.log(SMALL_SEGMENTS);
            Path to = other(store);
            move(store, to).join();
            awaitMove(store, to);
            values.addAll(appendMany(log, 50, 50));
        }
        copyFiles(kept, from);
        try (TestStore store = store()) {
            assertThat(TestStore.values(store.log(SMALL_SEGMENTS), 0)).isEqualTo(values);
            Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> names().equals(List.of("events-0")));
        }
    }

    /** The target's disk has failed when the future log got the log's name, and works again. */
    @Test
    void keepsALogWhoseMoveWasNotCompleted() throws IOException {
        List<String> values;
        Path here;
        try (TestStore store = store()) {
            PartitionLog log = store.log(SMALL_SEGMENTS);
            values = appendMany(log, 0, 50);
            here = directoryOf(store).resolve("topics").resolve("events-0");
        }
        Path there = root.resolve(here.startsWith(root.resolve("a")) ? "b" : "a")
                .resolve("topics")
                .resolve("events-0");
        copyFiles(here, root.resolve("kept"));
        new LogDirGeneration(4, true).write(new FileDisk(), here);
        try (TestStore store = store()) {
            values.addAll(appendMany(store.log(SMALL_SEGMENTS), 50, 50));
        }
        copyFiles(root.resolve("kept"), there);
        new LogDirGeneration(5, false).write(new FileDisk(), there);
        try (TestStore store = store()) {
            assertThat(TestStore.values(store.log(SMALL_SEGMENTS), 0)).isEqualTo(values);
            assertThat(LogDirGeneration.read(new FileDisk(), here)).isEqualTo(new LogDirGeneration(6, false));
        }
    }

    private static void copyFiles(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(String.valueOf(file.getFileName())), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    @Test
    void cancelsTheMoveOfADamagedLog() throws IOException {
        try (TestStore store = store()) {
            PartitionLog log = store.log(SMALL_SEGMENTS);
            appendMany(log, 0, 50);
            Path here = directoryOf(store);
            Path file = here.resolve("topics").resolve("events-0").resolve("00000000000000000000.log");
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                channel.write(ByteBuffer.wrap(new byte[] {7}), 100);
            }
            move(store, other(store)).join();
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> store.store().directories().stream()
                            .allMatch(directory -> directory.copies().isEmpty()));
            assertThat(directoryOf(store)).isEqualTo(here);
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> !log.damage().isEmpty());
            appendMany(log, 50, 1);
            Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> names().equals(List.of("events-0")));
        }
    }

    @Test
    void doesNotRestoreRecordsThatAreDeletedDuringTheMove() {
        try (TestStore store = store()) {
            PartitionLog log = store.log(SMALL_SEGMENTS);
            appendMany(log, 0, 200);
            store.store().moves().limit(1);
            Path to = other(store);
            move(store, to).join();
            log.advanceStart(150).join();
            store.store().moves().limit(Long.MAX_VALUE);
            awaitMove(store, to);
            assertThat(log.logStartOffset()).isEqualTo(150);
            assertThat(TestStore.read(log, 150)).hasSize(50);
            assertThatThrownBy(() -> log.read(149, 100, log.end(), true)).isInstanceOf(OffsetOutOfRangeException.class);
        }
    }

    /** The appends of all future logs are rejected. They must not wake each other all the time. */
    @Test
    void continuesMovesWhenThereIsSpaceAgain() throws IOException {
        SimStore sim = new SimStore("/a/data", "/b/data");
        Path full = Path.of("/b/data");
        List<Integer> toMove = new ArrayList<>();
        for (int number = 0; number < 6; number++) {
            PartitionLog log = sim.log(number, LogConfig.DEFAULTS);
            sim.append(log, Batches.batch(1, "x".repeat(5_000)));
            if (!((RelocatableLog) log).current().volume().path().equals(full)) {
                toMove.add(number);
            }
        }
        assertThat(toMove).hasSizeGreaterThan(1);
        sim.disk().capacity("b", sim.disk().usedBytes("b") + 3_000);
        for (int number : toMove) {
            var _ = sim.store().moves().move(SimStore.partition(number), LogConfig.DEFAULTS, full);
        }
        sim.runWorkers();
        assertThat(toMove).allMatch(number -> !isIn(sim, number, full));

        sim.disk().capacity("b", Long.MAX_VALUE);
        sim.store().tick();
        sim.runWorkers();
        assertThat(toMove).allMatch(number -> isIn(sim, number, full));
    }

    private static boolean isIn(SimStore sim, int number, Path directory) {
        RelocatableLog log = (RelocatableLog) sim.log(number, LogConfig.DEFAULTS);
        return log.current().volume().path().equals(directory);
    }
}
