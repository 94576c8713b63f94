package io.millrace.broker.slow;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.SlowBrokers;
import io.millrace.metadata.slow.DemotionPolicy;
import io.millrace.metadata.slow.DemotionPolicy.Decision;
import io.millrace.metadata.slow.WorkReport;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link DemotionPolicy} while this broker is the active controller. A timer calls {@link #tick}. Thread-safe; nothing blocks. */
public final class Demotions {
    private static final Logger LOG = LoggerFactory.getLogger(Demotions.class);
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final MetadataLog metadata;
    private final ToLongFunction<ClusterImage> minWaitMs;
    private final LongSupplier nanoTime;
    private final DemotionPolicy policy = new DemotionPolicy();

    private CompletableFuture<?> submitted = CompletableFuture.completedFuture(null);
    private int beingDemoted = -1;
    private long lastNanos;

    /** @param minWaitMs reads {@code slow.broker.wait.ms} */
    public Demotions(MetadataLog metadata, ToLongFunction<ClusterImage> minWaitMs, LongSupplier nanoTime) {
        this.metadata = metadata;
        this.minWaitMs = minWaitMs;
        this.nanoTime = nanoTime;
        lastNanos = nanoTime.getAsLong();
    }

    /** Takes in a report, and returns the version of the image if the broker is demoted in it, otherwise -1. */
    public synchronized long receive(WorkReport report) {
        policy.add(report, nanoTime.getAsLong());
        ClusterImage image = metadata.image();
        return SlowBrokers.isMarked(image, report.brokerId()) ? image.version() : -1;
    }

    /** @param term in which this broker is the controller; empty if it is not */
    public synchronized void tick(OptionalLong term) {
        long nowNanos = nanoTime.getAsLong();
        if (nowNanos - lastNanos < INTERVAL_NANOS) {
            return;
        }
        lastNanos = nowNanos;
        boolean isSettled = submitted.isDone(); // before the image, which otherwise may lack the last decision
        ClusterImage image = metadata.image();
        if (term.isEmpty() || policy.isIdle(image)) {
            policy.observe(image, nowNanos);
        } else if (isSettled) {
            policy.decide(image, minWaitMs.applyAsLong(image), nowNanos)
                    .ifPresent(decision -> submit(decision, term.getAsLong()));
        }
    }

    /** Whether the demotion of a broker is not committed yet. That takes long if it is the controller's own. */
    public synchronized boolean isDemoting(int brokerId) {
        return beingDemoted == brokerId && !submitted.isDone();
    }

    private void submit(Decision decision, long term) {
        MetadataCommand command = switch (decision) {
            case Decision.Demote(SlowBrokers.Mark mark) -> {
                LOG.warn(
                        "Demoting broker {}, because {}. Other brokers take over its partitions until it keeps up again. {}",
                        mark.brokerId(),
                        mark.evidence().describe(),
                        mark.evidence().advice());
                beingDemoted = mark.brokerId();
                yield SlowBrokers.mark(mark);
            }
            case Decision.Return(int brokerId) -> {
                LOG.info("Ending the demotion of broker {}", brokerId);
                beingDemoted = -1;
                yield SlowBrokers.unmark(brokerId);
            }
        };
        submitted = metadata.submit(command, term).whenComplete((_, failure) -> {
            if (failure != null) {
                LOG.info("Cannot commit that decision. The controller will decide again: {}", failure.toString());
            }
        });
    }
}
