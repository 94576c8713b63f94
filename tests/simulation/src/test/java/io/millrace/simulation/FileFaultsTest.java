package io.millrace.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.files.FileCase;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs each {@link FileCase} on three brokers. {@code -Dcase=REGEX} selects cases, and {@code -Drounds=N} runs each with N seeds.
 * {@code -Dfirst=N} adds N to the seeds. {@code -Dseed=N} repeats one run and prints its trace.
 */
@Tag("system")
class FileFaultsTest {
    private static final int ROUNDS = Integer.getInteger("rounds", 1);
    private static final long FIRST = Long.getLong("first", 0);
    private static final Pattern SELECTED = Pattern.compile(System.getProperty("case", ""));
    private static final @Nullable Long ONLY_SEED = Long.getLong("seed");

    @Test
    void clusterKeepsAllRecordsAndRepairsItselfAfterEachFault() {
        List<FileCase> cases = FileCase.all().stream()
                .filter(each -> SELECTED.matcher(each.toString()).lookingAt())
                .toList();
        assertThat(cases).as("cases that start with %s", SELECTED).isNotEmpty();

        List<String> failures = cases.parallelStream()
                .flatMap(each -> seeds(each).flatMap(seed -> run(each, seed).stream()))
                .toList();

        System.out.printf("%d cases, %d failed runs%n", cases.size(), failures.size());
        assertThat(failures.stream().findFirst())
                .as("the first of %d failed runs", failures.size())
                .isEmpty();
    }

    /** A new kind of file does not change the seeds of the other cases. */
    private static Stream<Long> seeds(FileCase fileCase) {
        long first = FIRST + Math.floorMod(fileCase.toString().hashCode(), 1_000_000);
        return ONLY_SEED != null
                ? Stream.of(ONLY_SEED)
                : LongStream.range(first, first + ROUNDS).boxed();
    }

    private static Optional<String> run(FileCase fileCase, long seed) {
        Simulation simulation = new Simulation(seed, fileCase, ONLY_SEED != null);
        if (ONLY_SEED != null) {
            simulation.runAndPrintTrace();
            return Optional.empty();
        }
        Optional<String> failure =
                simulation.failure().map(cause -> "-Dcase=%s -Dseed=%d: %s".formatted(fileCase, seed, cause));
        System.out.println(failure.orElse(fileCase + ": " + simulation.eventCount() + " events"));
        return failure;
    }
}
