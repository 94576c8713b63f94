package io.millrace.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.OperatingSystemMXBean;
import io.millrace.simulation.cluster.PlantedBug;
import io.millrace.simulation.runtime.Timeline;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs many simulated clusters. {@code -Dseeds=N} sets their number and {@code -Dfirst=N} the first seed. {@code -Dseed=N} repeats one run
 * and prints its trace.
 */
class SimulationTest {
    private static final int SEEDS = Integer.getInteger("seeds", 200);
    private static final long FIRST = Long.getLong("first", 0);

    @Test
    @Tag("system")
    void invariantsHoldUnderRandomFaults() {
        Long only = Long.getLong("seed");
        if (only != null) {
            new Simulation(only, PlantedBug.NONE, true).runAndPrintTrace();
            return;
        }
        assertInvariants(FIRST, SEEDS);
    }

    @Test
    @DisabledIfSystemProperty(named = "seed", matches = ".+")
    @Tag("system")
    void shareGroupsKeepTheirInvariants() {
        long offset = FIRST % SimulationPlan.FIRST_SHARE_GROUP_SEED;
        assertInvariants(SimulationPlan.FIRST_SHARE_GROUP_SEED + offset, SEEDS / 8);
        assertInvariants(SimulationPlan.FIRST_REDRIVE_SEED + offset, SEEDS / 50);
    }

    @Test
    @DisabledIfSystemProperty(named = "seed", matches = ".+")
    @Tag("system")
    void topicsWithOneReplicaKeepTheirInvariants() {
        assertInvariants(
                SimulationPlan.FIRST_SINGLE_REPLICA_SEED + FIRST % SimulationPlan.FIRST_SHARE_GROUP_SEED, SEEDS / 8);
    }

    @Test
    @DisabledIfSystemProperty(named = "seed", matches = ".+")
    @Tag("system")
    void topicsThatReplicateThroughTheBucketKeepTheirInvariants() {
        assertInvariants(
                SimulationPlan.FIRST_TRANSPORT_SEED + FIRST % SimulationPlan.FIRST_SHARE_GROUP_SEED, SEEDS / 5);
        assertThat(LongStream.range(0, 5)
                        .anyMatch(offset -> run(SimulationPlan.FIRST_TRANSPORT_SEED + offset, false)
                                .hasReplicatedThroughBucket()))
                .isTrue();
    }

    @Test
    @DisabledIfSystemProperty(named = "seed", matches = ".+")
    @Tag("system")
    void committedRecordsReachTheReadersInEachRack() {
        assertInvariants(
                SimulationPlan.FIRST_RACK_READER_SEED + FIRST % SimulationPlan.FIRST_SHARE_GROUP_SEED, SEEDS / 20);
    }

    private static void assertInvariants(long first, int count) {
        List<Outcome> outcomes = LongStream.range(first, first + count)
                .parallel()
                .mapToObj(Outcome::of)
                .toList();
        long events = outcomes.stream().mapToLong(Outcome::events).sum();
        long fingerprint = 0;
        for (Outcome outcome : outcomes) {
            fingerprint = 31 * fingerprint + outcome.fingerprint();
        }
        System.out.printf(
                "%d seeds, %d events, fingerprint %x, %d s of CPU%n", count, events, fingerprint, cpuSeconds());
        List<String> failures =
                outcomes.stream().flatMap(outcome -> outcome.failure().stream()).toList();
        assertThat(failures.stream().findFirst())
                .as("the first of %d failed runs", failures.size())
                .isEmpty();
    }

    private record Outcome(long events, long fingerprint, Optional<String> failure) {
        static Outcome of(long seed) {
            Simulation simulation = new Simulation(seed, PlantedBug.NONE, false);
            Optional<String> failure = simulation.failure().map(cause -> "-Dseed=" + seed + ": " + cause);
            failure.ifPresent(System.out::println);
            return new Outcome(simulation.eventCount(), simulation.fingerprint(), failure);
        }
    }

    /** Otherwise a failure could not be repeated with a trace. */
    @ParameterizedTest
    @ValueSource(longs = {0, 1, 2, 3, 4, SimulationPlan.FIRST_SHARE_GROUP_SEED})
    @Tag("system")
    void runsWithTheSameSeedAreEqual(long seed) {
        assertThat(run(seed, true).fingerprint())
                .as("seed %d with a trace", seed)
                .isEqualTo(run(seed, false).fingerprint());
    }

    @Test
    void invariantsHoldInThreeRuns() {
        assertInvariants(1, 3);
    }

    @ParameterizedTest
    @ValueSource(
            longs = {
                4581, // a leader rebuilds its producers from a damaged batch before the log start
                16_689, // a restore point reads a batch whose magic has changed
                612_890, // a zeroed sector at the start of a log ends behind the base offset of a batch
                632_507, // the checker's first read of newly committed records fails at damage before them
                610_804, // a replaced coordinator answers heartbeats for longer than the session timeout
                611_477, // the leader of a restored topic has a full disk when it writes a missed marker
                701_853, // a restored topic gets its offsets back while a transaction commits a later one
                806_518, // the first segment of a log is lost before its first checkpoint
                809_384, // a topic is deleted while an added replica has one of the two complete copies
                818_874, // a paused broker loads a transaction shard that it no longer leads
                819_806, // a compacted segment is emptied, and the list of segments is lost in a power failure
                1_303_922 // the transaction index of a sealed segment is emptied after a power failure
            })
    @Tag("system")
    void invariantsHoldInARunThatHasFoundAFault(long seed) {
        assertInvariants(seed, 1);
    }

    private static long cpuSeconds() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime() / Timeline.SECONDS;
    }

    private static Simulation run(long seed, boolean traced) {
        Simulation simulation = new Simulation(seed, PlantedBug.NONE, traced);
        try {
            simulation.run();
        } catch (RuntimeException | Error e) {
            throw new AssertionError("The simulation has failed. Repeat it with a trace: -Dseed=" + seed, e);
        }
        return simulation;
    }
}
