package io.millrace.storage.append;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.AppendOutcome;
import io.millrace.storage.Batches;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.PartitionLog.TimestampedOffset;
import io.millrace.storage.PreviousLogDirs;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.TestStore;
import io.millrace.storage.partition.RelocatableLog;
import io.millrace.storage.sim.ManualWorkers;
import io.millrace.storage.sim.SimDisk;
import io.millrace.storage.store.DiskLogStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** With message.timestamp.type=LogAppendTime, rolls, retention and searches ignore the producer's timestamps. */
class AppendTimeTest {
    private static final long DAY_MS = 86_400_000;
    private static final LogConfig CONFIG = TestConfigs.appendTime(DAY_MS);

    private final Random random = new Random(1);
    private final ManualWorkers workers = new ManualWorkers();
    private long nowMs = 1_000 * DAY_MS;
    private DiskLogStore store;
    private PartitionLog log;

    @BeforeEach
    void open() throws IOException {
        LogStoreConfig config = LogStoreConfig.of(Path.of("/data"))
                .withClock(() -> Instant.ofEpochMilli(nowMs))
                .withConfigs(partition -> Optional.of(CONFIG));
        store = DiskLogStore.open(config, new SimDisk(() -> nowMs, random), workers, PreviousLogDirs.NONE);
        log = store.open(TestStore.EVENTS, CONFIG).join();
    }

    private void append(long timestampMs) {
        log.append(LogAppend.of(
                Batches.batch(timestampMs, "x"),
                0,
                LogAppend.Origin.CLIENT,
                outcome -> assertThat(outcome).isInstanceOf(AppendOutcome.Appended.class)));
        workers.drain(random);
    }

    private int segments() {
        return ((RelocatableLog) log).current().state().segments().all().size();
    }

    @Test
    void ignoresFutureTimestampsWhenItRollsSegments() {
        for (int i = 0; i < 50; i++) {
            append(nowMs + (10 + i) * DAY_MS);
        }
        assertThat(segments()).isOne();
    }

    @Test
    void rollsSegmentsBySegmentMsDespiteOldTimestamps() {
        append(1_000);
        nowMs += DAY_MS;
        append(1_000);
        assertThat(segments()).isOne();
        nowMs += 1;
        append(1_000);
        assertThat(segments()).isEqualTo(2);
    }

    @Test
    void appliesRetentionByAppendTime() {
        append(1_000);
        store.applyRetention();
        workers.drain(random);
        assertThat(log.logStartOffset()).isZero();

        append(nowMs + 100 * DAY_MS);
        nowMs += DAY_MS + 1;
        store.applyRetention();
        workers.drain(random);
        assertThat(log.logStartOffset()).isEqualTo(2);
    }

    @Test
    void findsRecordsByAppendTime() {
        long firstMs = nowMs;
        append(nowMs + 100 * DAY_MS);
        nowMs += 5;
        append(1_000);

        assertThat(log.firstAtOrAfter(firstMs + 1, 2)).contains(new TimestampedOffset(nowMs, 1, 0));
        assertThat(log.firstAtOrAfter(nowMs + 1, 2)).isEmpty();
        assertThat(log.maxTimestamp(2)).contains(new TimestampedOffset(nowMs, 1, 0));
    }
}
