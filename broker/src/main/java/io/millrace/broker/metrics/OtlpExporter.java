package io.millrace.broker.metrics;

import java.io.IOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPOutputStream;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends all metrics to an OpenTelemetry collector over HTTP, on a virtual thread. A failed export is not repeated:
 * counters are cumulative, so the next one includes it.
 */
public final class OtlpExporter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OtlpExporter.class);
    private static final int TIMEOUT_MS = 10_000;

    private final OtlpSettings settings;
    private final BrokerMetrics metrics;
    private final List<String> resource;
    private final long startNanos = epochNanos();
    private final CountDownLatch closed = new CountDownLatch(1);
    private String lastProblem = "";

    public OtlpExporter(OtlpSettings settings, BrokerMetrics metrics, Uuid clusterId, int brokerId) {
        this.settings = settings;
        this.metrics = metrics;
        this.resource = List.of("service.name", "millrace", "service.instance.id", clusterId + "-" + brokerId);
    }

    public void start() {
        Thread.ofVirtual().name("otlp").start(this::exportUntilClosed);
    }

    private static long epochNanos() {
        return TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
    }

    private void exportUntilClosed() {
        try {
            while (!closed.await(settings.intervalMs(), TimeUnit.MILLISECONDS)) {
                export();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void export() {
        try {
            send(new OtlpEncoder(startNanos, epochNanos())
                    .encode(resource, metrics.collect().families()));
            if (!lastProblem.isEmpty()) {
                LOG.info("Metrics reach {} again", settings.endpoint());
            }
            lastProblem = "";
        } catch (IOException | RuntimeException e) {
            if (!lastProblem.equals(e.toString()) && closed.getCount() > 0) {
                LOG.warn(
                        "Cannot export metrics to {}: {}. Check metrics.otlp.endpoint and metrics.otlp.headers. The collector must accept OTLP over HTTP, usually on port 4318",
                        settings.endpoint(),
                        e.toString());
            }
            lastProblem = e.toString();
        }
    }

    private void send(byte[] body) throws IOException {
        HttpURLConnection http = (HttpURLConnection) settings.endpoint().toURL().openConnection();
        try {
            http.setConnectTimeout(TIMEOUT_MS);
            http.setReadTimeout(TIMEOUT_MS);
            http.setInstanceFollowRedirects(false);
            http.setDoOutput(true);
            settings.headers().forEach((name, value) -> http.setRequestProperty(name, value.value()));
            http.setRequestProperty("Content-Type", "application/x-protobuf");
            http.setRequestProperty("Content-Encoding", "gzip");
            try (OutputStream out = new GZIPOutputStream(http.getOutputStream())) {
                out.write(body);
            }
            if (http.getResponseCode() / 100 != 2) {
                throw new IOException("HTTP status " + http.getResponseCode());
            }
        } finally {
            http.disconnect();
        }
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
