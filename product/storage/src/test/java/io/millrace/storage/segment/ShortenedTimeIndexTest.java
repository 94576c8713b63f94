package io.millrace.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.Batches;
import io.millrace.storage.LogConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SimStore;
import io.millrace.storage.TestConfigs;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** A sealed time index has lost its last entry. The last batches are older than the remaining entry, so they do not show that. */
class ShortenedTimeIndexTest {
    private static final int NOW_MS = 1_000;
    private static final LogConfig CONFIG = TestConfigs.retention(6 * 5_000, 500, -1);

    private final SimStore sim = new SimStore(1, () -> Instant.ofEpochMilli(NOW_MS), "/a/data");
    private final PartitionLog log;

    ShortenedTimeIndexTest() throws IOException {
        PartitionLog written = sim.log(0, CONFIG);
        for (int timestamp : new int[] {1, 2, NOW_MS, 1, 1, 1, 1}) {
            sim.append(written, Batches.sized(timestamp, 5_000));
        }
        sim.restart();
        try (FileChannel index = sim.disk().openToWrite(SimStore.file(written, 0, SegmentName.TIME_INDEX))) {
            assertThat(index.size()).isEqualTo(2 * SegmentIndexes.TIME_ENTRY);
            index.truncate(SegmentIndexes.TIME_ENTRY);
        }
        log = sim.log(0, CONFIG);
    }

    @Test
    void findsTheRecordOfTheLostEntryByTime() {
        assertThat(log.firstAtOrAfter(NOW_MS, 7).orElseThrow().offset()).isEqualTo(2);
    }

    @Test
    void retentionKeepsTheSegment() {
        sim.store().applyRetention();
        sim.runWorkers();

        assertThat(log.logStartOffset()).isZero();
    }
}
