package io.millrace.remote.upload;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.config.TopicTiering;
import io.millrace.metadata.remote.RemoteLog;
import io.millrace.metadata.remote.RemotePartition;
import io.millrace.protocol.ErrorMapping;
import io.millrace.remote.upload.UploadStatus.Failure;
import io.millrace.remote.upload.UploadStatus.PartitionStatus;
import io.millrace.storage.LocalSegment;
import io.millrace.storage.PartitionLog;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.jspecify.annotations.Nullable;

/**
 * Carries out the {@link UploadPlan} of one partition in one leader epoch, with at most one round at a time. Checks go on during a round,
 * so that retention frees the disk while the store hangs. Used on the loop.
 */
final class PartitionUploads {
    /** Lets changes that follow each other closely share a check. */
    private static final long CHANGE_DELAY_MS = 10;

    private final UploadServices services;
    private final LedPartition partition;
    private final LeaderLog replica;
    private final Supplier<TopicTiering> tiering;
    private final Attempts attempts = new Attempts();
    private final Sweeper sweeper;

    private boolean isChecking;
    private boolean needsCheck;
    /** A round is running, or the pause after a failure. */
    private boolean isBusy;
    /** Grows when a round starts or ends, so that a check that overlaps it does not start one from its old pointer. */
    private int roundChanges;

    private volatile long lagBytes;
    private volatile long lagSegments;
    private volatile boolean stopped;

    PartitionUploads(
            UploadServices services,
            LedPartition partition,
            LeaderLog.Source replicas,
            Supplier<TopicTiering> tiering) {
        this.services = services;
        this.partition = partition;
        this.tiering = tiering;
        this.sweeper = new Sweeper(services, partition.folder());
        this.replica = replicas.of(
                partition.id(), partition.leaderEpoch(), () -> services.schedule(CHANGE_DELAY_MS, this::checkIfIdle));
    }

    LedPartition partition() {
        return partition;
    }

    /** Safe for any thread. */
    PartitionStatus status() {
        return new PartitionStatus(lagBytes, lagSegments, Failure.later(attempts.failure(), sweeper.failure()));
    }

    void stop() {
        stopped = true;
        replica.close();
    }

    private boolean isStopped() {
        return stopped || services.isClosed();
    }

    private void checkIfIdle() {
        if (!isBusy) {
            check();
        }
    }

    /** Starts whatever is due. */
    void check() {
        needsCheck = isChecking;
        if (isChecking || stopped) {
            return;
        }
        isChecking = true;
        sweepIfDue();
        var _ = services.local
                // Waiting for the log bounds how many are opened at once.
                .submitAsync(replica::open)
                .thenCompose(this::check)
                .whenComplete((_, failure) -> {
                    isChecking = false;
                    if (failure != null && !isBusy) {
                        pause(failure);
                    } else if (needsCheck) {
                        check();
                    }
                });
    }

    private void sweepIfDue() {
        RemotePartition state =
                partition.remote(services.image).partitions().get(partition.id().partition());
        if (state != null && state.toSweep() != null) {
            var sweep = new Sweep.OfPartition(partition, state.toSweep(), state.sweptStart(), state.sweptEnd());
            sweeper.sweepIfDue(sweep);
            services.waiting.dueAt(partition.id(), sweeper.nextTryMs(sweep));
        }
    }

    private CompletableFuture<?> check(PartitionLog log) {
        Optional<LeaderLog.Committed> committed = stopped ? Optional.empty() : replica.watch();
        if (committed.isEmpty()) {
            if (!isBusy) {
                pause(null);
            }
            return CompletableFuture.completedFuture(null);
        }
        ClusterImage image = services.image;
        int index = partition.id().partition();
        RemoteLog remote = image.remote().log(partition.id().topicId(), index).orElse(RemoteLog.NONE);
        long version = partition.remote(image).versionOf(index);
        TopicTiering settings = tiering.get();
        int roundChangesBefore = roundChanges;
        return services.local
                .submit(() -> plan(log, remote, committed.get(), settings))
                .thenCompose(this::withHold)
                .thenCompose(plan -> follow(plan, log, version, !isBusy && roundChanges == roundChangesBefore));
    }

    private CompletableFuture<UploadPlan> withHold(UploadPlan plan) {
        if (!plan.hasExpiredRecords()) {
            return CompletableFuture.completedFuture(plan);
        }
        CompletableFuture<Long> held = services.hold.heldFrom(partition.id());
        return held.isDone()
                ? CompletableFuture.completedFuture(plan.holding(held.join()))
                : held.thenApplyAsync(plan::holding, services::execute);
    }

    /** Blocks. */
    private UploadPlan plan(PartitionLog log, RemoteLog remote, LeaderLog.Committed committed, TopicTiering settings) {
        long nowMs = services.environment.clock().millis();
        // The log's own range is read last: it may be newer than the pointer, and eviction follows it.
        long localStart = log.localStartOffset();
        long logStartOffset =
                log.config().tiering().remote().endOffset() < localStart ? localStart : log.logStartOffset();
        return new UploadPlan(
                remote,
                log.deletedOffset(),
                logStartOffset,
                log.segmentsFrom(Math.max(remote.endOffset(), logStartOffset)).stream()
                        .filter(segment ->
                                segment.endOffset() <= log.config().cleanup().limitOffset())
                        .toList(),
                committed,
                settings,
                RetentionCheck.Limits.of(
                        log.config(), services.environment.clock().expiryMs()),
                nowMs);
    }

    private CompletableFuture<?> follow(UploadPlan plan, PartitionLog log, long version, boolean mayStartRound) {
        List<LocalSegment> lag = plan.lag();
        lagBytes = UploadPlan.bytesOf(lag);
        lagSegments = lag.size();
        services.waiting.dueAt(partition.id(), plan.nextUploadMs());
        switch (stopped ? new UploadPlan.Wait() : plan.next(services.settings(), partition.folder())) {
            case UploadPlan.DeleteBefore deletion -> {
                needsCheck = true;
                return replica.deleteBefore(log, deletion.offset()).whenCompleteAsync((_, _) -> {}, services::execute);
            }
            case UploadPlan.Gap gap -> {
                return CompletableFuture.failedFuture(new IOException("the offsets " + gap.fromOffset() + " to "
                        + (gap.toOffset() - 1) + " are neither in the object store nor on this broker. Make another"
                        + " replica the leader, or delete the records before offset " + gap.toOffset()));
            }
            case UploadPlan.Commit commit -> {
                if (mayStartRound) {
                    start(new UploadRound(services, partition, version, log, plan, commit.segments(), this::isStopped));
                }
            }
            case UploadPlan.Wait _ -> {
                if (mayStartRound) {
                    attempts.succeeded();
                }
            }
        }
        return CompletableFuture.completedFuture(null);
    }

    private void start(UploadRound round) {
        if (!services.uploadProbes.tryStart()) {
            pause(null);
            return;
        }
        isBusy = true;
        roundChanges++;
        var _ = round.run().thenAccept(outcome -> {
            roundChanges++;
            Throwable failure = outcome.failure();
            if (outcome.isCommitted()) {
                services.uploadProbes.succeeded();
                attempts.succeeded();
            } else if (failure != null) {
                services.uploadProbes.failed(failure);
            }
            if (failure != null || !outcome.isCommitted()) {
                pause(failure);
                return;
            }
            isBusy = false;
            check();
        });
    }

    private void pause(@Nullable Throwable failure) {
        if (stopped) {
            return;
        }
        if (failure != null
                && !(ErrorMapping.cause(failure) instanceof NotLeaderOrFollowerException)
                && !ErrorMapping.isLogDeleted(failure)) {
            attempts.failed(services.uploadFailures.add(partition.id().topicPartition(), failure));
        }
        isBusy = true;
        services.schedule(attempts.nextPauseMs(services.settings().taskIntervalMs()), () -> {
            isBusy = false;
            check();
        });
    }
}
