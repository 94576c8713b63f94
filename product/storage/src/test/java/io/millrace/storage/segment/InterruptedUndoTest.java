package io.millrace.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.Batches;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SimStore;
import io.millrace.storage.sim.SimulatedCrash;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** The broker is killed while it reverts a write to a full disk, and the power fails during the next run. */
class InterruptedUndoTest {
    private static final int SEEDS = 60;

    @Test
    void removedBatchesDoNotComeBack() throws IOException {
        for (int seed = 1; seed <= SEEDS; seed++) {
            boolean killed = true;
            for (int change = 1; killed; change++) {
                var sim = new SimStore(seed, "/a/data");
                killed = isKilledWhileTheDiskFillsUp(sim, change);
                sim.kill();
                long end = sim.log(0, LogConfig.DEFAULTS).end().offset();

                sim.losePower();

                assertThat(sim.log(0, LogConfig.DEFAULTS).end().offset())
                        .as("seed %d, change %d", seed, change)
                        .isEqualTo(end);
            }
        }
    }

    private static boolean isKilledWhileTheDiskFillsUp(SimStore sim, int change) {
        sim.disk().congested(true); // no preallocation
        PartitionLog log = sim.log(0, LogConfig.DEFAULTS);
        sim.append(log, batch());
        sim.store().checkpoint();
        sim.runWorkers();
        sim.disk().capacity("a", sim.disk().usedBytes("a") + 3L * batch().remaining() - 1);
        for (int i = 0; i < 3; i++) {
            log.append(LogAppend.of(batch(), 0, LogAppend.Origin.CLIENT, _ -> {}));
        }
        sim.disk().crashAtChange(change);
        try {
            sim.runWorkers();
        } catch (SimulatedCrash e) {
            return true;
        }
        return sim.disk().hasCrashed();
    }

    private static ByteBuffer batch() {
        return Batches.batch(1_000, "value");
    }
}
