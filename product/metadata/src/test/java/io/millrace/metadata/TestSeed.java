package io.millrace.metadata;

/** The seed of a randomized test: the same in every build, so that a new failure comes from a change of the code. {@code -Dseed=N} sets another. */
public final class TestSeed {
    private TestSeed() {}

    public static long next() {
        return Long.getLong("seed", 1);
    }
}
