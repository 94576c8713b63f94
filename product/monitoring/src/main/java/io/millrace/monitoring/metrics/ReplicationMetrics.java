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

/** Traffic of topics, and the state of the cluster's partitions. */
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
        metrics.counter("millrace_topic_received_bytes_total", "Bytes of records from producers.");
        TopTopics.add(metrics, sums(partition -> partition.traffic().receivedBytes()));
        metrics.counter("millrace_topic_received_records_total", "Records from producers.");
        TopTopics.add(metrics, sums(partition -> partition.traffic().receivedRecords()));
        metrics.counter(
                "millrace_topic_schema_rejected_records_total",
                "Records that have failed schema validation, without the valid records of their batches.");
        TopTopics.add(metrics, sums(partition -> partition.traffic().schemaRejections()));
        metrics.counter("millrace_topic_sent_bytes_total", "Bytes of records sent to consumers.");
        TopTopics.add(metrics, sums(partition -> partition.traffic().sentBytes()));
        metrics.counter(
                "millrace_topic_sent_records_total",
                "Offsets sent to consumers, including markers and compacted records.");
        TopTopics.add(metrics, sums(partition -> partition.traffic().sentRecords()));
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
