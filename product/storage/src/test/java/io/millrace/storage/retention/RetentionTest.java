package io.millrace.storage.retention;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.millrace.storage.AppendOutcome;
import io.millrace.storage.Batches;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogConfig.Cleanup;
import io.millrace.storage.LogListener;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.PreviousLogDirs;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.TestStore;
import io.millrace.storage.Tiering;
import io.millrace.storage.retention.RetentionRules.SegmentAge;
import io.millrace.storage.sim.ManualWorkers;
import io.millrace.storage.sim.SimDisk;
import io.millrace.storage.store.DiskLogStore;
import io.millrace.system.CheckSchedule;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

class RetentionTest {
    private static final Path DATA = Path.of("/data");

    private final Random random = new Random(1);
    private long nowMs = 10_000;
    private LogConfig configured = LogConfig.DEFAULTS;
    private SimDisk disk = new SimDisk(() -> nowMs, random);
    private ManualWorkers workers = new ManualWorkers();

    /** Runs once, when the store next reads the clock. */
    private Runnable onClockRead = () -> {};

    private int clockReads;

    private Instant now() {
        clockReads++;
        Runnable action = onClockRead;
        onClockRead = () -> {};
        action.run();
        return Instant.ofEpochMilli(nowMs);
    }

    private DiskLogStore open(LogConfig config) throws IOException {
        configured = config;
        LogStoreConfig storeConfig =
                LogStoreConfig.of(DATA).withClock(this::now).withConfigs(log -> Optional.of(configured));
        return DiskLogStore.open(storeConfig, disk, workers, PreviousLogDirs.NONE);
    }

    private DiskLogStore reopen(DiskLogStore store, LogConfig config) throws IOException {
        store.close();
        disk = disk.afterKill();
        workers = new ManualWorkers();
        return open(config);
    }

    private void append(PartitionLog log, long timestampMs) {
        append(log, timestampMs, 200);
    }

    private void append(PartitionLog log, long timestampMs, int bytes) {
        log.append(LogAppend.of(
                Batches.sized(timestampMs, bytes),
                0,
                LogAppend.Origin.CLIENT,
                outcome -> assertThat(outcome).isInstanceOf(AppendOutcome.Appended.class)));
        workers.drain(random);
    }

    private void applyRetention(DiskLogStore store) {
        store.applyRetention();
        workers.drain(random);
    }

    @ParameterizedTest
    @ValueSource(longs = {1_000_000, 20_000})
    void sparesHeldRecordsEvenOnANearlyFullVolume(long freeBytes) throws Exception {
        LogConfig config = TestConfigs.retention(250, 1_000, -1);
        DiskLogStore store = open(config);
        store.holdRetention(_ -> CompletableFuture.completedFuture(1L));
        PartitionLog log = store.open(TestStore.EVENTS, config).join();
        List.of(8_000, 8_000, 8_000).forEach(timestamp -> append(log, timestamp));
        nowMs += Duration.ofDays(400).toMillis();
        PartitionLog other = store.open(new TopicIdPartition(new Uuid(9, 9), 0, "other"), LogConfig.DEFAULTS)
                .join();
        IntStream.range(0, 10).forEach(_ -> append(other, nowMs, 200_000));
        disk.capacity("data", disk.usedBytes("data") + freeBytes);
        store.tick();

        applyRetention(store);

        assertThat(log.logStartOffset()).isEqualTo(1);
    }

    @Test
    void asksTheHoldOnlyWhenASegmentHasExpired() throws Exception {
        LogConfig config = TestConfigs.retention(250, 1_000, 300);
        DiskLogStore store = open(config);
        var answer = new CompletableFuture<Long>();
        store.holdRetention(_ -> answer);
        PartitionLog log = store.open(TestStore.EVENTS, config).join();
        IntStream.range(0, 4).forEach(_ -> append(log, nowMs));

        applyRetention(store);
        assertThat(log.logStartOffset()).as("by size").isEqualTo(2);

        nowMs += 2_000;
        applyRetention(store);
        assertThat(log.logStartOffset()).isEqualTo(2);
        answer.complete(3L);
        workers.drain(random);
        assertThat(log.logStartOffset()).isEqualTo(3);
    }

    @Test
    void holdDoesNotAffectRetentionBySize() throws Exception {
        LogConfig config = TestConfigs.retention(250, 1_000, 300);
        DiskLogStore store = open(config);
        store.holdRetention(_ -> CompletableFuture.completedFuture(0L));
        PartitionLog log = store.open(TestStore.EVENTS, config).join();
        List.of(8_000, 8_000, 8_000, 8_000).forEach(timestamp -> append(log, timestamp));

        applyRetention(store);

        assertThat(log.logStartOffset()).isEqualTo(2);
    }

    @Test
    void deletesSegmentsWhoseRecordsAreAllTooOld() throws Exception {
        LogConfig config = TestConfigs.retention(250, 1_000, -1);
        DiskLogStore store = open(config);
        PartitionLog log = store.open(TestStore.EVENTS, config).join();
        for (long timestamp : new long[] {8_000, 8_500, 9_500, 8_200, 10_000}) {
            append(log, timestamp);
        }

        applyRetention(store);

        assertThat(log.logStartOffset()).isEqualTo(2);
        assertThat(log.end().offset()).isEqualTo(5);
    }

    @Test
    void staysNearRetentionBytesWithTheDefaultSegmentSize() throws Exception {
        LogConfig config = TestConfigs.retention(LogConfig.DEFAULTS.segmentBytes(), -1, 2 << 20);
        DiskLogStore store = open(config);
        PartitionLog log = store.open(TestStore.EVENTS, config).join();
        for (int i = 0; i < 80; i++) {
            append(log, nowMs, 100_000);
        }

        applyRetention(store);

        assertThat(log.sizeInBytes()).isBetween(2L << 20, 3L << 20);
    }

    @Test
    void endsTheActiveSegmentAtAPurge() throws Exception {
        PartitionLog log = open(configured).open(TestStore.EVENTS, configured).join();
        append(log, nowMs);
        append(log, nowMs);

        var _ = log.advanceStart(2);
        workers.drain(random);

        assertThat(log.sizeInBytes()).isZero();
        assertThat(log.end().offset()).isEqualTo(2);
    }

    @Test
    void freesAPurgedSegmentThatCouldNotEndOnAFullDisk() throws Exception {
        DiskLogStore store = open(configured);
        PartitionLog log = store.open(TestStore.EVENTS, configured).join();
        append(log, nowMs, 500_000);
        disk.capacity("data", disk.usedBytes("data") + 2_000);
        store.tick();
        var _ = log.advanceStart(1);
        workers.drain(random);
        assertThat(log.logStartOffset()).isEqualTo(1);
        assertThat(log.sizeInBytes()).isPositive();

        disk.capacity("data", 1L << 40);
        store.tick();
        applyRetention(store);

        assertThat(log.sizeInBytes()).isZero();
        assertThat(log.end().offset()).isEqualTo(1);
    }

    /** Kafka Streams purges its repartition topics all the time, a little behind their ends. */
    @Test
    void freesTheDiskInFewSegmentsIfALogIsPurgedAfterEachAppend() throws Exception {
        PartitionLog log = open(configured).open(TestStore.EVENTS, configured).join();
        for (int i = 0; i < 80; i++) {
            append(log, nowMs, 500_000);
            var _ = log.advanceStart(Math.max(0, i - 3));
            workers.drain(random);
        }

        assertThat(log.logStartOffset()).isEqualTo(76);
        assertThat(log.segmentsFrom(0)).hasSize(1);
        assertThat(log.sizeInBytes()).isLessThan(10 << 20);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void endsTheActiveSegmentOfAnIdleLogForItsCompactionLag(boolean restarts) throws Exception {
        var lag = new LogConfig.Compaction(0, 5_000, 0.5, 0);
        LogConfig config = TestConfigs.cleanup(Cleanup.COMPACT.with(lag));
        DiskLogStore store = open(config);
        append(store.open(TestStore.EVENTS, config).join(), nowMs);
        store = restarts ? reopen(store, config) : store;
        applyRetention(store);
        Path next = DATA.resolve("topics/events-0/00000000000000000001.log");
        assertThat(disk.exists(next)).isFalse();

        nowMs += 5_001;
        applyRetention(store);

        assertThat(disk.exists(next)).isTrue();
    }

    /** With so many logs, only the first and the seventh sweep look at all. */
    @Test
    void looksOnlyAtLogsThatHaveChangedOrExpire() throws Exception {
        LogConfig config = TestConfigs.retention(250, 1_000, 300);
        DiskLogStore store = open(config);
        for (int i = 1; i <= 5 * CheckSchedule.IDLE_PER_ROUND; i++) {
            var _ = store.open(new TopicIdPartition(new Uuid(8, 8), i, "idle"), config);
        }
        PartitionLog log = store.open(TestStore.EVENTS, config).join();
        append(log, 10_000);
        append(log, 10_500);
        store.checkpoint();
        workers.drain(random);
        assertThat(clockReadsOfSweep(store)).isGreaterThan(5_000);

        assertThat(clockReadsOfSweep(store)).isLessThan(50);
        assertThat(log.logStartOffset()).isZero();

        nowMs = 11_001;
        assertThat(clockReadsOfSweep(store)).isLessThan(50);
        assertThat(log.logStartOffset()).as("by time").isEqualTo(1);
        applyRetention(store);

        append(log, 11_000);
        append(log, 11_000);
        store.checkpoint();
        assertThat(clockReadsOfSweep(store)).isLessThan(50);
        assertThat(log.logStartOffset()).as("by size").isEqualTo(2);
    }

    private int clockReadsOfSweep(DiskLogStore store) {
        clockReads = 0;
        applyRetention(store);
        return clockReads;
    }

    @Test
    void appliesANewRetentionToAClosedLogAmongThousands() throws Exception {
        LogConfig config = TestConfigs.retention(250, -1, -1);
        DiskLogStore first = open(config);
        append(first.open(TestStore.EVENTS, config).join(), 8_000);
        DiskLogStore store = reopen(first, config);
        for (int i = 1; i <= 3 * CheckSchedule.IDLE_PER_ROUND; i++) {
            var _ = store.open(new TopicIdPartition(new Uuid(8, 8), i, "idle"), config);
        }
        applyRetention(store);
        configured = TestConfigs.retention(250, 1_000, -1);
        nowMs += 2_000;

        store.reconfigured(TestStore.EVENTS);
        applyRetention(store);

        assertThat(store.opened(TestStore.EVENTS).map(PartitionLog::logStartOffset))
                .hasValue(1L);
    }

    @Test
    void keepsRecordsAboveTheHighWatermarkOfAPartition() throws Exception {
        LogConfig config = TestConfigs.retention(250, 1_000, -1);
        DiskLogStore store = open(config);
        PartitionLog log = store.open(TestStore.EVENTS, config).join();
        log.listen(new LogListener() {
            @Override
            public void appended(LogPosition end) {}

            @Override
            public void durable(LogPosition end) {}

            @Override
            public void truncated(LogPosition end) {}

            @Override
            public void failed(Throwable cause) {
                throw new AssertionError(cause);
            }
        });
        append(log, 8_000);
        append(log, 8_000);

        log.committed(1);
        applyRetention(store);
        assertThat(log.logStartOffset()).isEqualTo(1);

        log.committed(2);
        applyRetention(store);
        assertThat(log.logStartOffset()).isEqualTo(2);
    }

    @Test
    void logsNoWarningIfTheLogIsDeletedDuringASweep() throws Exception {
        LogConfig config = TestConfigs.retention(1 << 20, 1_000, -1);
        DiskLogStore store = open(config);
        append(store.open(TestStore.EVENTS, config).join(), 8_000);
        onClockRead = () -> {
            var _ = store.delete(TestStore.EVENTS);
        };

        assertThat(warningsOfSweep(store)).isEmpty();
        assertThat(store.stored()).isEmpty();
    }

    @Test
    void logsNoWarningForALogWithoutFiles() throws Exception {
        DiskLogStore store = open(configured);
        store.open(TestStore.EVENTS, configured).join();

        assertThat(warningsOfSweep(store)).isEmpty();
    }

    private List<ILoggingEvent> warningsOfSweep(DiskLogStore store) {
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.start();
        Logger logger = (Logger) LoggerFactory.getLogger(RetentionSweep.class);
        logger.addAppender(logged);
        logger.setLevel(Level.WARN);
        try {
            applyRetention(store);
            return logged.list;
        } finally {
            logger.setLevel(null);
            logger.detachAppender(logged);
        }
    }

    @Test
    void rollsAnActiveSegmentThatIsTooOldBeforeItIsDeleted() throws Exception {
        LogConfig config = TestConfigs.retention(1 << 20, 1_000, -1);
        DiskLogStore store = open(config);
        PartitionLog log = store.open(TestStore.EVENTS, config).join();
        append(log, 8_000);

        applyRetention(store);

        assertThat(log.logStartOffset()).isEqualTo(1);
        assertThat(log.sizeInBytes()).isZero();
        append(log, 10_000);
        assertThat(log.end().offset()).isEqualTo(2);
    }

    @Test
    void deletesTheOldestSegmentsAboveTheSizeLimit() throws Exception {
        LogConfig config = TestConfigs.retention(250, -1, 500);
        DiskLogStore store = open(config);
        PartitionLog log = store.open(TestStore.EVENTS, config).join();
        for (int i = 0; i < 6; i++) {
            append(log, 1);
        }

        applyRetention(store);

        assertThat(log.sizeInBytes()).isBetween(500L, 700L);
        assertThat(log.logStartOffset()).isPositive();
    }

    @Test
    void opensAClosedLogOnlyWhenARecordHasExpired() throws Exception {
        LogConfig config = TestConfigs.retention(250, 1_000, -1);
        DiskLogStore store = open(config);
        PartitionLog log = store.open(TestStore.EVENTS, config).join();
        append(log, 9_900);
        append(log, 9_950);
        store = reopen(store, config);

        applyRetention(store);
        assertThat(store.opened(TestStore.EVENTS)).isEmpty();

        nowMs += 2_000;
        applyRetention(store);
        assertThat(store.opened(TestStore.EVENTS))
                .hasValueSatisfying(
                        opened -> assertThat(opened.logStartOffset()).isEqualTo(2));
    }

    @Test
    void readsTheFilesOfAClosedLogOnce() throws Exception {
        LogConfig config = TestConfigs.retention(1 << 20, 1_000, -1);
        DiskLogStore store = open(config);
        append(store.open(TestStore.EVENTS, config).join(), 9_900);
        store = reopen(store, config);
        applyRetention(store);
        assertThat(store.opened(TestStore.EVENTS)).isEmpty();

        // A second read would find that nothing can ever expire.
        disk.delete(DATA.resolve("topics/events-0/00000000000000000000.log"));
        nowMs += 2_000;
        applyRetention(store);
        assertThat(store.opened(TestStore.EVENTS)).isPresent();
    }

    @Test
    void appliesANewRetentionTimeToClosedLogs() throws Exception {
        LogConfig config = TestConfigs.retention(1 << 20, 1_000_000, -1);
        DiskLogStore store = open(config);
        append(store.open(TestStore.EVENTS, config).join(), 9_900);
        store = reopen(store, config);
        applyRetention(store);

        configured = TestConfigs.retention(1 << 20, 10, -1);
        nowMs += 100;
        applyRetention(store);
        assertThat(store.opened(TestStore.EVENTS)).isPresent();
    }

    @Test
    void deletesFilesAfterTheirDelay() throws Exception {
        LogConfig config = new LogConfig(
                LogConfig.Durability.DISK,
                Cleanup.DELETE,
                250,
                Long.MAX_VALUE,
                0,
                1 << 20,
                4096,
                1_000,
                -1,
                5_000,
                1 << 20,
                TimestampType.CREATE_TIME,
                Tiering.OFF);
        DiskLogStore store = open(config);
        PartitionLog log = store.open(TestStore.EVENTS, config).join();
        append(log, 1);
        append(log, 10_000);
        applyRetention(store);
        assertThat(deletedFiles()).isNotEmpty();

        nowMs += 5_001;
        store.tick();
        workers.drain(random);

        assertThat(deletedFiles()).isEmpty();
    }

    private List<String> deletedFiles() throws IOException {
        return disk.list(DATA.resolve("topics/events-0")).stream()
                .filter(name -> name.endsWith(".deleted"))
                .toList();
    }

    @Test
    void keepsAllSegmentsOfACompactedLog() {
        List<SegmentAge> segments = List.of(new SegmentAge(5, 100, 0), new SegmentAge(9, 100, 0));
        LogConfig delete = TestConfigs.retention(100, 10, 0);
        LogConfig compact = new LogConfig(
                delete.durability(),
                Cleanup.COMPACT,
                delete.segmentBytes(),
                delete.segmentMs(),
                delete.segmentJitterMs(),
                delete.segmentIndexBytes(),
                delete.indexIntervalBytes(),
                delete.retentionMs(),
                delete.retentionBytes(),
                delete.fileDeleteDelayMs(),
                delete.maxMessageBytes(),
                delete.timestampType(),
                Tiering.OFF);

        assertThat(RetentionRules.newStart(segments, compact, 0, 9, 1_000)).isZero();
        assertThat(RetentionRules.newStart(segments, delete, 0, 9, 1_000)).isEqualTo(9);
    }

    @Test
    void keepsRecordsThatAreNotDurable() {
        List<SegmentAge> segments = List.of(new SegmentAge(5, 100, 0), new SegmentAge(9, 100, 0));

        assertThat(RetentionRules.newStart(segments, TestConfigs.retention(100, 10, -1), 0, 8, 1_000))
                .isEqualTo(5);
    }

    @Test
    void keepsOldSegmentsBehindAYoungOne() {
        List<SegmentAge> segments =
                List.of(new SegmentAge(5, 100, 0), new SegmentAge(9, 100, 995), new SegmentAge(12, 100, 0));

        assertThat(RetentionRules.newStart(segments, TestConfigs.retention(100, 10, -1), 0, 12, 1_000))
                .isEqualTo(5);
    }
}
