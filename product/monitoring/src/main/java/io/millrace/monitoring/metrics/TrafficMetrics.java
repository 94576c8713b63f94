package io.millrace.monitoring.metrics;

import io.millrace.metadata.MetadataLog;
import io.millrace.replication.Replicas;
import io.millrace.replication.partition.PartitionTraffic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * Counts the records of clients, by topic and for the whole broker. The counters keep the traffic of partitions that have left the broker,
 * because Prometheus takes a counter that falls for a restart, and would show its whole value as new traffic.
 */
final class TrafficMetrics implements MetricsSource {
    private final MetadataLog metadata;
    private final Replicas replicas;
    private final List<Count> counts = List.of(
            new Count("received_bytes_total", "Bytes of records from producers.", PartitionTraffic::receivedBytes),
            new Count("received_records_total", "Records from producers.", PartitionTraffic::receivedRecords),
            new Count(
                    "schema_rejected_records_total",
                    "Records that have failed schema validation, without the valid records of their batches.",
                    PartitionTraffic::schemaRejections),
            new Count("sent_bytes_total", "Bytes of records sent to consumers.", PartitionTraffic::sentBytes),
            new Count(
                    "sent_records_total",
                    "Offsets sent to consumers, including markers and compacted records.",
                    PartitionTraffic::sentRecords));

    /** The topic of each partition that this broker had at the last scrape. */
    private Map<PartitionTraffic, String> known = Map.of();

    TrafficMetrics(MetadataLog metadata, Replicas replicas) {
        this.metadata = metadata;
        this.replicas = replicas;
    }

    @Override
    public synchronized void addTo(MetricFamilies metrics) {
        Map<PartitionTraffic, String> present = new HashMap<>();
        replicas.partitions()
                .forEach(partition ->
                        present.put(partition.traffic(), partition.id().topic()));
        Set<String> topics = metadata.image().topics().keySet();
        for (Count count : counts) {
            known.forEach((traffic, topic) -> {
                if (!present.containsKey(traffic)) {
                    count.keep(topic, traffic);
                }
            });
            count.addTo(metrics, present, topics);
        }
        known = present;
    }

    private static final class Count {
        private final String name;
        private final String help;
        private final ToLongFunction<PartitionTraffic> value;
        private final Map<String, Long> departedByTopic = new HashMap<>();
        private long departed;

        Count(String name, String help, ToLongFunction<PartitionTraffic> value) {
            this.name = name;
            this.help = help;
            this.value = value;
        }

        void keep(String topic, PartitionTraffic traffic) {
            long last = value.applyAsLong(traffic);
            departedByTopic.merge(topic, last, Long::sum);
            departed += last;
        }

        void addTo(MetricFamilies metrics, Map<PartitionTraffic, String> present, Set<String> topics) {
            departedByTopic.keySet().retainAll(topics);
            Map<String, Long> sums = new HashMap<>(departedByTopic);
            long total = departed;
            for (var partition : present.entrySet()) {
                long count = value.applyAsLong(partition.getKey());
                sums.merge(partition.getValue(), count, Long::sum);
                total += count;
            }
            sums.entrySet().removeIf(sum -> sum.getValue() == 0 || !topics.contains(sum.getKey()));
            metrics.counter("millrace_topic_" + name, help);
            TopTopics.add(metrics, sums);
            metrics.counter("millrace_broker_" + name, help + " The total of all topics.")
                    .sample(total);
        }
    }
}
