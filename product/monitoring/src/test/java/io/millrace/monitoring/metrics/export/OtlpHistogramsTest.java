package io.millrace.monitoring.metrics.export;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.monitoring.metrics.MetricFamilies;
import io.opentelemetry.proto.metrics.v1.MetricsData;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class OtlpHistogramsTest {
    @Test
    void encodesBucketsWithoutAccumulatingThem() throws IOException {
        MetricsData.Builder request = MetricsData.newBuilder();
        request.addResourceMetricsBuilder().addScopeMetricsBuilder();
        MetricFamilies latency = new MetricFamilies().histogram("latency", "Latency.");
        latency.buckets("api", "Fetch", List.of(1_000L, 2_000L), List.of(9L, 9L, 9L), 1);
        latency.buckets("api", "Produce", List.of(1_000L, 2_000L), List.of(3L, 0L, 2L), 500_000_000);

        var point = MetricsData.parseFrom(
                        new OtlpHistograms(1).addTo(request.build().toByteArray(), latency.families(), 2))
                .getResourceMetrics(0)
                .getScopeMetrics(0)
                .getMetrics(0)
                .getHistogram()
                .getDataPoints(1);

        assertThat(point.getBucketCountsList()).containsExactly(3L, 0L, 2L);
        assertThat(point.getExplicitBoundsList()).containsExactly(0.001, 0.002);
        assertThat(point.getCount()).isEqualTo(5);
        assertThat(point.getSum()).isEqualTo(0.5);
    }
}
