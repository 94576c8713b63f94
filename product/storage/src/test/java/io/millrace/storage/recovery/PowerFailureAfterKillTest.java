package io.millrace.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.Batches;
import io.millrace.storage.LogConfig;
import io.millrace.storage.SimStore;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.TestStore;
import io.millrace.storage.sim.SimDisk;
import io.millrace.storage.sim.SimulatedCrash;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/**
 * A killed broker leaves data in the page cache that was not flushed. The next process reads it, and must flush it before it
 * acknowledges records that depend on it. Each seed loses another part of the unflushed data.
 */
class PowerFailureAfterKillTest {
    private static final int SEEDS = 100;

    private interface Scenario {
        void run(SimStore sim) throws IOException;
    }

    private static void forEachSeed(Scenario scenario) throws IOException {
        for (int seed = 1; seed <= SEEDS; seed++) {
            scenario.run(new SimStore(seed, "/a/data"));
        }
    }

    @Test
    void keepsAcknowledgedRecordsOfALogThatWasNotFlushedBeforeTheKill() throws IOException {
        forEachSeed(sim -> {
            sim.append(sim.log(0, TestConfigs.memory()), Batches.batch(1, "a"));
            sim.kill();
            sim.append(sim.log(0, LogConfig.DEFAULTS), Batches.batch(1, "b"));
            sim.losePower();
            assertThat(TestStore.values(sim.log(0, LogConfig.DEFAULTS), 0)).containsExactly("a", "b");
        });
    }

    @Test
    void keepsAcknowledgedRecordsAfterAKillDuringTheFirstStart() throws IOException {
        for (int seed = 1; seed <= 10; seed++) {
            int change = 1;
            while (isKilledAt(change, seed)) {
                change++;
            }
            assertThat(change).isGreaterThan(5);
        }
    }

    /** Kills the first start at a change of the disk. Returns false if it made fewer changes. */
    private static boolean isKilledAt(int change, int seed) throws IOException {
        SimStore sim = new SimStore(seed, "/a/data");
        SimDisk empty = new SimDisk(() -> 0, sim.random());
        empty.crashAtChange(change);
        try {
            sim.startOn(empty);
            return false;
        } catch (SimulatedCrash e) {
            sim.kill();
        }
        sim.append(sim.log(0, LogConfig.DEFAULTS), Batches.batch(1, "a"));
        sim.losePower();
        assertThat(TestStore.values(sim.log(0, LogConfig.DEFAULTS), 0))
                .as("killed at change %d", change)
                .containsExactly("a");
        return true;
    }
}
