package io.millrace.monitoring.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.api.ClientSoftware;
import io.millrace.monitoring.telemetry.PushedMetrics.Family;
import io.millrace.monitoring.telemetry.PushedMetrics.Sample;
import io.millrace.monitoring.telemetry.PushedSample.Kind;
import io.millrace.monitoring.telemetry.PushedSample.Series;
import io.opentelemetry.proto.common.v1.AnyValue;
import io.opentelemetry.proto.common.v1.KeyValue;
import io.opentelemetry.proto.metrics.v1.Gauge;
import io.opentelemetry.proto.metrics.v1.Metric;
import io.opentelemetry.proto.metrics.v1.MetricsData;
import io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import io.opentelemetry.proto.metrics.v1.ScopeMetrics;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.TelemetryTooLargeException;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.junit.jupiter.api.Test;

/** Limits of what clients can store in the broker with their metrics. */
class PushedMetricsTest {
    private static final TelemetryClient CLIENT =
            new TelemetryClient(new Uuid(1, 2), "c", ClientSoftware.UNKNOWN, "127.0.0.1", 1);

    private final PushedMetrics pushed = new PushedMetrics();

    private static PushedSample sample(String family, Kind kind, double value) {
        return new PushedSample(new Series(family, List.of()), kind, value);
    }

    private static Family family(String name, boolean isCounter, double value) {
        return new Family(name, isCounter, List.of(new Sample(List.of(), value)));
    }

    @Test
    void addsUpIncreasesAndReplacesOtherValues() {
        Uuid client = CLIENT.instanceId();
        pushed.put(
                client,
                List.of(sample("a", Kind.INCREASE, 2), sample("b", Kind.TOTAL, 2), sample("c", Kind.GAUGE, 2)),
                100,
                0);
        pushed.put(client, List.of(sample("a", Kind.INCREASE, 3), sample("b", Kind.TOTAL, 3)), 100, 0);
        assertThat(pushed.families(99)).containsExactly(family("a", true, 5), family("b", true, 3));
        assertThat(pushed.families(100)).isEmpty();
    }

    @Test
    void dropsValuesBeyondTheLimitsOfAClientAndOfAllClients() {
        List<PushedSample> many = IntStream.range(0, PushedMetrics.SERIES_PER_CLIENT_MAX + 5)
                .mapToObj(i -> sample("f" + "x".repeat(190) + i, Kind.GAUGE, i))
                .toList();
        pushed.put(new Uuid(0, 1), many, 100, 0);
        assertThat(pushed.families(0)).hasSize(PushedMetrics.SERIES_PER_CLIENT_MAX);
        assertThat(pushed.droppedCount()).isEqualTo(5);
        for (int client = 2; client < 30; client++) {
            pushed.put(new Uuid(0, client), many, 100, 0);
        }
        assertThat(pushed.families(0).stream()
                        .mapToLong(family ->
                                (long) family.name().length() * family.samples().size())
                        .sum())
                .isBetween(PushedMetrics.CHARS_MAX - 200L, (long) PushedMetrics.CHARS_MAX);
        pushed.put(new Uuid(0, 99), many, 200, 100);
        assertThat(pushed.families(100)).hasSize(PushedMetrics.SERIES_PER_CLIENT_MAX);
    }

    @Test
    void convertsNamesThatPrometheusDoesNotAllow() throws IOException {
        MetricsData data = data("my.\"metric\"\n", "__name__", "v".repeat(1_000));
        for (CompressionType compression : CompressionType.values()) {
            assertThat(OtlpDecoder.decode(CLIENT, compress(data, compression), compression, 10_000))
                    .containsExactly(new PushedSample(
                            new Series(
                                    "kafka_client_my__metric__",
                                    List.of(
                                            "attribute_name__",
                                            "v".repeat(PrometheusNames.LENGTH_MAX),
                                            "client_id",
                                            "c",
                                            "client_instance_id",
                                            CLIENT.instanceId().toString())),
                            Kind.GAUGE,
                            7));
        }
    }

    @Test
    void rejectsSnappyBlockWithFalseSizeBeforeAllocatingIt() {
        ByteBuffer block = ByteBuffer.wrap(HexFormat.of().parseHex("80808080070061"));

        assertThatThrownBy(() -> OtlpDecoder.decode(CLIENT, block, CompressionType.SNAPPY, 10_000))
                .isInstanceOf(InvalidRecordException.class);
    }

    @Test
    void rejectsMetricsThatAreTooLargeAfterDecompressionOrUnreadable() throws IOException {
        ByteBuffer large = compress(data("m", "a", "v".repeat(10_000)), CompressionType.GZIP);
        assertThat(large.remaining()).isLessThan(200);
        assertThatThrownBy(() -> OtlpDecoder.decode(CLIENT, large, CompressionType.GZIP, 10_000))
                .isInstanceOf(TelemetryTooLargeException.class);
        for (CompressionType compression : CompressionType.values()) {
            assertThatThrownBy(() -> OtlpDecoder.decode(
                            CLIENT, ByteBuffer.wrap(new byte[] {1, 2, 3, 4, 5, 6, 7, 8, 9}), compression, 10_000))
                    .as(compression.name)
                    .isInstanceOf(InvalidRecordException.class);
        }
    }

    private static ByteBuffer compress(MetricsData data, CompressionType type) throws IOException {
        var bytes = new ByteBufferOutputStream(512);
        try (OutputStream out = Compression.of(type).build().wrapForOutput(bytes, RecordBatch.CURRENT_MAGIC_VALUE)) {
            data.writeTo(out);
        }
        return bytes.buffer().flip();
    }

    private static MetricsData data(String metric, String attribute, String value) {
        NumberDataPoint point = NumberDataPoint.newBuilder()
                .setAsInt(7)
                .addAttributes(KeyValue.newBuilder()
                        .setKey(attribute)
                        .setValue(AnyValue.newBuilder().setStringValue(value)))
                .build();
        return MetricsData.newBuilder()
                .addResourceMetrics(ResourceMetrics.newBuilder()
                        .addScopeMetrics(ScopeMetrics.newBuilder()
                                .addMetrics(Metric.newBuilder()
                                        .setName(metric)
                                        .setGauge(Gauge.newBuilder().addDataPoints(point)))))
                .build();
    }
}
