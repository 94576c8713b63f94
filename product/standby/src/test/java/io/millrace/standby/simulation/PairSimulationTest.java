package io.millrace.standby.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs random histories of two clusters. {@code -Dpair.first=N -Dpair.seeds=1} repeats one. */
class PairSimulationTest {
    private static final long FIRST = Long.getLong("pair.first", 0);
    private static final int SEEDS = Integer.getInteger("pair.seeds", 50);
    private static final int SEEDS_FOR_A_BUG = 1_000;

    @Test
    void invariantsHoldUnderFaultsAndAnyCommands() {
        for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
            try {
                new PairSimulation(seed, PairBug.NONE, null).run();
            } catch (PairInvariant.Broken | RuntimeException e) {
                throw new AssertionError("Seed " + seed + ": " + e + "\n" + String.join("\n", traceOfFailure(seed)), e);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            longs = {
                347_413, // an offset from a trial run in the standby is moved back to the cut
                349_262, // a primary from older disks commits a transaction whose last record it has lost
                350_200, // a standby from older disks has a writable topic from which the primary was promoted
                351_305, // the primary deletes a topic that the standby could not rewind
                802_841, // a primary from older disks commits a transaction in part, and is then promoted itself
                831_446, // a forced promotion moves the offset of a trial run back, and is overridden before its end
                838_496 // a primary from older disks purges offsets at which the standby has other records
            })
    void invariantsHoldForSeedsThatOnceFailed(long seed) {
        assertThatCode(new PairSimulation(seed, PairBug.NONE, null)::run).doesNotThrowAnyException();
    }

    private static List<String> traceOfFailure(long seed) {
        List<String> trace = new ArrayList<>();
        assertThatThrownBy(new PairSimulation(seed, PairBug.NONE, trace)::run, "Seed %d does not fail again", seed);
        return trace;
    }

    @Test
    void runsWithTheSameSeedAreEqual() {
        List<String> first = new ArrayList<>();
        List<String> second = new ArrayList<>();
        new PairSimulation(1, PairBug.NONE, first).run();
        new PairSimulation(1, PairBug.NONE, second).run();
        assertThat(first).isNotEmpty().isEqualTo(second);
    }

    @Tag("system")
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void findsTheFaultWhoseFixIsTakenOut(PairBug bug) {
        assertThat(LongStream.range(0, SEEDS_FOR_A_BUG)
                        .filter(seed -> finds(seed, bug))
                        .findFirst())
                .isPresent();
    }

    private static boolean finds(long seed, PairBug bug) {
        try {
            new PairSimulation(seed, bug, null).run();
            return false;
        } catch (PairInvariant.Broken found) {
            System.out.printf("%s: seed %d, %s%n", bug, seed, found.getMessage());
            return bug.breaks(found.invariant);
        }
    }
}
