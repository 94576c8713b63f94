package io.millrace.broker.load;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.codec.ControllerRequestCodec;
import io.millrace.metadata.load.LoadReport;
import io.millrace.metadata.load.LoadReports;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends this broker's load to the active controller, one report at a time. One thread calls {@link #tick}, which does not block. */
public final class LoadReporter {
    private static final Logger LOG = LoggerFactory.getLogger(LoadReporter.class);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Function<ClusterImage, LoadReport> meter;
    private final Function<byte[], CompletableFuture<byte[]>> controller;
    private final Executor blocking;

    /** Completes with the pause after the last report, which is short if the controller has not accepted it. */
    private CompletableFuture<Long> pauseNanos = CompletableFuture.completedFuture(RETRY_NANOS);

    private Optional<String> lastController = Optional.empty();
    private long lastSentNanos;

    /**
     * @param meter measures the load; may block
     * @param controller sends a request to the active controller
     * @param blocking runs the meter
     */
    public LoadReporter(
            Function<ClusterImage, LoadReport> meter,
            Function<byte[], CompletableFuture<byte[]>> controller,
            Executor blocking) {
        this.meter = meter;
        this.controller = controller;
        this.blocking = blocking;
    }

    /** @param activeController as far as this broker knows; a new one gets a report immediately */
    public void tick(ClusterImage image, long nowNanos, Optional<String> activeController) {
        if (activeController.isEmpty()) {
            lastController = activeController;
            return;
        }
        if (!pauseNanos.isDone()) {
            return;
        }
        if (activeController.equals(lastController) && nowNanos - lastSentNanos < pauseNanos.resultNow()) {
            return;
        }
        lastController = activeController;
        lastSentNanos = nowNanos;
        pauseNanos = CompletableFuture.completedFuture(image)
                .thenComposeAsync(measured -> send(measure(measured)), blocking)
                .exceptionally(failure -> {
                    LOG.debug("A load report has failed and will be repeated", failure);
                    return RETRY_NANOS;
                });
    }

    private CompletableFuture<Long> send(LoadReport report) {
        long intervalNanos = LoadReports.intervalAfter(report);
        return controller
                .apply(ControllerRequestCodec.loadReport(report))
                .thenApply(response -> ControllerRequestCodec.loadReportResponse(response) == Errors.NONE
                        ? intervalNanos
                        : RETRY_NANOS);
    }

    private LoadReport measure(ClusterImage image) {
        try {
            return meter.apply(image);
        } catch (RuntimeException e) {
            LOG.warn("Cannot measure the load of this broker. Automatic moves of replicas wait for it", e);
            throw e;
        }
    }
}
