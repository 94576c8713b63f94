package io.millrace.broker.memory;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.CreatePartitions;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.SetDelegationToken;
import io.millrace.metadata.MetadataLog;
import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateBudget.Priority;
import io.millrace.system.BrokerClock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;

/**
 * Refuses commands that would make the metadata larger than its budget, before they are in the log. Applying a command
 * cannot do that: it must have the same result on brokers with different heaps. Safe for any thread.
 *
 * <p>The usage is the last measurement of the image plus the commands that were admitted since. So creating thousands of
 * topics does not measure the image thousands of times.
 */
final class BudgetedMetadataLog implements MetadataLog {
    /** A measurement finds the changes that other brokers have admitted. */
    private static final long MEASUREMENT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The pause after a slow measurement, as a multiple of its duration. It runs on the thread of the request. */
    private static final int PAUSE_FACTOR = 20;

    private final MetadataLog log;
    private final StateBudget budget;

    /** Guarded by this, like the fields below. */
    private final MetadataSizes sizes = new MetadataSizes();

    private long nextMeasurementNanos = System.nanoTime();

    /** The growth by commands that are admitted and not applied yet. */
    private long pendingBytes;

    BudgetedMetadataLog(MetadataLog log, StateBudget budget) {
        this.log = log;
        this.budget = budget;
    }

    @Override
    public CompletableFuture<Applied> submit(MetadataCommand command) {
        ClusterImage image = log.image();
        long growth = MetadataSizes.growth(image, command);
        if (growth <= 0) {
            return log.submit(command);
        }
        if (!admit(growth, priority(command))) {
            budget.limited("Refused " + command.getClass().getSimpleName() + " with POLICY_VIOLATION");
            String message = "The change needs " + Math.ceilDiv(growth, 1024) + " KB. " + budget.fullMessage();
            return CompletableFuture.completedFuture(
                    new Applied(image, new CommandResult.Refused(Errors.POLICY_VIOLATION, message)));
        }
        CompletableFuture<Applied> applied = log.submit(command);
        var _ = applied.whenComplete((_, _) -> ended(growth));
        return applied;
    }

    @Override
    public CompletableFuture<Applied> submit(MetadataCommand command, long term) {
        return log.submit(command, term);
    }

    /** Topics and tokens leave room for the configuration, users and ACLs with which an operator reacts. */
    private static Priority priority(MetadataCommand command) {
        return command instanceof CreateTopic
                        || command instanceof CreatePartitions
                        || command instanceof SetDelegationToken
                ? Priority.ADDITION
                : Priority.ONGOING;
    }

    private synchronized boolean admit(long growth, Priority priority) {
        if (!budget.hasRoom(growth, priority) || System.nanoTime() - nextMeasurementNanos >= 0) {
            measure();
        }
        if (!budget.hasRoom(growth, priority)) {
            return false;
        }
        pendingBytes += growth;
        budget.add(growth);
        return true;
    }

    private synchronized void ended(long growth) {
        pendingBytes -= growth;
    }

    /** Brings the usage of the budget up to date. */
    synchronized void measure() {
        long start = System.nanoTime();
        budget.measured(sizes.of(log.image()) + pendingBytes);
        nextMeasurementNanos = start + Math.max(MEASUREMENT_INTERVAL_NANOS, PAUSE_FACTOR * (System.nanoTime() - start));
    }

    @Override
    public BrokerClock clock() {
        return log.clock();
    }

    @Override
    public ClusterImage image() {
        return log.image();
    }

    @Override
    public CompletableFuture<ClusterImage> latest() {
        return log.latest();
    }

    @Override
    public void subscribe(ImageListener listener) {
        log.subscribe(listener);
    }

    @Override
    public CompletableFuture<Throwable> failure() {
        return log.failure();
    }

    @Override
    public void close() {
        log.close();
    }
}
