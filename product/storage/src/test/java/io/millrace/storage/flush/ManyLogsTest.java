package io.millrace.storage.flush;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.Batches;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogConfig;
import io.millrace.storage.OpenFileLimits;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SimStore;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.TestStore;
import io.millrace.storage.journal.JournalConfig;
import io.millrace.storage.segment.SegmentName;
import io.millrace.storage.sim.SimFault;
import io.millrace.storage.sim.SimOp;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Counts the flushes and the size of the journal while small requests go to many logs. */
class ManyLogsTest {
    private static final Path JOURNAL = Path.of("/a/journal");
    private static final int FILE_BYTES = 128 << 10;
    private static final int LOGS_PER_REQUEST = 4;

    private final SimStore sim = new SimStore("/a");
    private final List<Path> flushed = new ArrayList<>();
    private List<PartitionLog> logs = List.of();

    ManyLogsTest() throws IOException {}

    @ParameterizedTest
    @CsvSource({"8, 512", "200, 512", "200, 8"})
    void flushesPerRequestDependNeitherOnTheLogsNorOnTheOpenFiles(int count, int openFiles) throws IOException {
        start(count, 1L << 30, openFiles);
        int requests = 3_000;

        send(requests);

        assertThat(flushed).hasSizeLessThan(requests * 13 / 10);
        assertThat(flushed.stream().filter(ManyLogsTest::isSegment).distinct())
                .as("the run includes the flushes of all segments")
                .hasSize(count);
        assertNothingIsLostWithThePower();
    }

    @Test
    void readsEachSegmentOnceForManyEntriesAfterACrash() throws IOException {
        start(8, 1L << 30, 2);
        send(200);
        var reads = new AtomicInteger();
        var killed = sim.disk().afterKill();
        killed.add(SimFault.failing(
                Set.of(SimOp.READ), file -> isSegment(file) && reads.incrementAndGet() < 0, 1)); // only counts

        sim.startOn(killed);

        assertThat(reads.get()).isBetween(1, 40);
    }

    @Test
    void staysBelowItsLimitWithMoreFlushes() throws IOException {
        start(200, 8 * FILE_BYTES, 512);

        for (int i = 0; i < 40; i++) {
            send(25);
            assertThat(journalBytes()).isLessThanOrEqualTo(13 * FILE_BYTES); // with the spare files
        }

        assertNothingIsLostWithThePower();
    }

    @Test
    void flushesLogsDirectlyWhileTheBackgroundThreadCannotKeepUp() throws IOException {
        start(20, 4 * FILE_BYTES, 512);
        sim.workers().holdBlockingTasks();

        send(400);

        assertThat(journalBytes()).isLessThanOrEqualTo(5 * FILE_BYTES);
        assertThat(logs).allSatisfy(log -> assertThat(log.durableEnd()).isEqualTo(log.end()));

        sim.workers().releaseBlockingTasks();
        send(20);
        flushed.clear();
        send(10);

        assertThat(flushed).as("the journal is in use again").hasSizeLessThan(20);
        assertNothingIsLostWithThePower();
    }

    @Test
    void shrinksAfterTheLoadHasEnded() throws IOException {
        start(200, 1L << 30, 512);
        send(800);
        assertThat(journalBytes()).isGreaterThan(20 * FILE_BYTES);

        for (int second = 0; second < 6; second++) {
            sim.store().tick();
            sim.runWorkers();
        }

        assertThat(journalBytes()).isLessThanOrEqualTo(8 * FILE_BYTES);
        assertNothingIsLostWithThePower();
    }

    @Test
    void overwritesItsFilesInsteadOfExtendingThem() throws IOException {
        start(8, 1L << 30, 512);
        send(200);
        List<String> names = sim.disk().list(JOURNAL);
        long bytes = journalBytes();

        send(500);

        assertThat(sim.disk().list(JOURNAL)).isEqualTo(names);
        assertThat(journalBytes()).isEqualTo(bytes).isEqualTo((long) names.size() * FILE_BYTES);
    }

    @Test
    void truncatesAndDeletesLogsWithoutFlushingTheOthers() throws IOException {
        start(100, 1L << 30, 512);
        sim.appendTo(logs, "second");

        var truncated = logs.get(0).truncate(1);
        var deleted = sim.store().delete(logs.get(1).partition());
        sim.runWorkers();

        assertThat(truncated).isCompleted();
        assertThat(deleted).isCompleted();
        assertThat(flushed)
                .filteredOn(ManyLogsTest::isSegment)
                .allMatch(file -> file.toString().matches(".*/t-[01]/.*"));
        sim.appendTo(List.of(sim.log(1, LogConfig.DEFAULTS)), "again");
        sim.losePower();
        assertThat(values(0)).containsExactly("first");
        assertThat(values(1)).containsExactly("again");
        assertThat(values(2)).containsExactly("first", "second");
    }

    @Test
    void deletesTheJournalIfADiscardFindsNoSpace() throws IOException {
        start(4, 1L << 30, 512);
        sim.appendTo(logs, "second");
        sim.disk()
                .add(new SimFault(
                        Set.of(SimOp.WRITE), file -> file.startsWith(JOURNAL), 1, "No space left on device", false));

        var deleted = sim.store().delete(logs.getFirst().partition());
        sim.runWorkers();

        assertThat(deleted).isCompleted();
        assertThat(sim.disk().list(JOURNAL)).isEmpty();
        sim.losePower();
        assertThat(values(1)).containsExactly("first", "second");
    }

    @Test
    void takesTheDirectoryOfflineIfAClosedFileHasLostAWrite() throws IOException {
        start(40, 1L << 30, 2);
        sim.appendTo(logs, "second");
        closeFiles();
        Path segment = SimStore.file(logs.getFirst(), 0, SegmentName.LOG);
        sim.disk().flipBit(segment, (int) sim.disk().size(segment) - 2, 0);

        sim.store().close();

        assertThat(sim.store().directories().getFirst().online()).isFalse();
        sim.kill();
        assertThat(values(0)).as("restored from the journal").containsExactly("first", "second");
    }

    @Test
    void journalsTheRecordsOfClosedFilesWhenTheirTopicChangesToDiskDurability() throws IOException {
        start(40, 1L << 30, 2);
        logs.forEach(log -> log.reconfigure(TestConfigs.memory()));
        sim.appendTo(logs, "second");
        sim.appendTo(logs, "third");
        closeFiles();

        logs.forEach(log -> log.reconfigure(LogConfig.DEFAULTS));
        sim.runWorkers();

        assertThat(sim.store().directories().getFirst().online()).isTrue();
        assertNothingIsLostWithThePower();
    }

    @Test
    void keepsNoFileOpenForAbortedTransactions() throws IOException {
        start(40, 1L << 30, 512);
        logs.forEach(log -> sim.append(log, Batches.transactional(7, 0, "aborted")));
        int before = sim.disk().takeOpenFilesMax();

        logs.forEach(log -> sim.append(log, Batches.marker(7, 0, false), LogAppend.Origin.COORDINATOR));

        assertThat(sim.disk().takeOpenFilesMax()).isLessThanOrEqualTo(before + 2);
        sim.losePower();
        assertThat(sim.logs(40, LogConfig.DEFAULTS))
                .allSatisfy(log -> assertThat(log.abortedTransactions(0, 3)).hasSize(1));
    }

    private void closeFiles() {
        for (int i = 0; i < 3; i++) {
            sim.store().checkpoint();
            sim.runWorkers();
        }
    }

    private void start(int count, long journalBytesMax, int openFiles) throws IOException {
        sim.restart(new JournalConfig(2, FILE_BYTES, journalBytesMax), OpenFileLimits.keeping(openFiles));
        logs = sim.logs(count, LogConfig.DEFAULTS);
        sim.appendTo(logs, "first"); // creates their files
        sim.disk().onFlush(flushed::add);
    }

    private void send(int requests) {
        for (int i = 0; i < requests; i++) {
            sim.appendTo(
                    sim.random()
                            .ints(LOGS_PER_REQUEST, 0, logs.size())
                            .mapToObj(logs::get)
                            .toList(),
                    "value " + i);
        }
    }

    private void assertNothingIsLostWithThePower() throws IOException {
        Map<Integer, List<String>> before = logs.stream()
                .collect(Collectors.toMap(log -> log.partition().partition(), log -> TestStore.values(log, 0)));
        sim.losePower();
        before.forEach((number, values) -> assertThat(values(number)).isEqualTo(values));
    }

    private List<String> values(int number) {
        return TestStore.values(sim.log(number, LogConfig.DEFAULTS), 0);
    }

    private long journalBytes() throws IOException {
        long bytes = 0;
        for (String name : sim.disk().list(JOURNAL)) {
            bytes += sim.disk().size(JOURNAL.resolve(name));
        }
        return bytes;
    }

    private static boolean isSegment(Path file) {
        return file.toString().endsWith(SegmentName.LOG);
    }
}
