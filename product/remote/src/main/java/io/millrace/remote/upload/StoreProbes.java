package io.millrace.remote.upload;

import io.millrace.protocol.ErrorMapping;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** Lets only one task a second start while the store is away, however many partitions wait for it. Used on the loop. */
final class StoreProbes {
    /** After so many failures without a success, the store counts as away. */
    private static final int FAILURES_UNTIL_AWAY = 10;

    private static final long INTERVAL_MS = 1_000;

    private final UploadEnvironment environment;
    private int failures;
    private long nextProbeNanos;

    StoreProbes(UploadEnvironment environment) {
        this.environment = environment;
    }

    boolean tryStart() {
        long nowNanos = environment.nanoTime().getAsLong();
        if (failures == FAILURES_UNTIL_AWAY && nowNanos - nextProbeNanos < 0) {
            return false;
        }
        long intervalMs = Math.min(INTERVAL_MS, environment.settings().get().taskIntervalMs());
        nextProbeNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(intervalMs);
        return true;
    }

    void succeeded() {
        failures = 0;
    }

    void failed(Throwable failure) {
        if (ErrorMapping.cause(failure) instanceof IOException) {
            failures = Math.min(FAILURES_UNTIL_AWAY, failures + 1);
        }
    }
}
