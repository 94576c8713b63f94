package io.millrace.storage.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.Batches;
import io.millrace.storage.CheckProgress;
import io.millrace.storage.LogChecks;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogDamage;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SimStore;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.TestStore;
import io.millrace.storage.segment.SegmentName;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** A simulated store with a clock that the test sets, and logs with batches of equal size. */
final class DamagedStore {
    static final int BATCH_BYTES = 256;
    static final int SEGMENT_BATCHES = 8;
    static final LogConfig CONFIG = TestConfigs.segmentBytes(SEGMENT_BATCHES * BATCH_BYTES);

    private final AtomicLong nowMs = new AtomicLong(1_000_000);
    private final SimStore sim = new SimStore(1, () -> Instant.ofEpochMilli(nowMs.get()), "/a/data");
    private long passes;

    DamagedStore() throws IOException {
        sim.restart(config -> config.withConfigs(log -> Optional.of(CONFIG)));
    }

    SimStore sim() {
        return sim;
    }

    LogChecks checks() {
        return sim.store().checks();
    }

    /** Appends batches with one record each. Its timestamp is its offset. */
    PartitionLog fill(int partition, int batches) {
        PartitionLog log = sim.log(partition, CONFIG);
        for (int i = 0; i < batches; i++) {
            sim.append(log, Batches.sized(i, BATCH_BYTES + 1));
        }
        assertThat(log.sizeInBytes()).isEqualTo((long) batches * BATCH_BYTES);
        return log;
    }

    /** Flips a bit of the batch at an offset. */
    void flip(PartitionLog log, int offset, int at, int bit) throws IOException {
        int inSegment = offset % SEGMENT_BATCHES;
        sim.disk().flipBit(SimStore.file(log, offset - inSegment, SegmentName.LOG), inSegment * BATCH_BYTES + at, bit);
    }

    void passSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nowMs.addAndGet(1_000);
            sim.store().tick();
            sim.runWorkers();
        }
    }

    CheckProgress verify() {
        passes++;
        checks().verify(passes, Optional.empty(), Long.MAX_VALUE);
        sim.runWorkers();
        CheckProgress progress = checks().verify(passes, Optional.empty(), Long.MAX_VALUE);
        assertThat(progress.isFinished()).isTrue();
        return progress;
    }

    /** Returns the damage as "first-last". */
    static List<String> offsets(List<LogDamage> damage) {
        return damage.stream()
                .map(range -> range.firstOffset() + "-" + range.lastOffset())
                .toList();
    }

    /** Returns the base offsets of the batches that one read gets. */
    static List<Long> read(PartitionLog log, long offset) {
        return Batches.baseOffsets(TestStore.bytes(log.read(offset, 1 << 20, log.end(), true)));
    }
}
