package io.millrace.rest;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Ends the wait for a leader that has lost its power or network, and therefore does not close its connections. */
public final class FencingWatch {

    private static final int CHECK_MS = 500;

    private FencingWatch() {}

    /** Fails a response if its broker is fenced before it arrives. */
    public static void start(
            CompletableFuture<?> response, int leader, Supplier<ClusterImage> image, ScheduledExecutorService timer) {
        var watch = timer.scheduleWithFixedDelay(
                () -> {
                    BrokerRegistration broker = image.get().brokers().get(leader);
                    if (broker == null || broker.fenced()) {
                        response.completeExceptionally(new IOException("Broker " + leader + " is fenced."));
                    }
                },
                CHECK_MS,
                CHECK_MS,
                TimeUnit.MILLISECONDS);
        var _ = response.whenComplete((_, _) -> watch.cancel(false));
    }
}
