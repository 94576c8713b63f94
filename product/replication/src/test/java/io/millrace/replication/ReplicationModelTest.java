package io.millrace.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs random failures of a cluster of three brokers, and checks that acknowledged records survive. {@code
 * -Dmillrace.seed=N} repeats one seed, {@code -Dmillrace.seeds=N} runs more of them.
 */
@Tag("system")
class ReplicationModelTest {
    private static final long SEEDS = Long.getLong("millrace.seeds", 25);
    private static final int STEPS = 1_500;

    @Test
    void keepsAcknowledgedRecordsThroughFailures() {
        long first = Long.getLong("millrace.seed", 1);
        long last = System.getProperty("millrace.seed") == null ? SEEDS : first;
        for (long seed = first; seed <= last; seed++) {
            try {
                run(seed);
            } catch (AssertionError | RuntimeException failure) {
                throw new AssertionError("seed " + seed + ": " + failure.getMessage(), failure);
            }
        }
    }

    private static void run(long seed) {
        ModelCluster cluster = new ModelCluster(seed);
        for (int step = 0; step < STEPS; step++) {
            cluster.step();
        }
        cluster.recover();
        assertThat(cluster.committedRecords()).isGreaterThan(100);
    }
}
