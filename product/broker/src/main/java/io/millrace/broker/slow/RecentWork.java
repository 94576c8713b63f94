package io.millrace.broker.slow;

import io.millrace.metadata.slow.WorkReport;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;

/**
 * Keeps the longest wait for each broker in each of the last 15 seconds, and reports the fourth longest of them. So a single pause does not
 * count, and a fault that comes and goes does. Of fewer waits it reports the longest, as a rare one. Pure; not thread-safe.
 */
final class RecentWork {
    static final int RANK = 4;
    static final Duration WARM_UP = Duration.ofMinutes(1);

    private final int brokerId;
    private final long startNanos;
    private final Deque<Second> seconds = new ArrayDeque<>();

    /** The bytes are totals since the start. */
    private record Second(long endNanos, Map<Integer, Long> waitNanos, long diskBytes, long networkBytes) {}

    RecentWork(int brokerId, long startNanos) {
        this.brokerId = brokerId;
        this.startNanos = startNanos;
    }

    /**
     * Adds a second, and returns the report up to it.
     *
     * @param isJudged by broker id. The waits for other brokers are forgotten, so that they do not count against those later
     */
    WorkReport add(WorkSources sources, IntPredicate isJudged, long nowNanos) {
        Second last = new Second(
                nowNanos,
                new HashMap<>(sources.longestWaits().get()),
                sources.diskBytes().getAsLong(),
                sources.networkBytes().getAsLong());
        seconds.add(last);
        seconds.removeIf(second -> nowNanos - second.endNanos >= WorkReport.HISTORY.toNanos());
        seconds.forEach(second -> second.waitNanos.keySet().removeIf(id -> !isJudged.test(id)));
        Second first = seconds.getFirst();
        long spanMs = Math.max(1, TimeUnit.NANOSECONDS.toMillis(nowNanos - first.endNanos));
        Map<Integer, Long> waitMs = new HashMap<>();
        Set<Integer> rare = new HashSet<>();
        waitsByBroker().forEach((id, waits) -> {
            if (waits.size() < RANK) {
                rare.add(id);
            }
            waits.sort(Comparator.reverseOrder());
            waitMs.put(id, TimeUnit.NANOSECONDS.toMillis(waits.get(waits.size() < RANK ? 0 : RANK - 1)));
        });
        return new WorkReport(
                brokerId,
                nowNanos - startNanos < WARM_UP.toNanos(),
                (last.diskBytes - first.diskBytes) * 1_000 / spanMs,
                (last.networkBytes - first.networkBytes) * 1_000 / spanMs,
                waitMs,
                rare);
    }

    private Map<Integer, List<Long>> waitsByBroker() {
        Map<Integer, List<Long>> byBroker = new HashMap<>();
        seconds.forEach(second -> second.waitNanos.forEach((id, nanos) ->
                byBroker.computeIfAbsent(id, _ -> new ArrayList<>()).add(nanos)));
        return byBroker;
    }
}
