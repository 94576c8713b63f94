package io.millrace.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.check.Invariant;
import io.millrace.simulation.check.Violation;
import io.millrace.simulation.cluster.PlantedBug;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the simulation itself: it must find each classic bug within a few seeds. */
@Tag("system")
class PlantedBugsTest {
    private static final int SEEDS = 200;

    /** Violations that mean lost or wrong data. A slow recovery alone does not prove that a bug was found. */
    private static final Set<Invariant> DATA_INVARIANTS = EnumSet.complementOf(EnumSet.of(Invariant.CLUSTER_RECOVERS));

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void findsTheBug(PlantedBug bug) {
        assertThat(firstFailingSeed(bug)).as("first seed that finds %s", bug).isLessThan(SEEDS);
    }

    private static long firstFailingSeed(PlantedBug bug) {
        for (long seed = 0; seed < SEEDS; seed++) {
            try {
                new Simulation(seed, bug, false).run();
            } catch (Violation found) {
                if (DATA_INVARIANTS.contains(found.invariant())) {
                    System.out.printf("%s: seed %d, %s%n", bug, seed, found.getMessage());
                    return seed;
                }
            }
        }
        return SEEDS;
    }
}
