package io.millrace.monitoring.metrics;

import io.millrace.api.report.RackRow;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** The bytes between racks. A broker without a rack has no such metrics. */
record RackMetrics(List<RackRow> rows) implements MetricsSource {
    @Override
    public void addTo(MetricFamilies metrics) {
        if (rows.isEmpty()) {
            return;
        }
        metrics.counter(
                "millrace_topic_cross_rack_bytes_total",
                "Bytes of records that this broker has sent to other racks, by cause.");
        add(metrics, RackRow::replicatedBytes, "cause", "replication");
        add(metrics, RackRow::fetchedBytes, "cause", "fetch");
        metrics.counter(
                "millrace_topic_unknown_rack_bytes_total",
                "Bytes of records from and to clients whose rack is unknown, by cause. Producers never name theirs.");
        add(metrics, RackRow::unknownProducedBytes, "cause", "produce");
        add(metrics, RackRow::unknownFetchedBytes, "cause", "fetch");
        metrics.counter(
                "millrace_topic_bucket_transport_bytes_total",
                "Bytes of records that followers were sent through the bucket.");
        add(metrics, RackRow::bucketBytes);
    }

    private void add(MetricFamilies metrics, ToLongFunction<RackRow> bytes, String... labels) {
        TopTopics.add(metrics, rows.stream().collect(Collectors.toMap(RackRow::topic, bytes::applyAsLong)), labels);
    }
}
