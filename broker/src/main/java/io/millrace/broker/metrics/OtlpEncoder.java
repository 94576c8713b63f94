package io.millrace.broker.metrics;

import io.millrace.broker.metrics.MetricFamily.Sample;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.AnyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.KeyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.AggregationTemporality;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Histogram;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.HistogramDataPoint;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ScopeMetrics;

/**
 * Converts a scrape to OpenTelemetry's Protobuf messages, which {@code kafka-clients} contains. {@code MetricsData} has
 * the same encoding as the body of an export request.
 *
 * @param startNanos since 1970, when the counters were zero
 */
record OtlpEncoder(long startNanos, long nowNanos) {
    private static final AggregationTemporality CUMULATIVE = AggregationTemporality.AGGREGATION_TEMPORALITY_CUMULATIVE;

    /** @param resource names and values of the broker's attributes in turn */
    byte[] encode(List<String> resource, List<MetricFamily> families) {
        ScopeMetrics.Builder scope = ScopeMetrics.newBuilder();
        families.stream()
                .filter(family -> !family.samples().isEmpty())
                .forEach(family -> scope.addMetrics(metric(family)));
        ResourceMetrics.Builder metrics = ResourceMetrics.newBuilder().addScopeMetrics(scope);
        metrics.getResourceBuilder().addAllAttributes(attributes(resource));
        return MetricsData.newBuilder().addResourceMetrics(metrics).build().toByteArray();
    }

    private Metric metric(MetricFamily family) {
        Metric.Builder metric = Metric.newBuilder().setName(family.name()).setDescription(family.help());
        switch (family.type()) {
            case GAUGE -> metric.getGaugeBuilder().addAllDataPoints(numbers(family));
            case COUNTER ->
                metric.getSumBuilder()
                        .setIsMonotonic(true)
                        .setAggregationTemporality(CUMULATIVE)
                        .addAllDataPoints(numbers(family));
            case HISTOGRAM -> metric.setHistogram(histogram(family));
        }
        return metric.build();
    }

    private List<NumberDataPoint> numbers(MetricFamily family) {
        return family.samples().stream()
                .map(sample -> NumberDataPoint.newBuilder()
                        .setStartTimeUnixNano(startNanos)
                        .setTimeUnixNano(nowNanos)
                        .addAllAttributes(attributes(sample.labels()))
                        .setAsDouble(number(sample.value()))
                        .build())
                .toList();
    }

    /** Relies on the order of {@link MetricsText#buckets}. Unlike those of Prometheus, OTLP's buckets are not cumulative. */
    private Histogram histogram(MetricFamily family) {
        Histogram.Builder histogram = Histogram.newBuilder().setAggregationTemporality(CUMULATIVE);
        HistogramDataPoint.Builder point = HistogramDataPoint.newBuilder();
        for (Sample sample : family.samples()) {
            switch (sample.suffix()) {
                case "_bucket" -> {
                    long cumulative = Long.parseLong(sample.value());
                    point.addBucketCounts(cumulative - point.getCount()).setCount(cumulative);
                    double bound = number(sample.labels().getLast());
                    if (Double.isFinite(bound)) {
                        point.addExplicitBounds(bound);
                    }
                }
                case "_sum" -> point.setSum(number(sample.value()));
                default -> {
                    histogram.addDataPoints(point.setStartTimeUnixNano(startNanos)
                            .setTimeUnixNano(nowNanos)
                            .addAllAttributes(attributes(sample.labels())));
                    point = HistogramDataPoint.newBuilder();
                }
            }
        }
        return histogram.build();
    }

    private static double number(String text) {
        return Double.parseDouble(text.replace("Inf", "Infinity"));
    }

    private static List<KeyValue> attributes(List<String> labels) {
        List<KeyValue> attributes = new ArrayList<>();
        for (int i = 0; i < labels.size(); i += 2) {
            attributes.add(KeyValue.newBuilder()
                    .setKey(labels.get(i))
                    .setValue(AnyValue.newBuilder().setStringValue(labels.get(i + 1)))
                    .build());
        }
        return attributes;
    }
}
