package io.millrace.console.groups;

import io.millrace.insight.lag.ConsumerLag.PartitionLag;
import io.millrace.insight.lag.LagTotal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;

/** Keeps the lag of the last hour. Safe for any thread. */
public final class LagHistory {
    private static final long KEPT_MS = TimeUnit.HOURS.toMillis(1);
    private static final int LAGS_PER_SAMPLE_MAX = 500;
    private static final int POSITIONS_MAX = 20_000;

    private record TopicLag(String group, String topic, long records, long behindMs, boolean isKnown) {}

    /** @param lags the unknown ones, and then the largest ones in descending order */
    private record Sample(long timeMs, List<TopicLag> lags) {
        boolean omitsOnlyZeros() {
            return lags.size() == LAGS_PER_SAMPLE_MAX
                    && lags.getLast().isKnown()
                    && lags.getLast().records() == 0;
        }
    }

    private record Position(String group, TopicPartition partition, long committed) {}

    private final Deque<Sample> samples = new ArrayDeque<>();
    /** The time of the first sample in which a group had lag at its present offset. */
    private Map<Position, Long> firstSeenMs = Map.of();

    public synchronized void add(long nowMs, Map<String, List<PartitionLag>> groups) {
        List<TopicLag> all = new ArrayList<>();
        Map<Position, Long> seen = new HashMap<>();
        groups.forEach((group, lags) -> {
            List<PartitionLag> behind = lags.stream()
                    .filter(lag -> lag.records() > 0 || lag.isLeftOut())
                    .toList();
            LagTotal.byTopic(lags).forEach((topic, part) -> {
                LagTotal total = LagTotal.of(part);
                all.add(new TopicLag(
                        group.intern(), topic.intern(), total.records(), total.behindMs(), total.unknown() == 0));
            });
            behind.stream()
                    .limit(POSITIONS_MAX - (long) seen.size())
                    .map(lag -> new Position(group, lag.partition(), lag.committed()))
                    .forEach(position -> seen.put(position, firstSeenMs.getOrDefault(position, nowMs)));
        });
        firstSeenMs = seen;
        samples.add(new Sample(
                nowMs,
                all.stream()
                        .sorted(Comparator.comparing(TopicLag::isKnown).thenComparingLong(lag -> -lag.records()))
                        .limit(LAGS_PER_SAMPLE_MAX)
                        .toList()));
        samples.removeIf(sample -> nowMs - sample.timeMs() > KEPT_MS);
    }

    /** Returns time, lag in records and lag in ms (or -1) for each sample. Samples in which its lag is unknown are left out. */
    synchronized List<List<Long>> of(String group, Predicate<String> topics) {
        List<List<Long>> points = new ArrayList<>();
        for (Sample sample : samples) {
            List<TopicLag> lags = sample.lags().stream()
                    .filter(lag -> lag.group().equals(group) && topics.test(lag.topic()))
                    .toList();
            if (lags.isEmpty() ? sample.omitsOnlyZeros() : lags.stream().allMatch(TopicLag::isKnown)) {
                points.add(List.of(
                        sample.timeMs(),
                        lags.stream().mapToLong(TopicLag::records).sum(),
                        lags.stream().anyMatch(lag -> lag.behindMs() < 0)
                                ? -1
                                : lags.stream()
                                        .mapToLong(TopicLag::behindMs)
                                        .max()
                                        .orElse(0)));
            }
        }
        return points;
    }

    /** The time for which the group has had lag without committing another offset; 0 if it is not known. */
    synchronized long unchangedMs(String group, PartitionLag lag, long nowMs) {
        return nowMs - firstSeenMs.getOrDefault(new Position(group, lag.partition(), lag.committed()), nowMs);
    }
}
