package io.millrace.replication;

import io.millrace.metadata.CommandResult.PartitionResults;
import io.millrace.metadata.MetadataCommand.AlterPartitions;
import io.millrace.metadata.MetadataCommand.InSyncChange;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.replication.follower.ReplicationEnvironment;
import io.millrace.replication.partition.Partition;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends changes of in-sync sets to the controller (KIP-497): many in one command, and one command at a time. Accepted
 * changes arrive with the cluster image; this class only tells a partition that its change was rejected. Safe for any
 * thread.
 */
final class IsrUpdates {
    private static final Logger LOG = LoggerFactory.getLogger(IsrUpdates.class);
    private static final long RETRY_MS = 500;

    private final ReplicationEnvironment environment;
    private final Supplier<AlterPartitions> emptyCommand;
    private List<Update> pending = new ArrayList<>();
    private boolean inFlight;

    private record Update(Partition partition, InSyncChange change) {}

    /** @param emptyCommand creates a command without changes that has this broker's id and current broker epoch */
    IsrUpdates(ReplicationEnvironment environment, Supplier<AlterPartitions> emptyCommand) {
        this.environment = environment;
        this.emptyCommand = emptyCommand;
    }

    void send(Partition partition, InSyncChange change) {
        synchronized (this) {
            pending.add(new Update(partition, change));
            if (inFlight) {
                return;
            }
            inFlight = true;
        }
        schedule(0); // as a task of its own, so that the command also takes the changes that follow at once
    }

    private void schedule(long delayMs) {
        if (!environment.schedule(delayMs, this::submit)) {
            LOG.debug("The broker is shutting down: changes of in-sync sets are no longer sent");
        }
    }

    private void submit() {
        List<Update> batch;
        synchronized (this) {
            batch = pending;
            pending = new ArrayList<>();
            inFlight = !batch.isEmpty();
        }
        if (batch.isEmpty()) {
            return;
        }
        AlterPartitions empty = emptyCommand.get();
        List<InSyncChange> changes = batch.stream().map(Update::change).toList();
        var _ = environment
                .metadata()
                .submit(new AlterPartitions(empty.brokerId(), empty.brokerEpoch(), changes))
                .whenComplete((applied, failure) -> completed(batch, applied, failure));
    }

    private void completed(List<Update> batch, @Nullable Applied applied, @Nullable Throwable failure) {
        if (applied == null) {
            // The command may still be applied. Repeating it is safe: the partition epoch lets only one of the two
            // succeed.
            LOG.debug("Changing the in-sync sets of {} partitions failed; retrying", batch.size(), failure);
            synchronized (this) {
                pending.addAll(0, batch);
            }
            schedule(RETRY_MS);
            return;
        }
        for (int i = 0; i < batch.size(); i++) {
            Update update = batch.get(i);
            Errors error = applied.result() instanceof PartitionResults partitions
                    ? partitions.results().get(i).error()
                    : Errors.UNKNOWN_SERVER_ERROR;
            if (error != Errors.NONE && error != Errors.NEW_LEADER_ELECTED) {
                LOG.debug("The controller rejected the in-sync set {}: {}", update.change, error);
                update.partition.inSyncChangeRejected(update.change);
            }
        }
        submit();
    }
}
