package io.millrace.storage.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.millrace.storage.sim.SimulatedCrash;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares a store with models of its logs through random {@link ModelAction}s. {@code -Dseeds=N} sets the number of seeds,
 * {@code -Dfirst=F} the first one, and {@code -Dseed=S} runs a single one.
 */
@Tag("system")
class LogStoreModelTest {
    private static final long FIRST_SEED = Long.getLong("first", 1);
    private static final int SEEDS = Integer.getInteger("seeds", 300);
    private static final int ACTIONS = 120;

    @Test
    void behavesLikeItsModel() {
        Long singleSeed = Long.getLong("seed");
        if (singleSeed != null) {
            run(singleSeed);
            return;
        }
        int compacted = 0;
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            compacted += run(seed);
        }
        assertThat(compacted)
                .as("records that compaction has removed, over all seeds")
                .isGreaterThan(SEEDS);
    }

    @ParameterizedTest
    @ValueSource(
            longs = {
                632_786, // the flush of an index that a lookup has rebuilt fails
                829_020 // a log that ends with a gap is moved, and its topic is no longer compacted
            })
    void behavesLikeItsModelInARunThatHasFoundAFault(long seed) {
        run(seed);
    }

    /** Runs a seed, and returns how many records compaction has removed. */
    private static int run(long seed) {
        ModelRun run = null;
        try {
            run = new ModelRun(seed, ACTIONS);
            run.run();
            return run.compactedRecords();
        } catch (Exception | AssertionError | SimulatedCrash e) {
            return fail(
                    "Failed. Run it again with: mvn -pl product/storage -am test -Dtest=LogStoreModelTest"
                            + " -Dsurefire.failIfNoSpecifiedTests=false -Dseed=" + seed + "\nLast actions: "
                            + (run == null ? "none" : run.trace()),
                    e);
        }
    }
}
