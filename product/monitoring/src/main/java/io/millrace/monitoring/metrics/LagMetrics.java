package io.millrace.monitoring.metrics;

import io.millrace.monitoring.lag.ConsumerLag;
import io.millrace.monitoring.lag.ConsumerLag.PartitionLag;
import io.millrace.monitoring.lag.CoordinatedGroups;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lag of the groups that this broker coordinates, by group and topic. Only the pairs with the largest lag are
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

    /**
     * @param behindMs the largest of the topic's partitions
     * @param hasOffsets whether the group has an offset in any partition of the topic
     * @param leftOut number of partitions with records but without an offset
     */
    private record TopicLag(String group, String topic, long records, long behindMs, boolean hasOffsets, int leftOut) {}

    @Override
    public void addTo(MetricFamilies metrics) {
        List<TopicLag> lags = current();
        metrics.gauge(
                "millrace_consumer_group_state", "1 for the present state of a group with offsets or partitions.");
        lags.stream()
                .map(TopicLag::group)
                .distinct()
                .forEach(group -> metrics.sample(1, "group", group, "state", states.getOrDefault(group, "Unknown")));
        metrics.gauge(
                "millrace_consumer_lag_records",
                "Records that a consumer, share or streams group has not consumed, for groups that this broker coordinates.");
        lags.stream()
                .filter(TopicLag::hasOffsets)
                .forEach(lag -> metrics.sample(lag.records(), "group", lag.group(), "topic", lag.topic()));
        metrics.gauge(
                "millrace_consumer_uncommitted_partitions",
                "Assigned partitions with records in which a group has no offset. Its lag does not include them.");
        lags.forEach(lag -> metrics.sample(lag.leftOut(), "group", lag.group(), "topic", lag.topic()));
        metrics.gauge(
                "millrace_consumer_lag_seconds",
                "Time since the oldest record that a group has not consumed was written.");
        lags.stream()
                .filter(lag -> lag.hasOffsets() && lag.behindMs() != ConsumerLag.UNKNOWN)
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
            List<ListedGroup> listed = groups.list();
            states = listed.stream()
                    .collect(Collectors.toMap(ListedGroup::groupId, ListedGroup::groupState, (one, _) -> one));
            lag.of(groups.positions().of(listed), System.currentTimeMillis()).forEach((group, partitions) -> {
                Map<String, TopicLag> topics = new TreeMap<>();
                partitions.forEach(partition ->
                        topics.merge(partition.partition().topic(), ofPartition(group, partition), LagMetrics::sum));
                lags.addAll(topics.values());
            });
        } catch (IOException e) {
            LOG.warn("This scrape has no consumer lag, because the group coordinator does not answer", e);
        }
        return lags.stream()
                .sorted(Comparator.comparingLong(TopicLag::records)
                        .thenComparingInt(TopicLag::leftOut)
                        .reversed())
                .limit(SAMPLES_MAX)
                .toList();
    }

    private static TopicLag ofPartition(String group, PartitionLag lag) {
        return new TopicLag(
                group,
                lag.partition().topic(),
                lag.records(),
                lag.behindMs(),
                lag.committed() >= 0,
                lag.isLeftOut() ? 1 : 0);
    }

    private static TopicLag sum(TopicLag one, TopicLag other) {
        return new TopicLag(
                one.group(),
                one.topic(),
                one.records() + other.records(),
                Math.max(one.behindMs(), other.behindMs()),
                one.hasOffsets() || other.hasOffsets(),
                one.leftOut() + other.leftOut());
    }
}
