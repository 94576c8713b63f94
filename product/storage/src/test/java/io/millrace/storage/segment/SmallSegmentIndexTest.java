package io.millrace.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.Batches;
import io.millrace.storage.LogConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SimStore;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** A segment below {@code index.interval.bytes} has no entry in its offset index. Without the file, a reader would report it as lost. */
class SmallSegmentIndexTest {
    @Test
    void truncationLeavesAnOffsetIndexFile() throws IOException {
        SimStore sim = new SimStore("/a/data");
        PartitionLog log = sim.log(0, LogConfig.DEFAULTS);
        for (int i = 0; i < 3; i++) {
            sim.append(log, Batches.sized(i, 200));
        }

        var truncated = log.truncate(2);
        sim.runWorkers();

        assertThat(truncated.join().offset()).isEqualTo(2);
        assertThat(sim.disk().exists(SimStore.file(log, 0, SegmentName.OFFSET_INDEX)))
                .isTrue();
    }
}
