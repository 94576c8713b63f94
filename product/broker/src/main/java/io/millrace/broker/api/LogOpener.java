package io.millrace.broker.api;

import io.millrace.replication.partition.Partition;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Opens the logs that a request needs. Not thread-safe. */
public final class LogOpener {
    private List<CompletableFuture<?>> opening = List.of();

    /** Starts opening the log of a partition, unless it is open already or cannot be opened. */
    public void add(@Nullable Partition partition) {
        if (partition == null || partition.logIfOpen() != null || partition.checkReplica(-1) != Errors.NONE) {
            return;
        }
        if (opening.isEmpty()) {
            opening = new ArrayList<>();
        }
        opening.add(partition.log());
    }

    /**
     * Runs the task when all logs are open, usually at once. Logs that could not be opened are still closed then, and
     * their partitions get KAFKA_STORAGE_ERROR.
     */
    public void whenReady(RequestContext context, Runnable task) {
        if (opening.isEmpty()) {
            task.run();
        } else {
            var _ = Futures.allOf(opening)
                    .whenComplete((_, _) -> context.eventLoop().execute(task));
        }
    }
}
