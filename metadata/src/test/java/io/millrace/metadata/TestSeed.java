package io.millrace.metadata;

import java.util.Random;

/** The seed of a randomized test: a new one in every run. {@code -Dseed=N} repeats the run that a failure names. */
public final class TestSeed {
    private TestSeed() {}

    public static long next() {
        return Long.getLong("seed", new Random().nextLong());
    }
}
