package io.millrace.monitoring.metrics;

import io.millrace.system.IoSupplier;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Computes a value on another thread, so that a broker that hangs does not stop the scrapes of the others. A scrape waits for a moment, and
 * then takes the previous result if that is recent. Safe for any thread.
 */
final class BackgroundValue<T> {
    /** More than two of Prometheus's default intervals. */
    static final long AGE_MS_MAX = 150_000;

    private static final Logger LOG = LoggerFactory.getLogger(BackgroundValue.class);
    private static final long WAIT_MS = 250;
    private static final long WAIT_WITHOUT_VALUE_MS = 2_000;

    /** @param startedMs the time at which the computation of the value began */
    record Result<T>(T value, long startedMs) {}

    private final String name;
    private final IoSupplier<T> source;
    private final Executor executor;
    private final LongSupplier monotonicMs;
    private CompletableFuture<Void> computation = CompletableFuture.completedFuture(null);
    private volatile Optional<Result<T>> latest = Optional.empty();

    BackgroundValue(String name, IoSupplier<T> source, Executor executor, LongSupplier monotonicMs) {
        this.name = name;
        this.source = source;
        this.executor = executor;
        this.monotonicMs = monotonicMs;
    }

    /** Starts a computation unless one is running. Empty if the last one has failed or is too old. */
    Optional<Result<T>> get() {
        refresh().join();
        return recent();
    }

    private Optional<Result<T>> recent() {
        return latest.filter(result -> ageMs(result) <= AGE_MS_MAX);
    }

    long ageMs(Result<T> result) {
        return monotonicMs.getAsLong() - result.startedMs();
    }

    private synchronized CompletableFuture<Void> refresh() {
        long waitMs = computation.isDone() && recent().isEmpty() ? WAIT_WITHOUT_VALUE_MS : WAIT_MS;
        if (computation.isDone()) {
            computation = CompletableFuture.runAsync(this::compute, executor);
        }
        return computation.copy().completeOnTimeout(null, waitMs, TimeUnit.MILLISECONDS);
    }

    private void compute() {
        long startedMs = monotonicMs.getAsLong();
        try {
            latest = Optional.of(new Result<>(source.get(), startedMs));
        } catch (IOException | RuntimeException e) {
            latest = Optional.empty();
            LOG.warn("The metrics lack the {} until it can be read again: {}", name, e.toString());
            LOG.debug("Cannot read the {}", name, e);
        }
    }
}
