package io.millrace.storage.damage;

import static io.millrace.storage.damage.DamagedStore.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.storage.AppendOutcome;
import io.millrace.storage.Batches;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogDamage;
import io.millrace.storage.LogSlice;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SimStore;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class UnreadableSectorTest {
    /** Ten batches of 3,000 bytes in a segment. The sector at byte 13,000 is in the block of the batches 4 and 5. */
    private static final LogConfig CONFIG = TestConfigs.retention(30_000, 1_000, -1);

    private final DamagedStore store = new DamagedStore();
    private final SimStore sim = store.sim();

    UnreadableSectorTest() throws IOException {}

    private PartitionLog fill(int partition) {
        PartitionLog log = sim.log(partition, CONFIG);
        for (int i = 0; i < 11; i++) {
            sim.append(log, Batches.sized(i, 3_001));
        }
        return log;
    }

    private boolean isOnline() {
        return sim.store().directories().getFirst().online();
    }

    @Test
    void becomesADamagedRangeWhenAReaderMeetsIt() throws Exception {
        PartitionLog log = fill(0);
        sim.disk().makeUnreadable(SimStore.file(log, 0, SegmentName.LOG), 13_000);

        LogSlice slice = log.read(0, 1 << 20, log.end(), true);
        assertThatThrownBy(() -> slice.copyTo(ByteBuffer.allocate(30_000), 0)).isInstanceOf(IOException.class);
        slice.release();

        assertThat(log.damage()).containsExactly(new LogDamage(0, 12_000, 18_000, 4, 5, LogDamage.Cause.UNREADABLE));
        assertThat(read(log, 0)).containsExactly(0L, 1L, 2L, 3L);
        assertThat(read(log, 3)).containsExactly(3L);
        assertThat(read(log, 6)).containsExactly(6L, 7L, 8L, 9L);
        assertThat(log.firstAtOrAfter(7, 11).orElseThrow().offset()).isEqualTo(7);
        assertThat(sim.append(log, Batches.batch(1, "more"))).isInstanceOf(AppendOutcome.Appended.class);
    }

    @Test
    void doesNotStopRetention() throws Exception {
        PartitionLog log = fill(0);
        sim.disk().makeUnreadable(SimStore.file(log, 0, SegmentName.LOG), 27_000);

        for (int sweep = 0; sweep < 2; sweep++) {
            sim.store().applyRetention();
            sim.runWorkers();
        }

        assertThat(log.logStartOffset()).isEqualTo(11);
        assertThat(isOnline()).isTrue();
    }

    @Test
    void inAnIndexHasItRebuilt() throws Exception {
        PartitionLog log = fill(0);
        sim.disk().makeUnreadable(SimStore.file(log, 0, SegmentName.OFFSET_INDEX), 0);
        assertThat(read(log, 9)).containsExactly(9L);

        sim.disk().makeUnreadable(SimStore.file(log, 0, SegmentName.TIME_INDEX), 0);
        assertThat(store.verify().rebuiltIndexes()).isEqualTo(1);

        assertThat(store.verify().rebuiltIndexes()).isZero();
        assertThat(log.damage()).isEmpty();
    }

    @Test
    void inManyLogsTakesTheDirectoryOffline() throws Exception {
        for (int partition = 0; partition < 17; partition++) {
            assertThat(isOnline()).isTrue();
            PartitionLog log = fill(partition);
            sim.disk().makeUnreadable(SimStore.file(log, 0, SegmentName.LOG), 13_000);
            var _ = store.checks().check(log.partition(), 4, 4);
        }

        assertThat(isOnline()).isFalse();
    }
}
