package io.millrace.replication;

import io.millrace.metadata.MetadataCommand.InSyncChange;
import io.millrace.metadata.MetadataCommand.InSyncReplica;
import io.millrace.metadata.PartitionImage;
import io.millrace.protocol.ErrorMapping;
import io.millrace.replication.comparison.FollowerLog;
import io.millrace.replication.comparison.Verdict;
import io.millrace.replication.follower.ReplicationEnvironment;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.repair.RepairEvents;
import io.millrace.storage.PartitionLog;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the verdicts of the leaders that compare their logs. Has a timer only while there are any. Safe for any thread. */
final class LogComparisons {
    private static final Logger LOG = LoggerFactory.getLogger(LogComparisons.class);

    private static final long CHECK_INTERVAL_MS = 200;
    private static final int CHECKS_PER_WARNING = 50;

    private final ReplicationEnvironment environment;
    private final IsrUpdates isrUpdates;
    private final RepairEvents events;
    private final long timeoutNanos;

    private final Set<Partition> comparing = new LinkedHashSet<>();
    private volatile boolean closed;

    LogComparisons(ReplicationEnvironment environment, IsrUpdates isrUpdates, RepairEvents events, long timeoutMs) {
        this.environment = environment;
        this.isrUpdates = isrUpdates;
        this.events = events;
        this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    }

    synchronized void start(Partition partition) {
        if (comparing.add(partition) && comparing.size() == 1) {
            schedule(0);
        }
    }

    private void schedule(int checks) {
        if (!environment.schedule(checks == 0 ? 0 : CHECK_INTERVAL_MS, () -> checkAll(checks + 1))) {
            LOG.debug("The broker is shutting down: logs are no longer compared");
        }
    }

    private void checkAll(int checks) {
        List<Partition> partitions;
        synchronized (this) {
            comparing.removeIf(partition -> !partition.isComparing());
            if (closed || comparing.isEmpty()) {
                return;
            }
            partitions = List.copyOf(comparing);
        }
        schedule(checks);
        partitions.forEach(this::check);
        Partition first = partitions.getFirst();
        if (checks % CHECKS_PER_WARNING == 0 && !first.awaitedBrokers().isEmpty()) {
            LOG.warn(
                    "Partitions that reject requests until this leader has compared its log with other replicas: {}. {} waits for the"
                            + " brokers {}. Start them, or run 'millrace doctor'",
                    partitions.size(),
                    first.id().topicPartition(),
                    first.awaitedBrokers());
        }
    }

    void check(Partition partition) {
        partition.checkComparison(
                environment.metadata().image(), environment.nanoTime().getAsLong(), timeoutNanos);
    }

    /** See {@link io.millrace.replication.partition.PartitionServices#applyVerdict}. */
    void apply(Partition partition, Verdict verdict, PartitionImage image) {
        PartitionLog log = Objects.requireNonNull(partition.logIfOpen());
        int leaderEpoch = image.leaderEpoch();
        switch (verdict) {
            case Verdict.Wait _ -> {}
            case Verdict.HandOver(FollowerLog successor) -> handOver(partition, image, log, successor);
            case Verdict.SkipLostEnd _ ->
                end(partition, leaderEpoch, verdict, partition.truncate(leaderEpoch, PartitionLog::skipLostEnd));
            case Verdict.Lead(long deletedOffset) ->
                end(partition, leaderEpoch, verdict, prepare(partition, log, deletedOffset));
        }
    }

    private static CompletableFuture<?> prepare(Partition partition, PartitionLog log, long deletedOffset) {
        CompletableFuture<?> complete =
                log.lostEndOffset() < 0 ? CompletableFuture.completedFuture(null) : log.forgetLostEnd();
        return deletedOffset > log.logStartOffset()
                ? complete.thenCompose(_ -> partition.advanceLogStart(deletedOffset))
                : complete;
    }

    private void end(Partition partition, int leaderEpoch, Verdict verdict, CompletableFuture<?> change) {
        var _ = change.whenComplete((_, failure) -> {
            if (failure != null && !closed && !ErrorMapping.isLogDeleted(failure)) {
                LOG.warn(
                        "{}: cannot prepare the log for leading; retrying. {}",
                        partition.id().topicPartition(),
                        failure.toString());
            }
            partition.verdictApplied(leaderEpoch, verdict, failure == null);
        });
    }

    private void handOver(Partition partition, PartitionImage image, PartitionLog log, FollowerLog successor) {
        TopicIdPartition id = partition.id();
        events.stepsDown(
                id, log.end().offset(), successor.brokerId(), successor.log().end());
        isrUpdates.send(
                partition,
                new InSyncChange(
                        id.topicId(),
                        id.partition(),
                        image.leaderEpoch(),
                        image.partitionEpoch(),
                        List.of(new InSyncReplica(successor.brokerId(), successor.brokerEpoch())),
                        image.recovery().recovering()));
    }

    void close() {
        closed = true;
    }
}
