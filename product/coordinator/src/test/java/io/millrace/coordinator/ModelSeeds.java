package io.millrace.coordinator;

import java.util.List;
import java.util.function.IntSupplier;
import java.util.stream.LongStream;

/**
 * Seeds of randomized tests. {@code -Dmodel.seed=N} repeats the run that a failure names.
 *
 * <p>Model tests use the same seeds in every build, so that a new failure comes from a change of the code. {@code -Dmodel.seeds=N} runs
 * more of them, and {@code -Dmodel.from=N} sets the first one.
 */
public final class ModelSeeds {
    private static final String PROPERTY = "model.seed";

    private ModelSeeds() {}

    /** The seeds of a model test: {@code usual} of them, unless a property sets others. */
    public static List<Long> of(int usual) {
        Long only = Long.getLong(PROPERTY);
        long first = only != null ? only : Long.getLong("model.from", 0);
        int count = only != null ? 1 : Integer.getInteger("model.seeds", usual);
        return LongStream.range(first, first + count).boxed().toList();
    }

    /** The seed of a test that needs only one. Failure messages start with {@code -Dmodel.seed=%d}. */
    public static long single() {
        return Long.getLong(PROPERTY, 1);
    }

    /** Runs a model test. A failure names the seed and the step. */
    public static void play(long seed, Runnable run, IntSupplier step) {
        try {
            run.run();
        } catch (AssertionError | RuntimeException failure) {
            throw new AssertionError(
                    "Failed at step " + step.getAsInt() + ". Repeat with -D" + PROPERTY + "=" + seed, failure);
        }
    }
}
