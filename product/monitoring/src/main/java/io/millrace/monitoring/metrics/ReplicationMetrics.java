package io.millrace.monitoring.metrics;

import io.millrace.insight.activity.PartitionStates;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.TopicImage;
import io.millrace.replication.Replicas;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.LogPosition;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToLongFunction;

/** The state of the cluster's partitions. */
record ReplicationMetrics(MetadataLog metadata, Replicas replicas) implements MetricsSource {
    @Override
    public void addTo(MetricFamilies metrics) {
        PartitionStates states = PartitionStates.of(metadata.image(), replicas);
        metrics.gauge(
                        "millrace_partitions_under_replicated",
                        "Partitions led by this broker with a replica that is not in sync.")
                .sample(states.underReplicated());
        metrics.gauge(
                        "millrace_partitions_under_min_isr",
                        "Partitions led by this broker with fewer in-sync replicas than min.insync.replicas.")
                .sample(states.underMinInSync());
        metrics.gauge("millrace_partitions_without_leader", "Partitions of the cluster that have no leader.")
                .sample(states.withoutLeader());
        metrics.gauge(
                "millrace_topic_unstable_records",
                "Offsets that read_committed consumers cannot read yet because of an open transaction.");
        TopTopics.add(metrics, sums(this::unstableOffsets));
    }

    private long unstableOffsets(Partition partition) {
        if (partition.leader() != replicas.brokerId()) {
            return 0;
        }
        LogPosition committed = partition.highWatermark();
        return committed.offset() - partition.lastStable(committed).offset();
    }

    /** Adds up a value of the partitions on this broker by topic. */
    private Map<String, Long> sums(ToLongFunction<Partition> value) {
        Map<String, Long> sums = new HashMap<>();
        for (TopicImage topic : metadata.image().topics().values()) {
            long sum = 0;
            for (int index = 0; index < topic.partitions().size(); index++) {
                Partition partition = replicas.partition(topic.name(), index);
                sum += partition == null ? 0 : value.applyAsLong(partition);
            }
            if (sum > 0) {
                sums.put(topic.name(), sum);
            }
        }
        return sums;
    }
}
