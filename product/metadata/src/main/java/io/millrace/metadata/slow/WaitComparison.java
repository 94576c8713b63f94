package io.millrace.metadata.slow;

import io.millrace.metadata.SlowBrokers.Evidence;
import io.millrace.metadata.SlowBrokers.Symptom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Compares the waits that involve one broker with the median of those that do not. Flushes are compared with flushes, and replication with
 * replication. Only brokers with a similar load count, so the busiest broker is not taken for a broken one. Pure.
 */
final class WaitComparison {
    /** A load below this is not the cause of a wait. */
    static final long LIGHT_BYTES_PER_SECOND = 5_000_000;

    /** A wait this long is too long also if there is nothing to compare it with. */
    static final long STUCK_MS = 2_000;

    private static final int WARM_UP_FACTOR = 10;

    private final Map<Integer, WorkReport> reports;
    private final Set<Integer> recentlyFenced;
    private final List<Wait> waits = new ArrayList<>();

    /** A wait is too long from {@code minMs} on, if it is also {@code factor} times that of the others. */
    record Limit(long minMs, int factor) {}

    /** @param waits number of waits that are too long. The broker with the most is the likeliest cause */
    record Outlier(int brokerId, Evidence evidence, int waits) {}

    /** @param bytesPerSecond the load of the disk, or of the busier broker */
    private record Wait(int reporter, int replica, long ms, boolean isRare, long bytesPerSecond) {
        boolean isFlush() {
            return reporter == replica;
        }

        boolean involves(int brokerId) {
            return reporter == brokerId || replica == brokerId;
        }
    }

    /**
     * @param reports by broker id
     * @param recentlyFenced brokers that may have waited for followers which had another leader already
     */
    WaitComparison(Map<Integer, WorkReport> reports, Set<Integer> recentlyFenced) {
        this.recentlyFenced = recentlyFenced;
        this.reports = reports;
        reports.forEach((reporter, report) -> report.waitMs().forEach((replica, ms) -> {
            long load = replica.equals(reporter)
                    ? report.diskBytesPerSecond()
                    : Math.max(totalLoad(reporter), totalLoad(replica));
            waits.add(new Wait(reporter, replica, ms, report.rare().contains(replica), load));
        }));
    }

    private long totalLoad(int brokerId) {
        WorkReport report = reports.get(brokerId);
        return report == null ? 0 : report.diskBytesPerSecond() + report.networkBytesPerSecond();
    }

    /** @param demoted brokers whose waits say nothing about other brokers */
    Optional<Outlier> judge(int brokerId, Limit limit, Set<Integer> demoted) {
        if (waits.stream().noneMatch(wait -> wait.involves(brokerId) && isLong(wait, limit))) {
            return Optional.empty();
        }
        List<Wait> own = new ArrayList<>();
        List<Wait> others = new ArrayList<>();
        for (Wait wait : waits) {
            if (demoted.stream().noneMatch(id -> id != brokerId && wait.involves(id))) {
                (wait.involves(brokerId) ? own : others).add(wait);
            }
        }
        others.sort(Comparator.comparingLong(Wait::ms));
        List<Evidence> found = new ArrayList<>();
        for (Wait wait : own) {
            boolean isCredible = wait.isFlush() || !recentlyFenced.contains(wait.reporter);
            if (wait.replica == brokerId && isCredible && isLong(wait, limit)) {
                long usualMs = usualMs(wait, others);
                if (usualMs != Evidence.NO_COMPARISON && wait.ms >= limit.factor * usualMs) {
                    found.add(new Evidence(wait.isFlush() ? Symptom.DISK : Symptom.FOLLOWER, wait.ms, usualMs));
                }
            }
        }
        found.addAll(
                asLeader(own.stream().filter(wait -> wait.replica != brokerId).toList(), others, limit));
        return found.stream()
                .min(Comparator.comparing(Evidence::symptom).thenComparingLong(evidence -> -evidence.waitMs()))
                .map(evidence -> new Outlier(brokerId, evidence, found.size()));
    }

    /** A leader is the cause only if it waits for most of its followers, and their own flushes do not explain that. */
    private List<Evidence> asLeader(List<Wait> forFollowers, List<Wait> others, Limit limit) {
        List<Evidence> found = new ArrayList<>();
        for (Wait wait : forFollowers) {
            if (!isLong(wait, limit)) {
                continue;
            }
            long usualMs = usualMs(wait, others);
            boolean isStuck =
                    wait.ms >= STUCK_MS && wait.bytesPerSecond <= LIGHT_BYTES_PER_SECOND && forFollowers.size() > 1;
            if ((usualMs != Evidence.NO_COMPARISON || isStuck)
                    && wait.ms >= limit.factor * Math.max(usualMs, flushMs(wait.replica))) {
                found.add(new Evidence(Symptom.LEADER, wait.ms, usualMs));
            }
        }
        return 2 * found.size() > forFollowers.size() ? found : List.of();
    }

    private long flushMs(int brokerId) {
        WorkReport report = reports.get(brokerId);
        return report == null ? 0 : report.waitMs().getOrDefault(brokerId, 0L);
    }

    /**
     * The upper median, so that one of two slow brokers is no outlier beside a fast one.
     *
     * @param others the shortest first
     */
    private static long usualMs(Wait wait, List<Wait> others) {
        long[] comparable = others.stream()
                .filter(other -> other.isFlush() == wait.isFlush())
                .filter(other -> 2 * other.bytesPerSecond + LIGHT_BYTES_PER_SECOND >= wait.bytesPerSecond)
                .mapToLong(Wait::ms)
                .toArray();
        return comparable.length == 0 ? Evidence.NO_COMPARISON : comparable[comparable.length / 2];
    }

    private boolean isLong(Wait wait, Limit limit) {
        boolean isWarmingUp = Stream.of(wait.reporter, wait.replica)
                .map(reports::get)
                .filter(Objects::nonNull)
                .anyMatch(WorkReport::isWarmingUp);
        return !wait.isRare && wait.ms / (isWarmingUp ? WARM_UP_FACTOR : 1) >= limit.minMs;
    }
}
