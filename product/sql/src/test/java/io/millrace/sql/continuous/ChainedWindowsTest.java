package io.millrace.sql.continuous;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.continuous.TumblingWindows.Verdict;
import io.millrace.sql.continuous.chain.UpstreamQuery;
import io.millrace.sql.continuous.chain.UpstreamWatermark;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Simulates copies that mix partitions, pause for long and run at different speeds, and windows on the last copy that crash. */
class ChainedWindowsTest {
    private static final WindowRules RULES = new WindowRules(10_000, 3_000, 2_000, 0);
    private static final int PARTITIONS = 3;
    private static final int RECORDS = 120;
    private static final long FIRST_MS = 1_000_000;

    @Test
    void windowsAfterCopiesHaveAllRecords() {
        long firstSeed = Long.getLong("seed", 1);
        for (long seed = firstSeed; seed < firstSeed + 100; seed++) {
            var run = new Run(new Random(seed));
            run.complete();
            assertThat(run.written).as("seed %d", seed).isEqualTo(run.expected);
        }
    }

    @Test
    void waitsForTheLastWindowOfAnotherQueryAndEndsWithItsGroup() {
        var watermark = new UpstreamWatermark("short", 0, 1_000);
        var ends = Map.of("clicks", Map.of(0, 4L), "short", Map.of(0, 1L));
        var open = new UpstreamQuery("g", "clicks", "short", 5_000, 15_000, Map.of(0, 2L), Map.of(0, 24_000L));
        for (long nowMs = 30_000; nowMs < 40_000; nowMs += 1_000) {
            watermark.observe(List.of(open), ends, nowMs);
        }
        assertThat(watermark.completeUntil(Map.of(0, 0L)))
                .as("with unread rows")
                .isZero();
        assertThat(watermark.completeUntil(Map.of(0, 1L))).isEqualTo(15_000);

        var done = new UpstreamQuery("g", "clicks", "short", 5_000, 25_000, Map.of(0, 4L), Map.of(0, 24_000L));
        for (long nowMs = 40_000; nowMs < 44_000; nowMs += 1_000) {
            watermark.observe(List.of(done), ends, nowMs);
        }
        assertThat(watermark.completeUntil(Map.of(0, 1L))).isEqualTo(40_000);

        watermark.observe(List.of(), Map.of("short", Map.of(0, 2L)), 44_000);
        assertThat(watermark.completeUntil(Map.of(0, 1L))).isEqualTo(40_000);
        assertThat(watermark.completeUntil(Map.of(0, 2L))).isEqualTo(UpstreamWatermark.UNLIMITED);
    }

    @Test
    void acceptsRecordOfUnwrittenWindowAgainAfterRestart() {
        var windows = new TumblingWindows(RULES, Map.of(0, new QueryCheckpoint(0, 0, 0, 2, 0)));
        assertThat(windows.add(0, 0, 50_000, FIRST_MS)).isEqualTo(Verdict.ACCEPTED);
        assertThat(windows.add(0, 1, 10_000, FIRST_MS)).isEqualTo(Verdict.ACCEPTED);
    }

    /** The topic t0 has the input, and the group gN copies tN to the next topic. A record is its timestamp. */
    private static final class Run {
        final Map<Long, Integer> expected = new TreeMap<>();
        final Map<Long, Integer> written = new TreeMap<>();

        private final Random random;
        private final int copies;
        private final Map<String, List<Long>> logs = new HashMap<>();
        private final int[][] offsets;
        private final long[][] times;
        private final long[][] pausedUntil;
        private Map<Integer, QueryCheckpoint> committed = new HashMap<>();
        private long nowMs = FIRST_MS;

        Run(Random random) {
            this.random = random;
            copies = random.nextInt(1, 4);
            offsets = new int[copies][PARTITIONS];
            times = new long[copies][PARTITIONS];
            pausedUntil = new long[copies][PARTITIONS];
            for (int partition = 0; partition < PARTITIONS; partition++) {
                committed.put(partition, QueryCheckpoint.at(0));
            }
            int backlog = random.nextInt(RECORDS);
            for (int i = 0; i < backlog; i++) {
                produce(FIRST_MS - (backlog - i) * 2_000L);
            }
        }

        private List<Long> log(int topic, int partition) {
            return logs.computeIfAbsent(topic + "-" + partition, _ -> new ArrayList<>());
        }

        private void produce(long atMs) {
            long timeMs = atMs - random.nextInt((int) RULES.graceMs());
            log(0, random.nextInt(PARTITIONS)).add(timeMs);
            expected.merge(RULES.startOf(timeMs), 1, Integer::sum);
        }

        void complete() {
            while (nowMs < FIRST_MS + 600_000) {
                var windows = new TumblingWindows(RULES, committed);
                var watermark = new UpstreamWatermark("t" + copies, RULES.graceMs(), RULES.idleMs());
                Map<Long, Integer> open = new HashMap<>();
                watermark.expect(queries());
                while (random.nextInt(60) > 0) {
                    nowMs += 500;
                    if (nowMs < FIRST_MS + 60_000 && random.nextBoolean()) {
                        produce(nowMs);
                    }
                    copy(random.nextInt(copies), random.nextInt(PARTITIONS));
                    watermark.observe(queries(), ends(), nowMs);
                    windows.upstreamAt(watermark.completeUntil(windows.positions()));
                    read(windows, random.nextInt(PARTITIONS), open);
                    windows.nextComplete().ifPresent(startMs -> {
                        assertThat(written.put(startMs, open.remove(startMs))).isNull();
                        windows.closeOldest();
                    });
                    committed = windows.checkpoints();
                }
            }
        }

        private void copy(int group, int partition) {
            if (nowMs < FIRST_MS + 100_000 && random.nextInt(20) == 0) {
                pausedUntil[group][partition] = nowMs + 40_000;
            }
            List<Long> input = log(group, partition);
            int end = Math.min(input.size(), offsets[group][partition] + random.nextInt(15));
            while (nowMs >= pausedUntil[group][partition] && offsets[group][partition] < end) {
                long timeMs = input.get(offsets[group][partition]++);
                times[group][partition] = Math.max(times[group][partition], timeMs);
                log(group + 1, random.nextInt(PARTITIONS)).add(timeMs);
            }
        }

        private void read(TumblingWindows windows, int partition, Map<Long, Integer> open) {
            List<Long> input = log(copies, partition);
            long first = windows.positions().getOrDefault(partition, 0L);
            for (long offset = first; offset < Math.min(input.size(), first + 10); offset++) {
                long timeMs = input.get((int) offset);
                if (windows.add(partition, offset, timeMs, nowMs) == Verdict.ACCEPTED) {
                    open.merge(RULES.startOf(timeMs), 1, Integer::sum);
                }
            }
            windows.observeEnd(partition, input.size(), nowMs);
        }

        private List<UpstreamQuery> queries() {
            List<UpstreamQuery> queries = new ArrayList<>();
            for (int group = 0; group < copies; group++) {
                var query = new UpstreamQuery(
                        "g" + group, "t" + group, "t" + (group + 1), 0, 0, new HashMap<>(), new HashMap<>());
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    query.offsets().put(partition, (long) offsets[group][partition]);
                    query.timesMs().put(partition, times[group][partition]);
                }
                queries.add(query);
            }
            return queries;
        }

        private Map<String, Map<Integer, Long>> ends() {
            Map<String, Map<Integer, Long>> ends = new HashMap<>();
            for (int topic = 0; topic <= copies; topic++) {
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    ends.computeIfAbsent("t" + topic, _ -> new HashMap<>())
                            .put(partition, (long) log(topic, partition).size());
                }
            }
            return ends;
        }
    }
}
