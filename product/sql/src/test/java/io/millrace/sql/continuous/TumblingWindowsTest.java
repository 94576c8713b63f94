package io.millrace.sql.continuous;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.sql.continuous.TumblingWindows.Verdict;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class TumblingWindowsTest {
    private static final WindowRules RULES = new WindowRules(100, 30, 1_000, 0);
    private static final Map<Integer, QueryCheckpoint> START =
            Map.of(0, QueryCheckpoint.at(0), 1, QueryCheckpoint.at(0));
    private static final long NOW_MS = 1_000_000;
    private static final int RECORDS = 150;

    private final TumblingWindows windows = new TumblingWindows(RULES, START);

    private record Result(List<Set<String>> windows, List<String> late, long dropped) {}

    @Test
    void putsEachRecordOnceIntoItsWindowOrAmongTheLateOnes() {
        long firstSeed = Long.getLong("seed", 1);
        for (long seed = firstSeed; seed < firstSeed + 200; seed++) {
            Random random = new Random(seed);
            long[][] times = new long[2][RECORDS];
            for (long[] partition : times) {
                long step = random.nextInt(3, 40);
                Arrays.setAll(partition, offset -> offset * step + random.nextInt(200));
            }
            Result live = runWithCrashes(times, random, false);
            assertThat(live.windows()).as("seed %d", seed).isEqualTo(windowsWithout(times, live.late()));
            assertThat(live.late())
                    .as("seed %d", seed)
                    .doesNotHaveDuplicates()
                    .hasSize((int) live.dropped())
                    .isSubsetOf(beyondGrace(times));
            assertThat(runWithCrashes(times, random, true))
                    .as("stored records, seed %d", seed)
                    .isEqualTo(new Result(windowsWithout(times, List.of()), List.of(), 0));
        }
    }

    private static List<Set<String>> windowsWithout(long[][] times, List<String> late) {
        Map<Long, Set<String>> members = new TreeMap<>();
        for (int partition = 0; partition < 2; partition++) {
            for (int offset = 0; offset < RECORDS; offset++) {
                if (!late.contains(partition + "@" + offset)) {
                    members.computeIfAbsent(times[partition][offset] / 100, _ -> new TreeSet<>())
                            .add(partition + "@" + offset);
                }
            }
        }
        return List.copyOf(members.values());
    }

    private static List<String> beyondGrace(long[][] times) {
        List<String> records = new ArrayList<>();
        for (int partition = 0; partition < 2; partition++) {
            for (int offset = 0; offset < RECORDS; offset++) {
                long end = (times[partition][offset] / 100 + 1) * 100;
                if (Arrays.stream(times[partition], 0, offset).anyMatch(earlier -> earlier >= end + 30)) {
                    records.add(partition + "@" + offset);
                }
            }
        }
        return records;
    }

    private static Result runWithCrashes(long[][] times, Random random, boolean areStored) {
        List<String> late = new ArrayList<>();
        List<Set<String>> written = new ArrayList<>();
        Map<Integer, QueryCheckpoint> committed = START;
        long nowMs = NOW_MS;
        while (committed.values().stream().anyMatch(checkpoint -> checkpoint.offset() < RECORDS)) {
            TumblingWindows process = new TumblingWindows(RULES, committed);
            if (areStored) {
                process.awaitStored(Map.of(0, (long) RECORDS, 1, (long) RECORDS));
            }
            List<String> uncommittedLate = new ArrayList<>();
            Map<Long, Set<String>> members = new TreeMap<>();
            List<Set<String>> uncommitted = new ArrayList<>();
            int[] next = new int[2];
            committed.forEach((partition, checkpoint) -> next[partition] = (int) checkpoint.offset());
            while (random.nextInt(25) > 0) {
                int partition = random.nextInt(2);
                for (int left = random.nextInt(20); left > 0 && next[partition] < RECORDS; left--) {
                    int offset = next[partition]++;
                    long timeMs = times[partition][offset];
                    Verdict verdict = process.add(partition, offset, timeMs, nowMs);
                    if (verdict == Verdict.LATE) {
                        uncommittedLate.add(partition + "@" + offset);
                    } else if (verdict == Verdict.ACCEPTED) {
                        members.computeIfAbsent(RULES.startOf(timeMs), _ -> new TreeSet<>())
                                .add(partition + "@" + offset);
                    }
                }
                nowMs += 500;
                process.observeEnd(partition, RECORDS, nowMs);
                process.nextComplete().ifPresent(startMs -> {
                    uncommitted.add(members.remove(startMs));
                    process.closeOldest();
                });
                if (random.nextBoolean()) {
                    committed = process.checkpoints();
                    written.addAll(uncommitted);
                    uncommitted.clear();
                    late.addAll(uncommittedLate);
                    uncommittedLate.clear();
                }
            }
        }
        return new Result(written, late, new TumblingWindows(RULES, committed).dropped());
    }

    @Test
    void waitsForPartitionThatIsUnreachableOrHasAnOpenTransaction() {
        windows.add(0, 0, 10, NOW_MS);
        windows.add(0, 1, 130, NOW_MS);
        windows.observeEnd(1, 5, NOW_MS);
        windows.observeEnd(1, 5, NOW_MS + 2_000);
        assertThat(windows.nextComplete()).isEmpty();

        windows.advance(1, 5);
        windows.observeEnd(1, 5, NOW_MS + 3_000);
        windows.notIdle(1);
        windows.observeEnd(1, 5, NOW_MS + 5_000);
        assertThat(windows.nextComplete()).isEmpty();

        windows.observeEnd(1, 5, NOW_MS + 6_000);
        assertThat(windows.nextComplete()).hasValue(0);
        windows.closeOldest();
        assertThat(windows.add(1, 5, 99, NOW_MS)).isEqualTo(Verdict.LATE);
        assertThat(windows.add(1, 6, 100, NOW_MS)).isEqualTo(Verdict.ACCEPTED);
    }

    @Test
    void timestampsInTheFutureMakeNoRecordLateAndWaitForTheClock() {
        assertThat(windows.add(0, 0, Long.MAX_VALUE, NOW_MS)).isEqualTo(Verdict.INVALID_TIME);
        assertThat(windows.add(0, 1, NOW_MS + 60_000, NOW_MS)).isEqualTo(Verdict.ACCEPTED);
        assertThat(windows.add(0, 2, 10, NOW_MS)).isEqualTo(Verdict.ACCEPTED);
        observeEnds(NOW_MS);
        observeEnds(NOW_MS + 59_000);
        assertThat(windows.nextComplete()).as("after a gap").isEmpty();
        observeEnds(NOW_MS + 60_129);
        assertThat(windows.nextComplete()).hasValue(0);
        windows.closeOldest();
        assertThat(windows.nextComplete()).isEmpty();

        observeEnds(NOW_MS + 60_130);
        assertThat(windows.nextComplete()).hasValue(NOW_MS + 60_000);
    }

    @Test
    void refusesWindowsOfDaysOutsideUtc() {
        Instant winter = Instant.parse("2026-01-15T00:00:00Z");
        var days = new WindowRules(86_400_000, 0, 1_000, 0);
        days.requireDaysOf(ZoneId.of("Etc/UTC"), winter);
        new WindowRules(3_600_000, 0, 1_000, 0).requireDaysOf(ZoneId.of("Asia/Kolkata"), winter);
        assertThatThrownBy(() -> days.requireDaysOf(ZoneId.of("Europe/London"), winter))
                .hasMessageContaining("TZ=UTC");
    }

    private void observeEnds(long atMs) {
        windows.observeEnd(0, 3, atMs);
        windows.observeEnd(1, 0, atMs);
    }
}
