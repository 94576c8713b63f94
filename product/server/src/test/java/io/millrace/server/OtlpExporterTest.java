package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.opentelemetry.proto.metrics.v1.Metric;
import io.opentelemetry.proto.metrics.v1.MetricsData;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class OtlpExporterTest {
    @TempDir
    Path data;

    private BrokerConfig config(String endpoint, String headers) {
        return BrokerConfig.of(
                Map.of(
                        "data.dir",
                        data.toString(),
                        "listen",
                        "127.0.0.1:0",
                        "console.listen",
                        "off",
                        "metrics.otlp.endpoint",
                        endpoint,
                        "metrics.otlp.headers",
                        headers,
                        "metrics.otlp.interval.ms",
                        "1000"),
                Map.of(),
                Map.of());
    }

    private static List<Metric> metrics(byte[] body) throws IOException {
        return MetricsData.parseFrom(body)
                .getResourceMetrics(0)
                .getScopeMetrics(0)
                .getMetricsList();
    }

    private static boolean reportsReady(Metric metric) {
        return metric.getName().equals("millrace_ready")
                && metric.getGauge().getDataPoints(0).getAsDouble() == 1;
    }

    @Test
    void exportsWithHeadersAndContinuesAfterAFailure() throws Exception {
        BlockingQueue<Map.Entry<String, byte[]>> exports = new LinkedBlockingQueue<>();
        HttpServer collector = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        collector.createContext("/v1/metrics", exchange -> {
            try (exchange;
                    var body = new GZIPInputStream(exchange.getRequestBody())) {
                exports.add(Map.entry(
                        String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")), body.readAllBytes()));
                exchange.sendResponseHeaders(503, -1);
            }
        });
        collector.start();
        try (var _ = BrokerServer.start(config(
                "http://127.0.0.1:" + collector.getAddress().getPort(), "Authorization=Basic%20Y+Q%2c%2541%24%=="))) {
            assertThat(exports.take().getKey()).isEqualTo("Basic Y+Q,%41$%==");
            List<Metric> exported;
            do {
                exported = metrics(exports.take().getValue());
            } while (exported.stream().noneMatch(OtlpExporterTest::reportsReady));
            assertThat(exported)
                    .anyMatch(metric -> metric.getName().equals("millrace_changes_total")
                            && metric.getSum().getIsMonotonic())
                    .anyMatch(metric -> metric.getName().equals("millrace_log_flush_seconds") && metric.hasHistogram())
                    .anyMatch(metric -> metric.getName().equals("jvm.memory.used"));
        } finally {
            collector.stop(0);
        }
    }

    @Test
    void rejectsInvalidSettingsWithoutShowingSecrets() {
        assertThatThrownBy(() -> config("localhost:4318", "")).hasMessageContaining("http or https URL");
        assertThatThrownBy(() -> config("http://localhost", "Bearer s3cret"))
                .hasMessageContaining("NAME=VALUE")
                .hasMessageNotContaining("s3cret");
        assertThatThrownBy(() -> config("http://localhost", "Authorization=s3cret%0D%0AHost:%20other"))
                .hasMessageContaining("printable ASCII")
                .hasMessageNotContaining("s3cret");
    }
}
