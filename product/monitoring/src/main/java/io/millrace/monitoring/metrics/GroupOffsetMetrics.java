package io.millrace.monitoring.metrics;

import io.millrace.insight.lag.ConsumerLag.PartitionLag;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * Reports the committed offsets of groups in single partitions, up to a limit. A group has either all its offsets in a topic or none, so a sum
 * over a topic lacks no partition.
 *
 * @param leftOut number of offsets that exceed the limit
 * @param members by group
 */
record GroupOffsetMetrics(List<TopicOffsets> chosen, long leftOut, Map<String, Integer> members)
        implements MetricsSource {
    /** The partitions of one topic in which a group has an offset. */
    record TopicOffsets(String group, List<PartitionLag> partitions) {
        long behind() {
            return partitions.stream().mapToLong(GroupOffsetMetrics::behind).sum();
        }
    }

    /** Prefers the groups that are furthest behind. */
    static GroupOffsetMetrics of(List<TopicOffsets> all, Map<String, Integer> members, int offsetsMax) {
        List<TopicOffsets> chosen = new ArrayList<>();
        long room = offsetsMax;
        long leftOut = 0;
        for (TopicOffsets topic : all.stream()
                .filter(each -> each.partitions().stream().allMatch(PartitionLag::isKnown))
                .sorted(Comparator.comparingLong(TopicOffsets::behind)
                        .reversed()
                        .thenComparing(TopicOffsets::group))
                .toList()) {
            int count = topic.partitions().size();
            if (count <= room) {
                chosen.add(topic);
                room -= count;
            } else {
                leftOut += count;
            }
        }
        return new GroupOffsetMetrics(chosen, leftOut, members);
    }

    private static long behind(PartitionLag lag) {
        return lag.range().end() - lag.committed();
    }

    @Override
    public void addTo(MetricFamilies metrics) {
        metrics.gauge(
                        "millrace_consumer_offsets_without_metrics",
                        "Committed offsets of this broker's groups that have no series because of metrics.partitions.max.")
                .sample(leftOut);
        metrics.gauge(
                "millrace_consumer_committed_offset", "Committed offset of a group that this broker coordinates.");
        addEach(metrics, PartitionLag::committed);
        metrics.gauge(
                "millrace_consumer_offsets_behind",
                "High watermark minus committed offset, as Kafka's tools show the lag. It includes markers and deleted records.");
        addEach(metrics, GroupOffsetMetrics::behind);
        metrics.gauge("millrace_consumer_group_members", "Members of a group whose committed offsets have series.");
        chosen.stream()
                .map(TopicOffsets::group)
                .distinct()
                .filter(members::containsKey)
                .forEach(group -> metrics.sample("group", group, members.getOrDefault(group, 0)));
    }

    private void addEach(MetricFamilies metrics, ToLongFunction<PartitionLag> value) {
        for (TopicOffsets topic : chosen) {
            for (PartitionLag lag : topic.partitions()) {
                metrics.sample(
                        value.applyAsLong(lag),
                        "group",
                        topic.group(),
                        "topic",
                        lag.partition().topic(),
                        "partition",
                        Integer.toString(lag.partition().partition()));
            }
        }
    }
}
