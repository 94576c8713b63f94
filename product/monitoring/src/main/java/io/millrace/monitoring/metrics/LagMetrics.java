package io.millrace.monitoring.metrics;

import io.millrace.insight.lag.ConsumerLag;
import io.millrace.insight.lag.CoordinatedGroups;
import io.millrace.insight.lag.GroupPositionReader;
import io.millrace.insight.lag.LagTotal;
import io.millrace.monitoring.metrics.GroupOffsetMetrics.TopicOffsets;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;

/**
 * Lag of the groups that this broker coordinates, by group and topic. Only the pairs with the largest lag are
 * reported, so that their number is bounded.
 * A total that lacks a partition is left out.
 */
final class LagMetrics implements MetricsSource {

    private static final int SAMPLES_MAX = 1_000;
    private static final double MS_PER_SECOND = 1_000;

    private final BackgroundValue<Lags> value;

    LagMetrics(CoordinatedGroups groups, ConsumerLag lag, int offsetsMax) {
        this.value = new BackgroundValue<>(
                "consumer lag",
                () -> largest(groups, lag, offsetsMax),
                task -> Thread.ofPlatform().daemon().name("consumer-lag").start(task),
                () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    }

    /** @param hasOffsets whether the group has an offset in any partition of the topic */
    private record TopicLag(String group, String topic, LagTotal total, boolean hasOffsets) {}

    private record Lags(
            List<TopicLag> topics, Map<String, String> states, GroupOffsetMetrics offsets, boolean isComplete) {}

    @Override
    public void addTo(MetricFamilies metrics) {
        Optional<BackgroundValue.Result<Lags>> latest = value.get();
        metrics.gauge(
                        "millrace_consumer_lag_complete",
                        "1 if this broker knows the lag of all its groups. Otherwise the unknown values are absent.")
                .sample(latest.filter(result -> result.value().isComplete()).isPresent() ? 1 : 0);
        latest.ifPresent(result -> {
            metrics.gauge("millrace_consumer_lag_age_seconds", "Time since the reported lag was measured.")
                    .sample(value.ageMs(result) / MS_PER_SECOND);
            add(metrics, result.value().topics(), result.value().states());
            result.value().offsets().addTo(metrics);
        });
    }

    private static void add(MetricFamilies metrics, List<TopicLag> lags, Map<String, String> states) {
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
                .filter(lag -> lag.hasOffsets() && lag.total().unknown() == 0)
                .forEach(lag -> metrics.sample(lag.total().records(), "group", lag.group(), "topic", lag.topic()));
        metrics.gauge(
                "millrace_consumer_uncommitted_partitions",
                "Assigned partitions with records in which a group has no offset. Its lag does not include them.");
        lags.stream()
                .filter(lag -> lag.total().unknown() == 0)
                .forEach(lag -> metrics.sample(lag.total().leftOut(), "group", lag.group(), "topic", lag.topic()));
        metrics.gauge(
                "millrace_consumer_lag_seconds",
                "Age of the next unread record of a group, in the partition where it is highest.");
        lags.stream()
                .filter(lag -> lag.hasOffsets() && lag.total().behindMs() != ConsumerLag.UNKNOWN)
                .forEach(lag -> metrics.sample(
                        lag.total().behindMs() / MS_PER_SECOND, "group", lag.group(), "topic", lag.topic()));
    }

    private static Lags largest(CoordinatedGroups groups, ConsumerLag lag, int offsetsMax) throws IOException {
        CoordinatedGroups.Listing listing = groups.list(_ -> true);
        List<TopicLag> lags = new ArrayList<>();
        List<TopicOffsets> offsets = new ArrayList<>();
        Set<String> shareGroups = listing.groups().stream()
                .filter(GroupPositionReader::isShare)
                .map(ListedGroup::groupId)
                .collect(Collectors.toSet());
        for (var group : lag.of(listing.positions(), System.currentTimeMillis()).entrySet()) {
            LagTotal.byTopic(group.getValue()).forEach((topic, partitions) -> {
                var committed = partitions.stream()
                        .filter(each -> each.committed() >= 0)
                        .toList();
                lags.add(new TopicLag(group.getKey(), topic, LagTotal.of(partitions), !committed.isEmpty()));
                if (!committed.isEmpty() && !shareGroups.contains(group.getKey())) {
                    offsets.add(new TopicOffsets(group.getKey(), committed));
                }
            });
        }
        Comparator<LagTotal> size = Comparator.comparingLong(LagTotal::records).thenComparingLong(LagTotal::leftOut);
        return new Lags(
                lags.stream()
                        .sorted(Comparator.comparing(TopicLag::total, size.reversed()))
                        .limit(SAMPLES_MAX)
                        .toList(),
                listing.groups().stream()
                        .collect(Collectors.toMap(ListedGroup::groupId, ListedGroup::groupState, (one, _) -> one)),
                GroupOffsetMetrics.of(offsets, listing.members(), offsetsMax),
                listing.isComplete()
                        && lags.stream().noneMatch(each -> each.total().behindMs() == ConsumerLag.UNKNOWN));
    }
}
