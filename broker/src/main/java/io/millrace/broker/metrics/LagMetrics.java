package io.millrace.broker.metrics;

import io.millrace.broker.lag.ConsumerLag;
import io.millrace.broker.lag.ConsumerLag.PartitionLag;
import io.millrace.broker.lag.CoordinatedGroups;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lag of the consumer groups that this broker coordinates, by group and topic. Only the pairs with the largest lag are
 * reported, so that their number is bounded.
 *
 * <p>Another thread computes the lag, because the leaders of partitions can be on other brokers. A scrape waits for it
 * only for a moment. After that it reports the previous values, so that a broker that hangs does not stop the scrapes of
 * the others.
 */
final class LagMetrics implements MetricsSource {
    private static final Logger LOG = LoggerFactory.getLogger(LagMetrics.class);
    private static final int SAMPLES_MAX = 1_000;
    private static final double MS_PER_SECOND = 1_000;
    private static final long WAIT_MS_MAX = 250;

    private final CoordinatedGroups groups;
    private final ConsumerLag lag;
    private CompletableFuture<List<TopicLag>> computation = CompletableFuture.completedFuture(List.of());
    private volatile List<TopicLag> latest = List.of();
    private volatile Map<String, String> states = Map.of();

    LagMetrics(CoordinatedGroups groups, ConsumerLag lag) {
        this.groups = groups;
        this.lag = lag;
    }

    /** @param behindMs the largest of the topic's partitions */
    private record TopicLag(String group, String topic, long records, long behindMs) {}

    @Override
    public void addTo(MetricFamilies metrics) {
        List<TopicLag> lags = current();
        metrics.gauge(
                "millrace_consumer_group_state", "1 for the present state of a consumer group with committed offsets.");
        lags.stream()
                .map(TopicLag::group)
                .distinct()
                .forEach(group -> metrics.sample(1, "group", group, "state", states.getOrDefault(group, "Unknown")));
        metrics.gauge(
                "millrace_consumer_lag_records",
                "Records that a consumer group has not consumed, for groups that this broker coordinates.");
        lags.forEach(lag -> metrics.sample(lag.records(), "group", lag.group(), "topic", lag.topic()));
        metrics.gauge(
                "millrace_consumer_lag_seconds",
                "Time since the oldest record that a consumer group has not consumed was written.");
        lags.stream()
                .filter(lag -> lag.behindMs() != ConsumerLag.UNKNOWN)
                .forEach(lag ->
                        metrics.sample(lag.behindMs() / MS_PER_SECOND, "group", lag.group(), "topic", lag.topic()));
    }

    private List<TopicLag> current() {
        CompletableFuture<List<TopicLag>> awaited;
        synchronized (this) {
            if (computation.isDone()) {
                computation = CompletableFuture.supplyAsync(
                        this::largest,
                        task -> Thread.ofPlatform()
                                .daemon()
                                .name("consumer-lag")
                                .start(task));
            }
            awaited = computation.copy();
        }
        latest = awaited.completeOnTimeout(latest, WAIT_MS_MAX, TimeUnit.MILLISECONDS)
                .join();
        return latest;
    }

    private List<TopicLag> largest() {
        List<TopicLag> lags = new ArrayList<>();
        try {
            states = groups.states();
            lag.of(groups.committed(), System.currentTimeMillis()).forEach((group, partitions) -> {
                Map<String, TopicLag> topics = new TreeMap<>();
                partitions.forEach(partition ->
                        topics.merge(partition.partition().topic(), ofPartition(group, partition), LagMetrics::sum));
                lags.addAll(topics.values());
            });
        } catch (IOException e) {
            LOG.warn("This scrape has no consumer lag, because the group coordinator does not answer", e);
        }
        return lags.stream()
                .sorted(Comparator.comparingLong(TopicLag::records).reversed())
                .limit(SAMPLES_MAX)
                .toList();
    }

    private static TopicLag ofPartition(String group, PartitionLag lag) {
        return new TopicLag(group, lag.partition().topic(), lag.records(), lag.behindMs());
    }

    private static TopicLag sum(TopicLag one, TopicLag other) {
        return new TopicLag(
                one.group(), one.topic(), one.records() + other.records(), Math.max(one.behindMs(), other.behindMs()));
    }
}
