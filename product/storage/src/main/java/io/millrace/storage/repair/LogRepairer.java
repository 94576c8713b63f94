package io.millrace.storage.repair;

import io.millrace.storage.LogChecks;
import io.millrace.storage.LogCopy;
import io.millrace.storage.LogRepairs;
import io.millrace.storage.compact.LogCleaner;
import io.millrace.storage.directory.OpenLogs;
import io.millrace.storage.partition.RelocatableLog;
import io.millrace.storage.recovery.IncompleteProducers;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.ReplicaNotAvailableException;

/** Runs the repairs of a store's logs, and keeps compaction away from a log meanwhile. Safe for any thread. */
public record LogRepairer(OpenLogs logs, LogChecks checks, LogCleaner cleaner) implements LogRepairs {
    @Override
    public CompletableFuture<LogCopy> copy(TopicIdPartition partition, long fromOffset, long endOffset) {
        return opened(partition).thenCompose(log -> new CopyReader(log, fromOffset, endOffset).read(checks));
    }

    @Override
    public CompletableFuture<Outcome> repair(TopicIdPartition partition, Source source, boolean mayMerge) {
        return withoutCompaction(partition, run -> run.repair(source, mayMerge));
    }

    @Override
    public CompletableFuture<Loss> giveUp(
            TopicIdPartition partition, long firstOffset, long lastOffset, boolean mayAbort) {
        return withoutCompaction(partition, run -> run.giveUp(firstOffset, lastOffset, mayAbort));
    }

    @Override
    public CompletableFuture<Void> finish(TopicIdPartition partition) {
        return opened(partition)
                .thenCompose(log -> log.current().state().incompleteProducersFrom() == IncompleteProducers.NONE
                        ? CompletableFuture.completedFuture(null)
                        : log.reload());
    }

    private CompletableFuture<RelocatableLog> opened(TopicIdPartition partition) {
        RelocatableLog log = logs.get(partition);
        return log == null || log.current().state().refusal() != null
                ? CompletableFuture.failedFuture(
                        new ReplicaNotAvailableException("the log of " + partition.topicPartition() + " is not open"))
                : CompletableFuture.completedFuture(log);
    }

    private <T> CompletableFuture<T> withoutCompaction(
            TopicIdPartition partition, Function<RepairRun, CompletableFuture<T>> work) {
        if (!cleaner.hold(partition)) {
            return CompletableFuture.failedFuture(new ReplicaNotAvailableException(
                    "the log of " + partition.topicPartition() + " is being compacted"));
        }
        return opened(partition)
                .thenCompose(log -> work.apply(new RepairRun(log.current(), checks)))
                .whenComplete((_, _) -> cleaner.release(partition));
    }
}
