package io.millrace.broker.topics;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.DeletedTopics.Kept;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.MetadataCommand.ExpireDeletedTopics;
import io.millrace.metadata.MetadataCommand.FreeDeletedReplicas;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.protocol.KeptTopicName;
import io.millrace.storage.KeptLogs;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.apache.kafka.common.TopicIdPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees deleted topics: when their time is over, and the oldest ones earlier when a disk of this broker needs the space.
 * It only submits commands, so the cluster knows which replicas are incomplete before their files are deleted. Its thread
 * exists only while there are deleted topics.
 */
public final class DeletedTopicSweeper implements MetadataLog.ImageListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DeletedTopicSweeper.class);

    /** Appends must not use up the headroom of a volume, which can be 512 MiB or less, between two checks. */
    private static final long INTERVAL_MS = 250;

    /** Time for the deletion of files, before the free space is read again. */
    private static final long PAUSE_AFTER_COMMAND_MS = 1_000;

    private final int brokerId;
    private final MetadataLog metadata;
    private final KeptLogs logs;
    private final DeletedTopicRetention retention;
    private final BiConsumer<String, String> changes;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().name("deleted-topics").daemon().factory(), new ThreadPoolExecutor.DiscardPolicy());

    /** @param changes receives the name of each topic that is freed early, and what has happened */
    public DeletedTopicSweeper(
            int brokerId,
            MetadataLog metadata,
            KeptLogs logs,
            DeletedTopicRetention retention,
            BiConsumer<String, String> changes) {
        this.brokerId = brokerId;
        this.metadata = metadata;
        this.logs = logs;
        this.retention = retention;
        this.changes = changes;
        timer.setKeepAliveTime(10, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
    }

    @Override
    public void changed(ClusterImage before, ClusterImage after, ImageDelta delta) {
        schedule(INTERVAL_MS);
    }

    private void schedule(long delayMs) {
        if (!metadata.image().deleted().kept().isEmpty() && scheduled.compareAndSet(false, true)) {
            var _ = timer.schedule(this::run, delayMs, TimeUnit.MILLISECONDS);
        }
    }

    private void run() {
        var _ = CompletableFuture.completedFuture(metadata.clock().expiryMs())
                .thenCompose(this::sweep)
                .whenComplete((submitted, failure) -> {
                    if (failure != null) {
                        LOG.info("Cannot free deleted topics now, will retry: {}", failure.toString());
                    }
                    scheduled.set(false);
                    schedule(failure != null || submitted ? PAUSE_AFTER_COMMAND_MS : INTERVAL_MS);
                });
    }

    /** Completes when the commands that are due are applied, with whether there were any. */
    CompletableFuture<Boolean> sweep(long nowMs) {
        ClusterImage image = metadata.image();
        List<CompletableFuture<?>> submitted = new ArrayList<>();
        long expiredMs = nowMs - retention.ms(image);
        if (image.isLowestActiveBroker(brokerId)
                && image.deleted().oldestFirst().stream().limit(1).anyMatch(kept -> kept.deletedMs() <= expiredMs)) {
            submitted.add(metadata.submit(new ExpireDeletedTopics(expiredMs)));
        } else {
            logs.neededBytes().forEach((directory, bytes) -> free(image, directory, bytes, submitted));
        }
        return CompletableFuture.allOf(submitted.toArray(CompletableFuture[]::new))
                .thenApply(_ -> !submitted.isEmpty());
    }

    private void free(ClusterImage image, Path directory, long neededBytes, List<CompletableFuture<?>> submitted) {
        Map<TopicIdPartition, Long> sizes = logs.sizes(directory);
        long remaining = neededBytes;
        for (Kept kept : image.deleted().oldestFirst()) {
            List<Integer> partitions = new ArrayList<>();
            long bytes = 0;
            for (int index : kept.partitionsOn(brokerId)) {
                long size = sizes.getOrDefault(KeptTopicName.of(kept.id(), index), 0L);
                if (size > 0) {
                    partitions.add(index);
                    bytes += size;
                }
            }
            if (remaining > 0 && bytes > 0) {
                remaining -= bytes;
                submitted.add(metadata.submit(new FreeDeletedReplicas(brokerId, kept.id(), partitions))
                        .thenAccept(applied -> report(kept, directory, applied)));
            }
        }
    }

    private void report(Kept kept, Path directory, Applied applied) {
        if (applied.result() instanceof CommandResult.Done) {
            String change = "freed after its deletion, because " + directory + " of broker " + brokerId
                    + " needs the space. "
                    + (applied.image().deleted().topic(kept.id()).isPresent()
                            ? "Other brokers still have it"
                            : "It cannot be restored");
            LOG.warn("Topic {} with id {} was {}", kept.name(), kept.id(), change);
            changes.accept(kept.name(), change);
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
