package io.millrace.storage.flush;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.Batches;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogAppend.Origin;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogStore;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.PreviousLogDirs;
import io.millrace.storage.SimStore;
import io.millrace.storage.TestStore;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.log.PartitionMetadata;
import io.millrace.storage.sim.ManualWorkers;
import io.millrace.storage.sim.SimDisk;
import io.millrace.storage.sim.SimFault;
import io.millrace.storage.sim.SimOp;
import io.millrace.storage.store.DiskLogStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JournalTest {
    private static final int LOGS = 40;
    private static final Path DATA = Path.of("/data");

    private final Random random = new Random(7);

    @Test
    void restoresAppendsToManyLogsAfterAPowerFailure() throws IOException {
        SimDisk disk = new SimDisk(() -> 1_000, random);
        ManualWorkers workers = new ManualWorkers();
        List<PartitionLog> logs =
                logs(DiskLogStore.open(LogStoreConfig.of(DATA), disk, workers, PreviousLogDirs.NONE), workers);
        appendToAll(logs, workers); // creates their files
        appendToAll(logs, workers);

        assertThat(disk.list(DATA.resolve("journal"))).hasSize(1);
        assertThat(logs).allSatisfy(log -> assertThat(log.durableEnd()).isEqualTo(log.end()));

        SimDisk after = disk.afterPowerFailure();
        ManualWorkers fresh = new ManualWorkers();
        List<PartitionLog> recovered =
                logs(DiskLogStore.open(LogStoreConfig.of(DATA), after, fresh, PreviousLogDirs.NONE), fresh);
        assertThat(recovered).allSatisfy(log -> assertThat(log.end().offset()).isEqualTo(2));
        assertThat(after.list(DATA.resolve("journal"))).isEmpty();
    }

    @Test
    void doesNotReadSmallAppendsBackFromTheSegments() throws IOException {
        SimDisk disk = new SimDisk(() -> 1_000, random);
        ManualWorkers workers = new ManualWorkers();
        List<PartitionLog> logs =
                logs(DiskLogStore.open(LogStoreConfig.of(DATA), disk, workers, PreviousLogDirs.NONE), workers);
        appendToAll(logs, workers);
        disk.add(SimFault.failing(Set.of(SimOp.READ), path -> path.toString().endsWith(".log"), 1));

        writeWithoutFlush(logs, workers, "a", "b");
        writeWithoutFlush(logs, workers, "c");
        workers.drain(random);

        assertThat(logs).allSatisfy(log -> assertThat(log.durableEnd().offset()).isEqualTo(4));
        assertRestores(disk, "value", "a", "b", "c");
    }

    /** In the first case the large write has no copy. In the second the copies of the first writes are dropped for later ones. */
    @ParameterizedTest
    @CsvSource({"1, 9000", "4, 7000"})
    void readsWritesWithoutACopyFromTheSegments(int writes, int valueBytes) throws IOException {
        SimDisk disk = new SimDisk(() -> 1_000, random);
        ManualWorkers workers = new ManualWorkers();
        List<PartitionLog> logs =
                logs(DiskLogStore.open(LogStoreConfig.of(DATA), disk, workers, PreviousLogDirs.NONE), workers);
        appendToAll(logs, workers);
        disk.add(SimFault.failing(Set.of(SimOp.FORCE), path -> path.toString().endsWith(".log"), 1));
        List<String> values = new ArrayList<>(List.of("value", "first"));
        for (int i = 0; i < writes; i++) {
            values.add(Integer.toString(i).repeat(valueBytes));
        }
        values.add("last");

        values.stream().skip(1).forEach(value -> writeWithoutFlush(logs, workers, value));
        workers.drain(random);

        assertRestores(disk, values.toArray(String[]::new));
    }

    /** The copy of a directly flushed write stays in memory, and the truncated log continues at its position. */
    @Test
    void doesNotJournalTheCopyOfATruncatedWrite() throws IOException {
        SimDisk disk = new SimDisk(() -> 1_000, random);
        ManualWorkers workers = new ManualWorkers();
        List<PartitionLog> logs =
                logs(DiskLogStore.open(LogStoreConfig.of(DATA), disk, workers, PreviousLogDirs.NONE), workers);
        appendToAll(logs, workers);
        for (PartitionLog log : logs) {
            appendToAll(List.of(log), workers);
            var _ = log.truncate(1);
            workers.drain(random);
        }
        String tooLargeForACopy = "n".repeat(RecentWrites.WRITE_BYTES_MAX);

        writeWithoutFlush(logs, workers, tooLargeForACopy);
        workers.drain(random);

        assertThat(disk.list(DATA.resolve("journal"))).hasSize(1);
        assertRestores(disk, "value", tooLargeForACopy);
    }

    /** Makes one write to each log, with a batch for each value. */
    private static void writeWithoutFlush(List<PartitionLog> logs, ManualWorkers workers, String... values) {
        for (PartitionLog log : logs) {
            for (String value : values) {
                log.append(LogAppend.of(Batches.batch(1_000, value), 0, Origin.CLIENT, outcome -> {}));
            }
        }
        workers.drain("log-appender " + DATA);
    }

    private static void assertRestores(SimDisk disk, String... values) throws IOException {
        ManualWorkers fresh = new ManualWorkers();
        LogStore recovered =
                DiskLogStore.open(LogStoreConfig.of(DATA), disk.afterPowerFailure(), fresh, PreviousLogDirs.NONE);
        assertThat(logs(recovered, fresh))
                .allSatisfy(log -> assertThat(TestStore.values(log, 0)).containsExactly(values));
    }

    @Test
    void doesNotRestoreTruncatedRecords() throws IOException {
        SimDisk disk = new SimDisk(() -> 1_000, random);
        ManualWorkers workers = new ManualWorkers();
        List<PartitionLog> logs =
                logs(DiskLogStore.open(LogStoreConfig.of(DATA), disk, workers, PreviousLogDirs.NONE), workers);
        appendToAll(logs, workers);
        appendToAll(logs, workers);
        appendToAll(logs, workers);
        CompletableFuture<LogPosition> truncation = logs.getFirst().truncate(1);
        workers.drain(random);
        assertThat(truncation.join().offset()).isEqualTo(1);
        logs.getFirst().append(LogAppend.of(Batches.batch(1_000, "new"), 0, Origin.CLIENT, outcome -> {}));
        workers.drain(random);

        ManualWorkers fresh = new ManualWorkers();
        List<PartitionLog> after = logs(
                DiskLogStore.open(LogStoreConfig.of(DATA), disk.afterPowerFailure(), fresh, PreviousLogDirs.NONE),
                fresh);
        assertThat(TestStore.values(after.getFirst(), 0)).containsExactly("value", "new");
        assertThat(after.getLast().end().offset()).isEqualTo(3);
    }

    /** The broker is killed before the deletion of the journal's file is durable, and the power fails during the next run. */
    @Test
    void doesNotRestoreTruncatedRecordsFromAJournalWhoseDeletionWasLost() throws IOException {
        for (int i = 0; i < 12; i++) {
            SimDisk disk = new SimDisk(() -> 1_000, random);
            ManualWorkers workers = new ManualWorkers();
            List<PartitionLog> logs =
                    logs(DiskLogStore.open(LogStoreConfig.of(DATA), disk, workers, PreviousLogDirs.NONE), workers);
            appendToAll(logs, workers);
            appendToAll(logs, workers);
            appendToAll(logs, workers);
            disk.add(SimFault.lying(Set.of(SimOp.SYNC_DIRECTORY), path -> path.endsWith("journal")));
            var _ = logs.getFirst().truncate(1);
            workers.drain(random);

            SimDisk found = disk.afterKill();
            ManualWorkers next = new ManualWorkers();
            logs = logs(DiskLogStore.open(LogStoreConfig.of(DATA), found, next, PreviousLogDirs.NONE), next);
            logs.getFirst().append(LogAppend.of(Batches.batch(1_000, "new"), 0, Origin.CLIENT, outcome -> {}));
            next.drain(random);

            ManualWorkers last = new ManualWorkers();
            LogStore store =
                    DiskLogStore.open(LogStoreConfig.of(DATA), found.afterPowerFailure(), last, PreviousLogDirs.NONE);
            assertThat(TestStore.values(logs(store, last).getFirst(), 0)).containsExactly("value", "new");
        }
    }

    /** A replica that is reassigned to another broker and back has the same topic id. */
    @Test
    void doesNotRestoreRecordsOfADeletedLogToItsSuccessor() throws IOException {
        SimDisk disk = new SimDisk(() -> 1_000, random);
        ManualWorkers workers = new ManualWorkers();
        LogStore store = DiskLogStore.open(LogStoreConfig.of(DATA), disk, workers, PreviousLogDirs.NONE);
        List<PartitionLog> logs = logs(store, workers);
        appendToAll(logs, workers);
        appendToAll(logs, workers);
        var deleted = store.delete(logs.getFirst().partition());
        workers.drain(random);
        assertThat(deleted).isCompleted();
        appendToAll(logs(store, workers).subList(0, 1), workers);

        ManualWorkers fresh = new ManualWorkers();
        List<PartitionLog> after = logs(
                DiskLogStore.open(LogStoreConfig.of(DATA), disk.afterPowerFailure(), fresh, PreviousLogDirs.NONE),
                fresh);

        assertThat(after.getFirst().end().offset()).isEqualTo(1);
        assertThat(after.getLast().end().offset()).isEqualTo(2);
    }

    /** The replay restores entries only to a log with their topic id, so that must be on disk. */
    @Test
    void keepsTheTopicIdOfALogThatWasKilledBeforeItsFirstSegment() throws IOException {
        TopicIdPartition partition = SimStore.partition(0);
        Path path = DATA.resolve("topics/t-0");
        for (int seed = 1; seed <= 20; seed++) {
            var sim = new SimStore(seed, DATA.toString());
            sim.disk().createDirectories(path);
            PartitionMetadata.write(sim.disk(), path, partition.topicId());
            sim.kill();
            sim.log(partition, LogConfig.DEFAULTS);

            assertThat(PartitionMetadata.read(sim.disk().afterPowerFailure(), path))
                    .contains(partition.topicId());
        }
    }

    @Test
    void flushesTheLogsDirectlyWithoutSpaceForTheJournal() throws IOException {
        SimDisk disk = new SimDisk(() -> 1_000, random);
        ManualWorkers workers = new ManualWorkers();
        DiskLogStore store = DiskLogStore.open(withReserve(0), disk, workers, PreviousLogDirs.NONE);
        List<PartitionLog> logs = logs(store, workers);
        appendToAll(logs, workers);
        disk.capacity("data", disk.usedBytes("data") + LOGS * 100L); // enough for the appends, not for the journal
        appendToAll(logs, workers);

        assertThat(store.directories().getFirst().online()).isTrue();
        assertThat(disk.list(DATA.resolve("journal"))).isEmpty();
        assertThat(logs).allSatisfy(log -> assertThat(log.durableEnd().offset()).isEqualTo(2));
        ManualWorkers fresh = new ManualWorkers();
        assertThat(logs(
                        DiskLogStore.open(withReserve(0), disk.afterPowerFailure(), fresh, PreviousLogDirs.NONE),
                        fresh))
                .allSatisfy(log -> assertThat(log.end().offset()).isEqualTo(2));
    }

    @Test
    void leavesTheReserveFreeWhileTheJournalGrows() throws IOException {
        SimDisk disk = new SimDisk(() -> 1_000, random);
        disk.capacity("data", 4_000_000);
        ManualWorkers workers = new ManualWorkers();
        List<PartitionLog> logs =
                logs(DiskLogStore.open(withReserve(2_000_000), disk, workers, PreviousLogDirs.NONE), workers);
        String value = "v".repeat(1_000);

        for (int round = 0; round < 60; round++) {
            logs.forEach(log -> log.append(LogAppend.of(Batches.batch(1_000, value), 0, Origin.CLIENT, outcome -> {})));
            workers.drain(random);
        }

        assertThat(disk.list(DATA.resolve("journal"))).hasSize(1);
        assertThat(disk.usableBytes(DATA)).isBetween(1_800_000L, 2_000_000L);
    }

    @Test
    void takesTheDirectoryOfflineWhenAFlushOfTheJournalFails() throws IOException {
        SimDisk disk = new SimDisk(() -> 1_000, random);
        ManualWorkers workers = new ManualWorkers();
        DiskLogStore store = DiskLogStore.open(LogStoreConfig.of(DATA), disk, workers, PreviousLogDirs.NONE);
        List<PartitionLog> logs = logs(store, workers);
        appendToAll(logs, workers);
        disk.add(SimFault.failing(Set.of(SimOp.FORCE), path -> path.toString().endsWith(".journal"), 1));
        appendToAll(logs, workers);

        assertThat(store.directories().getFirst().online()).isFalse();
        assertThat(logs).allSatisfy(log -> assertThat(log.durableEnd().offset()).isEqualTo(1));
    }

    private static LogStoreConfig withReserve(long bytes) {
        LogStoreConfig defaults = LogStoreConfig.of(DATA);
        return new LogStoreConfig(
                defaults.directories(),
                defaults.clock(),
                defaults.configs(),
                defaults.retentionCheckIntervalMs(),
                defaults.checkpointIntervalMs(),
                defaults.checkpointBytes(),
                defaults.producerIdExpirationMs(),
                defaults.producers(),
                defaults.segments(),
                defaults.openFiles(),
                defaults.journal(),
                bytes,
                true,
                defaults.cleaner());
    }

    @Test
    void leavesNoJournalAfterACleanStop() throws IOException {
        SimDisk disk = new SimDisk(() -> 1_000, random);
        ManualWorkers workers = new ManualWorkers();
        DiskLogStore store = DiskLogStore.open(LogStoreConfig.of(DATA), disk, workers, PreviousLogDirs.NONE);
        List<PartitionLog> logs = logs(store, workers);
        appendToAll(logs, workers);
        appendToAll(logs, workers);
        store.close();
        assertThat(disk.list(DATA.resolve("journal"))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"4, 60000, 1", "4, 100000, 0", "2, 300000, 0", "16, 60000, 1", "20, 60000, 0"})
    void takesLargerAppendsOnlyIfTheWholeRoundIsSmall(int count, int valueBytes, int journalFiles) throws IOException {
        SimDisk disk = new SimDisk(() -> 1_000, random);
        ManualWorkers workers = new ManualWorkers();
        List<PartitionLog> logs = logs(
                        DiskLogStore.open(LogStoreConfig.of(DATA), disk, workers, PreviousLogDirs.NONE), workers)
                .subList(0, count);
        appendToAll(logs, workers);
        String value = "v".repeat(valueBytes);

        logs.forEach(log -> log.append(LogAppend.of(Batches.batch(1_000, value), 0, Origin.CLIENT, outcome -> {})));
        workers.drain(random);

        assertThat(disk.list(DATA.resolve("journal"))).hasSize(journalFiles);
        ManualWorkers fresh = new ManualWorkers();
        LogStore recovered =
                DiskLogStore.open(LogStoreConfig.of(DATA), disk.afterPowerFailure(), fresh, PreviousLogDirs.NONE);
        for (PartitionLog log : logs(recovered, fresh).subList(0, count)) {
            assertThat(TestStore.values(log, 0)).containsExactly("value", value);
        }
    }

    @Test
    void flushesASingleLogDirectly() throws IOException {
        Disk disk = new SimDisk(() -> 1_000, random);
        ManualWorkers workers = new ManualWorkers();
        List<PartitionLog> logs = logs(
                        DiskLogStore.open(LogStoreConfig.of(DATA), disk, workers, PreviousLogDirs.NONE), workers)
                .subList(0, 1);
        appendToAll(logs, workers);
        appendToAll(logs, workers);
        assertThat(logs).allSatisfy(log -> assertThat(log.durableEnd()).isEqualTo(log.end()));
        assertThat(disk.list(DATA.resolve("journal"))).isEmpty();
    }

    @Test
    void createsTheJournalForASingleLogUnderSteadyLoad() throws IOException {
        SimDisk disk = new SimDisk(() -> 1_000, random);
        ManualWorkers workers = new ManualWorkers();
        LogStoreConfig config = LogStoreConfig.of(DATA);
        List<PartitionLog> logs = logs(DiskLogStore.open(config, disk, workers, PreviousLogDirs.NONE), workers)
                .subList(0, 1);

        for (int i = 0; i < 1_100; i++) {
            appendToAll(logs, workers);
        }

        assertThat(disk.list(DATA.resolve("journal"))).hasSize(1);
        ManualWorkers fresh = new ManualWorkers();
        LogStore recovered =
                DiskLogStore.open(LogStoreConfig.of(DATA), disk.afterPowerFailure(), fresh, PreviousLogDirs.NONE);
        assertThat(logs(recovered, fresh).getFirst().end().offset()).isEqualTo(1_100);
    }

    @Test
    void writesASingleLogToAJournalThatIsWrittenAgain() throws IOException {
        SimDisk disk = new SimDisk(() -> 1_000, random);
        ManualWorkers workers = new ManualWorkers();
        List<PartitionLog> logs =
                logs(DiskLogStore.open(LogStoreConfig.of(DATA), disk, workers, PreviousLogDirs.NONE), workers);
        appendToAll(logs, workers);
        appendToAll(logs, workers);
        var _ = logs.getLast().truncate(1); // empties the journal
        workers.drain(random);
        disk.add(SimFault.failing(Set.of(SimOp.FORCE), path -> path.toString().endsWith(".log"), 1));
        appendToAll(logs.subList(0, 1), workers);

        assertThat(logs.getFirst().durableEnd().offset()).isEqualTo(3);
        ManualWorkers fresh = new ManualWorkers();
        List<PartitionLog> recovered = logs(
                DiskLogStore.open(LogStoreConfig.of(DATA), disk.afterPowerFailure(), fresh, PreviousLogDirs.NONE),
                fresh);
        assertThat(recovered.getFirst().end().offset()).isEqualTo(3);
    }

    private static List<PartitionLog> logs(LogStore store, ManualWorkers workers) {
        List<PartitionLog> logs = new ArrayList<>();
        for (int i = 0; i < LOGS; i++) {
            TopicIdPartition partition = new TopicIdPartition(new Uuid(3, 3), i, "many");
            CompletableFuture<PartitionLog> opening = store.open(partition, LogConfig.DEFAULTS);
            workers.drain(new Random(1));
            logs.add(opening.join());
        }
        return logs;
    }

    private void appendToAll(List<PartitionLog> logs, ManualWorkers workers) {
        for (PartitionLog log : logs) {
            log.append(LogAppend.of(Batches.batch(1_000, "value"), 0, Origin.CLIENT, outcome -> {}));
        }
        workers.drain(random);
    }
}
