package io.millrace.compat;

import java.util.Random;

/** Seeds randomised tests and prints the seed. To repeat a run, pass its seed as {@code -Dcompat.seed=N}. */
public final class Seed {
    private Seed() {}

    /** For faults and their times, which differ in each run anyway. */
    public static Random newRandom(String test) {
        return seeded(test, System.nanoTime());
    }

    /** For inputs, so that the same code gets the same inputs in each build. */
    public static Random repeatable(String test) {
        return seeded(test, 1);
    }

    private static Random seeded(String test, long defaultSeed) {
        long seed = Long.getLong("compat.seed", defaultSeed);
        System.out.println(test + ": -Dcompat.seed=" + seed);
        return new Random(seed);
    }
}
