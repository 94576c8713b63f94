package io.millrace.connect.metrics;

import io.millrace.monitoring.metrics.export.PrometheusExposition;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Response;
import java.io.IOException;

/** Serves {@code /metrics} in the text format of Prometheus. Safe for any thread. */
@Path("/metrics")
public final class MetricsResource implements AutoCloseable {
    private final PrometheusExposition exposition;

    public MetricsResource(WorkerMetrics metrics) {
        exposition = new PrometheusExposition(metrics::collect);
    }

    @GET
    public Response scrape() throws IOException {
        return Response.ok(exposition.scrape(), PrometheusExposition.CONTENT_TYPE)
                .build();
    }

    @Override
    public void close() {
        exposition.close();
    }
}
