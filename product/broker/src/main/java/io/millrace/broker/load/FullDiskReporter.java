package io.millrace.broker.load;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FullDisks;
import io.millrace.metadata.MetadataCommand;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps this broker's mark in {@link FullDisks} up to date. One thread calls {@link #tick}, which does not block. */
public final class FullDiskReporter {
    private static final Logger LOG = LoggerFactory.getLogger(FullDiskReporter.class);

    /** The mark stays until there has been space for this long. Replicas that catch up may fill the disk again. */
    private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(15);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final int brokerId;
    private final BooleanSupplier isFull;
    private final Function<MetadataCommand, CompletableFuture<?>> submit;
    private CompletableFuture<?> pending = CompletableFuture.completedFuture(null);
    private long fullAtNanos;
    private long submittedAtNanos;

    public FullDiskReporter(
            int brokerId,
            BooleanSupplier isFull,
            Function<MetadataCommand, CompletableFuture<?>> submit,
            long nowNanos) {
        this.brokerId = brokerId;
        this.isFull = isFull;
        this.submit = submit;
        fullAtNanos = nowNanos;
        submittedAtNanos = nowNanos - RETRY_NANOS;
    }

    public void tick(ClusterImage image, long nowNanos) {
        boolean full = isFull.getAsBoolean();
        if (full) {
            fullAtNanos = nowNanos;
        }
        boolean isDue = FullDisks.isMarked(image, brokerId) ? nowNanos - fullAtNanos >= SETTLE_NANOS : full;
        if (isDue && pending.isDone() && nowNanos - submittedAtNanos >= RETRY_NANOS) {
            submittedAtNanos = nowNanos;
            pending = submit.apply(FullDisks.mark(brokerId, full)).whenComplete((_, failure) -> log(full, failure));
        }
    }

    private static void log(boolean full, @Nullable Throwable failure) {
        if (failure != null) {
            LOG.info("Cannot report the free space of this broker yet, will retry: {}", failure.toString());
        } else if (full) {
            LOG.warn(
                    "A log directory is full. Other in-sync replicas take over the partitions that this broker leads, and"
                            + " the replicas in that directory stop copying. Free space; 'millrace cluster disks' shows its use");
        } else {
            LOG.info("All log directories have space again, so this broker can be elected as a leader");
        }
    }
}
