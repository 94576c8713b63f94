package io.millrace.compat;

import java.util.Random;

/** Seeds randomised tests and prints the seed. To repeat a run, pass its seed as {@code -Dcompat.seed=N}. */
public final class Seed {
    private Seed() {}

    public static Random newRandom(String test) {
        var given = System.getProperty("compat.seed");
        long seed = given == null ? System.nanoTime() : Long.parseLong(given);
        System.out.println(test + ": -Dcompat.seed=" + seed);
        return new Random(seed);
    }
}
