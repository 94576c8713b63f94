package io.millrace.storage.flush;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.LogConfig;
import io.millrace.storage.OpenFileLimits;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SimStore;
import io.millrace.storage.TestStore;
import io.millrace.storage.journal.JournalConfig;
import io.millrace.storage.sim.SimulatedCrash;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Crashes a store at random changes of its disk, also during recovery, while the journal goes through many files and logs are truncated and
 * created again. No acknowledged record may be lost, and no removed one may return.
 */
class JournalCrashTest {
    private static final int LOGS = 12;
    private static final int FILE_BYTES = 16 << 10;
    private static final int CRASHES = 6;

    /** The records that each log has for certain. */
    private final List<List<String>> certain =
            Stream.<List<String>>generate(ArrayList::new).limit(LOGS).toList();

    /** The records that may follow them, because the crash has interrupted their append or their removal. */
    private final List<List<String>> possible =
            Stream.<List<String>>generate(ArrayList::new).limit(LOGS).toList();

    private int nextValue;

    static LongStream seeds() {
        long first = Long.getLong("first", 1);
        return LongStream.range(first, first + Integer.getInteger("seeds", 40));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void keepsExactlyTheAcknowledgedRecords(long seed) throws IOException {
        var sim = new SimStore(seed, "/a");
        Random random = sim.random();
        sim.restart(
                new JournalConfig(2, FILE_BYTES, (long) FILE_BYTES * random.nextInt(4, 30)),
                OpenFileLimits.keeping(random.nextInt(1, LOGS)));
        for (int crash = 0; crash < CRASHES; crash++) {
            List<PartitionLog> logs = new ArrayList<>(sim.logs(LOGS, LogConfig.DEFAULTS));
            logs.forEach(this::compare);
            sim.disk().crashAtChange(random.nextInt(1, 1_500));
            runUntilCrash(sim, () -> act(sim, logs));
            if (random.nextBoolean()) {
                killDuringRecovery(sim);
            }
            sim.losePower();
        }
        sim.logs(LOGS, LogConfig.DEFAULTS).forEach(this::compare);
    }

    private static void runUntilCrash(SimStore sim, Runnable action) {
        try {
            while (!sim.disk().hasCrashed()) {
                action.run();
            }
        } catch (SimulatedCrash e) {
            assertThat(sim.disk().hasCrashed()).isTrue();
        }
    }

    private static void killDuringRecovery(SimStore sim) throws IOException {
        var killed = sim.disk().afterKill();
        killed.crashAtChange(sim.random().nextInt(1, 60));
        try {
            sim.startOn(killed);
        } catch (SimulatedCrash e) {
            assertThat(killed.hasCrashed()).isTrue();
        }
    }

    private void act(SimStore sim, List<PartitionLog> logs) {
        Random random = sim.random();
        int number = random.nextInt(LOGS);
        switch (random.nextInt(30)) {
            case 0 -> {
                int end = random.nextInt(certain.get(number).size() + 1);
                remove(sim, number, end, () -> logs.get(number).truncate(end));
            }
            case 1 -> {
                remove(sim, number, 0, () -> sim.store().delete(SimStore.partition(number)));
                if (!sim.disk().hasCrashed()) {
                    logs.set(number, sim.log(number, LogConfig.DEFAULTS));
                }
            }
            case 2 -> {
                sim.store().checkpoint();
                sim.store().tick();
                sim.runWorkers();
            }
            default -> append(sim, logs);
        }
    }

    private void remove(SimStore sim, int number, int from, Supplier<CompletableFuture<?>> removal) {
        List<String> removed =
                certain.get(number).subList(from, certain.get(number).size());
        possible.get(number).addAll(removed);
        removed.clear();
        CompletableFuture<?> done = removal.get();
        sim.runWorkers();
        if (!sim.disk().hasCrashed()) {
            assertThat(done).isCompleted();
            possible.get(number).clear();
        }
    }

    private void append(SimStore sim, List<PartitionLog> logs) {
        List<Integer> numbers = IntStream.range(0, LOGS)
                .filter(number -> sim.random().nextInt(2 + number) == 0) // some logs are rarely written
                .boxed()
                .toList();
        String value = Integer.toString(nextValue++).repeat(sim.random().nextInt(1, 100));
        numbers.forEach(number -> possible.get(number).add(value));
        sim.appendTo(numbers.stream().map(logs::get).toList(), value);
        for (int number : numbers) {
            if (logs.get(number).durableEnd().offset() > certain.get(number).size()) {
                certain.get(number).add(possible.get(number).removeFirst());
            }
        }
    }

    private void compare(PartitionLog log) {
        List<String> before = certain.get(log.partition().partition());
        List<String> open = possible.get(log.partition().partition());
        List<String> found = TestStore.values(log, 0);
        assertThat(found.size())
                .as("records of %s", log.partition())
                .isBetween(before.size(), before.size() + open.size());
        before.addAll(open.subList(0, found.size() - before.size()));
        open.clear();
        assertThat(found).isEqualTo(before);
        assertThat(log.lostEndOffset()).as("lost end of %s", log.partition()).isNegative();
    }
}
