package io.millrace.storage.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Repeats a short run with a crash at each change of the disk. {@code -Dseeds=N} sets the number of seeds, {@code -Dseed=S} runs
 * a single one, and {@code -DcrashAt=K} has a single crash.
 */
@Tag("system")
class CrashAtEveryChangeTest {
    private static final int ACTIONS = 60;
    private static final int SEEDS = Integer.getInteger("seeds", 2);

    @Test
    void recoversFromACrashAtEveryChangeOfTheDisk() throws Exception {
        Long singleSeed = Long.getLong("seed");
        if (singleSeed != null) {
            runSeed(singleSeed);
            return;
        }
        int crashes = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            crashes += runSeed(seed);
        }
        assertThat(crashes).isGreaterThan(10);
    }

    /** Returns the number of crashes. */
    private static int runSeed(long seed) throws Exception {
        Integer singleCrash = Integer.getInteger("crashAt");
        if (singleCrash != null) {
            run(seed, singleCrash);
            return 1;
        }
        int crashAt = 1;
        while (run(seed, crashAt)) {
            crashAt++;
        }
        return crashAt;
    }

    /** Returns whether the first run of the store had that many changes. */
    private static boolean run(long seed, int crashAt) {
        try {
            ModelRun run = new ModelRun(seed, ACTIONS);
            return run.run(crashAt);
        } catch (Exception | AssertionError e) {
            return fail(
                    "Failed. Run it again with: mvn -pl product/storage -am test -Dtest=CrashAtEveryChangeTest"
                            + " -Dsurefire.failIfNoSpecifiedTests=false -Dseed=" + seed + " -DcrashAt=" + crashAt,
                    e);
        }
    }
}
