package io.millrace.monitoring.metrics;

import io.millrace.queues.share.DeadLetterCounts;
import io.millrace.queues.share.SharePartitions;
import io.millrace.queues.share.SharePartitions.GroupTopic;
import io.millrace.queues.share.ShareRecordCounts;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * Records of share groups in the partitions that this broker leads, by group and topic. Only the pairs with the most records are reported.
 */
record ShareGroupMetrics(SharePartitions partitions) implements MetricsSource {
    private static final int SAMPLES_MAX = 1_000;

    @Override
    public void addTo(MetricFamilies metrics) {
        List<Map.Entry<GroupTopic, ShareRecordCounts>> largest = partitions.counts().entrySet().stream()
                .sorted(Comparator.comparingLong((Map.Entry<GroupTopic, ShareRecordCounts> entry) ->
                                entry.getValue().locked() + entry.getValue().waiting())
                        .reversed())
                .limit(SAMPLES_MAX)
                .toList();
        metrics.gauge(
                "millrace_share_group_locked_records",
                "Records that members of a share group are processing, for partitions that this broker leads.");
        add(metrics, largest, ShareRecordCounts::locked);
        metrics.gauge(
                "millrace_share_group_waiting_records",
                "Records that wait for a member of a share group, for partitions that this broker leads.");
        add(metrics, largest, ShareRecordCounts::waiting);
        DeadLetterCounts letters = partitions.deadLetterCounts();
        metrics.counter(
                "millrace_share_group_dead_letters_total",
                "Records for dead-letter topics: written, written without their contents (incomplete), or dropped."
                        + " Also attempts to write them that the topic has refused.");
        metrics.sample(letters.written().sum(), "result", "written");
        metrics.sample(letters.incomplete().sum(), "result", "incomplete");
        metrics.sample(letters.dropped().sum(), "result", "dropped");
        metrics.sample(letters.refused().sum(), "result", "refused");
        metrics.counter(
                "millrace_share_group_deleted_records_total",
                "Offsets that retention or a purge has deleted before a share group finished them.");
        metrics.sample(letters.deleted().sum());
    }

    private static void add(
            MetricFamilies metrics,
            List<Map.Entry<GroupTopic, ShareRecordCounts>> counts,
            ToLongFunction<ShareRecordCounts> value) {
        for (Map.Entry<GroupTopic, ShareRecordCounts> entry : counts) {
            metrics.sample(
                    value.applyAsLong(entry.getValue()),
                    "group",
                    entry.getKey().group(),
                    "topic",
                    entry.getKey().topic());
        }
    }
}
