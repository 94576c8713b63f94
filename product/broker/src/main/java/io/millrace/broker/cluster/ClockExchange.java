package io.millrace.broker.cluster;

import io.millrace.metadata.clock.ClusterClock;
import io.millrace.metadata.clock.MajorityTime;
import io.millrace.metadata.codec.ControllerRequestCodec;
import io.millrace.system.Amounts;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the clock of this machine to the controller, and gives the time that the voters agree on to the {@link ClusterClock}. A
 * timer calls {@link #tick}. The other methods are safe for any thread.
 */
final class ClockExchange {
    private static final Logger LOG = LoggerFactory.getLogger(ClockExchange.class);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** After all clocks have jumped, as in a sleep, the controller agrees only when a majority has reported that. */
    private static final long AFTER_JUMP_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A response that took longer may have waited anywhere, so its time is not known well enough. */
    private static final long ROUND_TRIP_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private final int brokerId;
    private final ClusterClock clock;
    private final Function<byte[], CompletableFuture<byte[]>> controller;
    private final CompletableFuture<Boolean> firstAnswer = new CompletableFuture<>();

    private volatile boolean started;
    private volatile boolean inFlight;
    private volatile boolean warnedOfDisagreement;
    private long sentNanos;
    private Optional<String> lastController = Optional.empty();
    private boolean wasWrong;
    private long changedNanos;

    /** @param controller sends a request to the active controller */
    ClockExchange(int brokerId, ClusterClock clock, Function<byte[], CompletableFuture<byte[]>> controller) {
        this.brokerId = brokerId;
        this.clock = clock;
        this.controller = controller;
    }

    /**
     * Starts the reports. They follow each other at once until the result is completed, by the first agreed time or by the caller. It
     * is false if the controller does not answer.
     */
    CompletableFuture<Boolean> start() {
        started = true;
        return firstAnswer;
    }

    /** @param activeController as far as this broker knows; a new one gets a report at once */
    void tick(long nowNanos, Optional<String> activeController) {
        long errorMs = clock.errorMs();
        boolean changed = wasWrong != (errorMs != 0);
        if (changed) {
            wasWrong = errorMs != 0;
            changedNanos = nowNanos;
            logChange(errorMs);
        }
        boolean isDue = changed
                || !firstAnswer.isDone()
                || !activeController.equals(lastController)
                || nowNanos - sentNanos
                        >= (wasWrong && nowNanos - changedNanos < INTERVAL_NANOS
                                ? AFTER_JUMP_INTERVAL_NANOS
                                : INTERVAL_NANOS);
        if (started && isDue && !inFlight && activeController.isPresent()) {
            lastController = activeController;
            sentNanos = nowNanos;
            inFlight = true;
            long machineMs = clock.machineMs();
            var _ = controller
                    .apply(ControllerRequestCodec.clock(brokerId, machineMs, clock.isConfirmed(machineMs)))
                    .thenApply(ControllerRequestCodec::clockResponse)
                    .thenAccept(time -> time.ifPresent(majority -> answered(nowNanos, majority)))
                    .whenComplete((_, failure) -> completed(failure));
        }
    }

    private void answered(long askedNanos, MajorityTime time) {
        if (!time.isAgreed()) {
            clock.disagreed(time.timeMs());
            warnOfDisagreement(clock.millis() - time.timeMs());
        } else if (System.nanoTime() - askedNanos <= ROUND_TRIP_NANOS_MAX) {
            clock.agreed(time.timeMs());
            warnedOfDisagreement = false;
            firstAnswer.complete(true);
        }
    }

    /** After an agreement the broker knows the time, and the other voter has the wrong clock. */
    private void warnOfDisagreement(long aheadMs) {
        if (aheadMs > ClusterClock.TOLERANCE_MS && !clock.hasAgreed() && !warnedOfDisagreement) {
            warnedOfDisagreement = true;
            LOG.warn(
                    "The clock of this machine is {} ahead of that of another voter, and no majority agrees on the time. Retention"
                            + " and other expiries use the earlier time. Synchronize the clocks with NTP",
                    Amounts.duration(aheadMs));
        }
    }

    private void completed(@Nullable Throwable failure) {
        if (failure != null) {
            LOG.debug("The controller has not answered the report of this clock", failure);
            firstAnswer.complete(false);
        }
        inFlight = false;
    }

    private static void logChange(long errorMs) {
        if (errorMs == 0) {
            LOG.info("The clock of this machine agrees with those of the other brokers again");
        } else {
            LOG.warn(
                    "The clock of this machine is {} {} the time that most voters agree on. Retention and other expiries use their"
                            + " time. Synchronize the clock with NTP",
                    Amounts.duration(Math.abs(errorMs)),
                    errorMs > 0 ? "ahead of" : "behind");
        }
    }
}
