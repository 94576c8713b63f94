package io.millrace.monitoring.telemetry;

import io.millrace.monitoring.telemetry.PushedSample.Kind;
import io.millrace.monitoring.telemetry.PushedSample.Series;
import io.millrace.protocol.SnappyBlocks;
import io.opentelemetry.proto.common.v1.AnyValue;
import io.opentelemetry.proto.common.v1.KeyValue;
import io.opentelemetry.proto.metrics.v1.AggregationTemporality;
import io.opentelemetry.proto.metrics.v1.Metric;
import io.opentelemetry.proto.metrics.v1.MetricsData;
import io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.TelemetryTooLargeException;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Reads the metrics of a push, which are a compressed {@code MetricsData} message of the OpenTelemetry protocol. Kafka's clients send gauges
 * and sums; other types are ignored. Pure.
 */
final class OtlpDecoder {
    private static final int LABELS_MAX = 20;
    private static final String CLIENT_ID = "client_id";
    private static final String CLIENT_INSTANCE_ID = "client_instance_id";

    private final TelemetryClient client;
    private final List<PushedSample> samples = new ArrayList<>();

    private OtlpDecoder(TelemetryClient client) {
        this.client = client;
    }

    /**
     * @param bytesMax size of the message after decompression
     * @throws TelemetryTooLargeException if it is larger
     * @throws InvalidRecordException if it cannot be read
     */
    static List<PushedSample> decode(
            TelemetryClient client, ByteBuffer metrics, CompressionType compression, int bytesMax) {
        OtlpDecoder decoder = new OtlpDecoder(client);
        try {
            MetricsData.parseFrom(decompress(metrics, compression, bytesMax))
                    .getResourceMetricsList()
                    .forEach(decoder::add);
        } catch (TelemetryTooLargeException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            // Each compression library has its own exceptions for corrupt data.
            throw new InvalidRecordException("Cannot read the metrics of client " + client.clientId() + ": " + e, e);
        }
        return decoder.samples;
    }

    private static byte[] decompress(ByteBuffer metrics, CompressionType compression, int bytesMax) throws IOException {
        if (compression == CompressionType.SNAPPY) {
            checkSnappyBlocks(metrics, bytesMax);
        }
        try (InputStream in = Compression.of(compression)
                .build()
                .wrapForInput(metrics.duplicate(), RecordBatch.CURRENT_MAGIC_VALUE, BufferSupplier.create())) {
            byte[] bytes = in.readNBytes(bytesMax);
            if (bytes.length == bytesMax && in.read() >= 0) {
                throw tooLarge(bytesMax);
            }
            return bytes;
        }
    }

    /** The decompressor allocates what a block claims. */
    private static void checkSnappyBlocks(ByteBuffer metrics, int bytesMax) throws IOException {
        SnappyBlocks blocks = new SnappyBlocks(metrics, metrics.position());
        while (blocks.next()) {
            if (blocks.decompressedSize() < 0) {
                throw new IOException("A Snappy block has an invalid size");
            }
            if (blocks.decompressedSize() > bytesMax) {
                throw tooLarge(bytesMax);
            }
        }
    }

    private static TelemetryTooLargeException tooLarge(int bytesMax) {
        return new TelemetryTooLargeException("The metrics of client have more than " + bytesMax + " bytes");
    }

    private void add(ResourceMetrics resource) {
        List<KeyValue> attributes = resource.getResource().getAttributesList();
        resource.getScopeMetricsList()
                .forEach(scope -> scope.getMetricsList().forEach(metric -> add(metric, attributes)));
    }

    private void add(Metric metric, List<KeyValue> resource) {
        if (metric.hasGauge()) {
            add(metric, Kind.GAUGE, metric.getGauge().getDataPointsList(), resource);
        } else if (metric.hasSum()) {
            boolean isIncrease =
                    metric.getSum().getAggregationTemporality() == AggregationTemporality.AGGREGATION_TEMPORALITY_DELTA;
            Kind counter = isIncrease ? Kind.INCREASE : Kind.TOTAL;
            add(
                    metric,
                    metric.getSum().getIsMonotonic() ? counter : Kind.GAUGE,
                    metric.getSum().getDataPointsList(),
                    resource);
        }
    }

    private void add(Metric metric, Kind kind, List<NumberDataPoint> points, List<KeyValue> resource) {
        String family = PrometheusNames.family(metric.getName(), kind != Kind.GAUGE);
        for (NumberDataPoint point : points) {
            double value = point.hasAsInt() ? point.getAsInt() : point.getAsDouble();
            samples.add(new PushedSample(new Series(family, labels(resource, point.getAttributesList())), kind, value));
        }
    }

    private List<String> labels(List<KeyValue> resource, List<KeyValue> point) {
        Map<String, String> labels = new TreeMap<>();
        add(labels, point);
        add(labels, resource);
        labels.put(CLIENT_ID, PrometheusNames.shorten(client.clientId()));
        labels.put(CLIENT_INSTANCE_ID, client.instanceId().toString());
        List<String> inTurn = new ArrayList<>(2 * labels.size());
        labels.forEach((name, value) -> {
            inTurn.add(name);
            inTurn.add(value);
        });
        return inTurn;
    }

    private static void add(Map<String, String> labels, List<KeyValue> attributes) {
        for (KeyValue attribute : attributes) {
            if (labels.size() < LABELS_MAX) {
                labels.putIfAbsent(
                        PrometheusNames.label(attribute.getKey()), PrometheusNames.shorten(text(attribute.getValue())));
            }
        }
    }

    private static String text(AnyValue value) {
        return switch (value.getValueCase()) {
            case STRING_VALUE -> value.getStringValue();
            case INT_VALUE -> Long.toString(value.getIntValue());
            case DOUBLE_VALUE -> Double.toString(value.getDoubleValue());
            case BOOL_VALUE -> Boolean.toString(value.getBoolValue());
            default -> "";
        };
    }
}
