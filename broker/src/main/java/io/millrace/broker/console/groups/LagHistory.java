package io.millrace.broker.console.groups;

import io.millrace.broker.console.view.ConsoleView;
import io.millrace.broker.lag.ConsumerLag.PartitionLag;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the lag of the last hour. Sampling opens logs and asks other brokers, so it runs only for a week after each use of the
 * console. Safe for any thread.
 */
public final class LagHistory {
    private static final Logger LOG = LoggerFactory.getLogger(LagHistory.class);
    private static final long INTERVAL_SECONDS = 30;
    private static final long KEPT_MS = TimeUnit.HOURS.toMillis(1);
    private static final long UNUSED_MS_MAX = TimeUnit.DAYS.toMillis(7);
    private static final int LAGS_PER_SAMPLE_MAX = 500;
    private static final int POSITIONS_MAX = 20_000;

    private record TopicLag(String group, String topic, long records, long behindMs) {}

    /** @param lags the largest ones that are above zero */
    private record Sample(long timeMs, List<TopicLag> lags) {}

    private record Position(String group, TopicPartition partition, long committed) {}

    private final Deque<Sample> samples = new ArrayDeque<>();
    /** The time of the first sample in which a group had lag at its present offset. */
    private Map<Position, Long> firstSeenMs = Map.of();

    private volatile long usedMs;

    public void markUsed() {
        usedMs = System.currentTimeMillis();
    }

    public void start(ConsoleView unrestricted, ScheduledExecutorService timer) {
        var _ = timer.scheduleWithFixedDelay(
                () -> sample(new GroupOffsets(unrestricted)), 1, INTERVAL_SECONDS, TimeUnit.SECONDS);
    }

    private void sample(GroupOffsets offsets) {
        try {
            if (System.currentTimeMillis() - usedMs < UNUSED_MS_MAX) {
                add(System.currentTimeMillis(), offsets.lags(offsets.groups()));
            }
        } catch (RuntimeException e) {
            LOG.warn("Cannot sample the lag of groups; the graph in the console lacks one point", e);
        }
    }

    synchronized void add(long nowMs, Map<String, List<PartitionLag>> groups) {
        List<TopicLag> all = new ArrayList<>();
        Map<Position, Long> seen = new HashMap<>();
        groups.forEach((group, lags) -> {
            List<PartitionLag> behind =
                    lags.stream().filter(lag -> lag.records() > 0).toList();
            GroupOffsets.byTopic(behind)
                    .forEach((topic, part) -> all.add(
                            new TopicLag(group, topic, GroupOffsets.records(part), GroupOffsets.behindMs(part))));
            behind.stream()
                    .limit(POSITIONS_MAX - (long) seen.size())
                    .map(lag -> new Position(group, lag.partition(), lag.committed()))
                    .forEach(position -> seen.put(position, firstSeenMs.getOrDefault(position, nowMs)));
        });
        firstSeenMs = seen;
        samples.add(new Sample(
                nowMs,
                all.stream()
                        .sorted(Comparator.comparingLong(TopicLag::records).reversed())
                        .limit(LAGS_PER_SAMPLE_MAX)
                        .toList()));
        samples.removeIf(sample -> nowMs - sample.timeMs() > KEPT_MS);
    }

    /** Returns time, lag in records and lag in ms for each sample. Full samples without the group are left out. */
    synchronized List<List<Long>> of(String group, Predicate<String> topics) {
        List<List<Long>> points = new ArrayList<>();
        for (Sample sample : samples) {
            List<TopicLag> lags = sample.lags().stream()
                    .filter(lag -> lag.group().equals(group) && topics.test(lag.topic()))
                    .toList();
            if (!lags.isEmpty() || sample.lags().size() < LAGS_PER_SAMPLE_MAX) {
                points.add(List.of(
                        sample.timeMs(),
                        lags.stream().mapToLong(TopicLag::records).sum(),
                        lags.stream().mapToLong(TopicLag::behindMs).max().orElse(0)));
            }
        }
        return points;
    }

    /** The time for which the group has had lag without committing another offset; 0 if it is not known. */
    synchronized long unchangedMs(String group, PartitionLag lag, long nowMs) {
        return nowMs - firstSeenMs.getOrDefault(new Position(group, lag.partition(), lag.committed()), nowMs);
    }
}
