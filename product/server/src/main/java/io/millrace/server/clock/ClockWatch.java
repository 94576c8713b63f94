package io.millrace.server.clock;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.clock.ClockStatus;
import io.millrace.metadata.clock.ClusterClock;
import io.millrace.metadata.clock.JumpGuard;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.quorum.ratis.UpgradableMetadataLog;
import io.millrace.quorum.witness.ClockWitness;
import io.millrace.system.Amounts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Configures the wait after a jump of the clock, reports it in the log, and saves it for the next start. Has one thread. */
public final class ClockWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClockWatch.class);
    private static final long INTERVAL_MS = 1_000;
    private static final long SAVE_INTERVAL_MS = 60_000;

    /** With fewer brokers, one clock can be the majority. */
    private static final int BROKERS_TO_OUTVOTE = 3;

    private final ClusterClock clock;
    private final ClockWitness witness;
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().name("clock").daemon().factory());
    private long savedMs;
    private long awaitedMs;
    private boolean isHeld;

    private ClockWatch(ClusterClock clock, ClockWitness witness) {
        this.clock = clock;
        this.witness = witness;
    }

    /** To be called before anything can expire. */
    public static ClockWatch start(UpgradableMetadataLog metadata, EffectiveConfig config, Path metaDirectory)
            throws IOException {
        ClusterClock clock = metadata.clock();
        configure(clock, config, metadata.image());
        metadata.subscribe((before, after, delta) -> {
            if (!delta.configs().isEmpty()
                    || before.members().size() != after.members().size()) {
                configure(clock, config, after);
            }
        });
        ClockWatch watch = new ClockWatch(clock, new ClockWitness(metaDirectory));
        watch.witness.resume(clock);
        watch.check();
        var _ = watch.timer.scheduleWithFixedDelay(watch::check, INTERVAL_MS, INTERVAL_MS, TimeUnit.MILLISECONDS);
        return watch;
    }

    private static void configure(ClusterClock clock, EffectiveConfig config, ClusterImage image) {
        clock.configure(waitMs(config.brokerValues(image)), image.members().size() >= BROKERS_TO_OUTVOTE);
    }

    public static long waitMs(ConfigValues values) {
        return values.longValue(BrokerConfigs.CLOCK_JUMP_WAIT_MS);
    }

    private void check() {
        JumpGuard guard = clock.guard();
        reportJumpBack(clock.heldMs());
        boolean hasChanged = guard.awaitedMs() != awaitedMs;
        if (hasChanged) {
            awaitedMs = guard.awaitedMs();
            report(clock.status());
        }
        if (hasChanged || clock.steadyMs() - savedMs >= SAVE_INTERVAL_MS) {
            savedMs = clock.steadyMs();
            witness.save(guard);
        }
    }

    private void reportJumpBack(long heldMs) {
        if (heldMs > 0 && !isHeld) {
            LOG.warn(
                    "The clock of this machine has jumped back by {}. Log append times and commits keep the earlier time for {},"
                            + " so that they do not expire early. If the time of day is wrong, correct it before then. If it is"
                            + " right, 'millrace config set {}=0' ends the wait",
                    Amounts.duration(heldMs),
                    BrokerConfigs.CLOCK_JUMP_WAIT_MS,
                    BrokerConfigs.CLOCK_JUMP_WAIT_MS);
        }
        isHeld = heldMs > 0;
    }

    private void report(ClockStatus status) {
        if (awaitedMs == 0 || isHeld) {
            LOG.info(
                    "Retention and other expiries follow {}",
                    clock.errorMs() == 0 ? "the clock of this machine again" : "the clocks of the other voters");
        } else if (status.errorMs() == 0) {
            LOG.info(
                    "The broker was stopped for {}, or the clock has jumped. Retention and other expiries ignore that time for {}."
                            + " If the time of day is wrong, correct it before then",
                    Amounts.duration(awaitedMs),
                    Amounts.duration(status.waitMs()));
        } else {
            LOG.warn(
                    "The clock of this machine has jumped forward by {}, or the machine was suspended. Retention and other expiries"
                            + " ignore the jump for {}. If the time of day is wrong, correct it before then. If it is right,"
                            + " 'millrace config set {}=0' ends the wait",
                    Amounts.duration(Math.abs(status.errorMs())),
                    Amounts.duration(status.waitMs()),
                    BrokerConfigs.CLOCK_JUMP_WAIT_MS);
        }
    }

    @Override
    public void close() {
        timer.close();
        witness.save(clock.guard());
    }
}
