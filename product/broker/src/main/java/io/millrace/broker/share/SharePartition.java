package io.millrace.broker.share;

import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareState;
import io.millrace.coordinator.share.ShareStateRequest;
import io.millrace.coordinator.share.ShareStateResult;
import io.millrace.coordinator.share.delivery.Acknowledgement;
import io.millrace.coordinator.share.delivery.AcquiredRange;
import io.millrace.coordinator.share.delivery.DeadLetters;
import io.millrace.coordinator.share.delivery.ReadBatch;
import io.millrace.coordinator.share.delivery.ShareDeliveries;
import io.millrace.remote.read.PendingDownload;
import io.millrace.remote.read.ReadRequest;
import io.millrace.remote.read.ReadResult;
import io.millrace.replication.partition.FetchIsolation;
import io.millrace.replication.partition.GrowthWatch;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.LogPosition;
import io.millrace.storage.PartitionLog;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One partition as one share group reads it, while this broker leads it in one leader epoch. Safe for any thread that
 * may read from disk.
 *
 * <p>Fetches that find no records wait in order. New or released records wake one of them at a time, so thousands of
 * waiting members cost nothing.
 */
public final class SharePartition {
    private static final Logger LOG = LoggerFactory.getLogger(SharePartition.class);

    /** Time between two attempts to load the state. */
    private static final long RETRY_MS = 500;

    private static final long DEAD_LETTER_RETRY_MS_MAX = 30_000;

    private final SharePartitionKey key;
    private final Partition partition;
    private final int leaderEpoch;
    private final ShareEnvironment environment;
    /** Guards all fields below. */
    private final Object lock = new Object();

    private final ShareStateWriter writer;
    private final ExpiryTimer expiry;
    private final SequencedSet<ShareFetchWaiter> waiters = new LinkedHashSet<>();
    /** Null until the state is loaded. */
    private @Nullable ShareDeliveries deliveries;

    private int stateEpoch;
    private boolean closed;
    /** Wakes a waiter when the log grows. */
    private @Nullable GrowthWatch growth;
    /** The log has no records from this offset to {@link #emptyBefore}. */
    private long emptyFrom;

    private long emptyBefore;

    /** The offset that waits for a download from tiered storage, or -1. */
    private long downloadingOffset = -1;

    /** Whether records are being written to the dead-letter topic, or wait for another attempt. */
    private boolean writingDeadLetters;

    private long deadLetterRetryMs;
    /** To run after this object is closed, once nobody reads the partition any more. Null while somebody does. */
    private @Nullable Runnable onUnused;

    SharePartition(SharePartitionKey key, Partition partition, ShareEnvironment environment) {
        this.key = key;
        this.partition = partition;
        this.leaderEpoch = partition.leaderEpoch();
        this.environment = environment;
        this.writer = new ShareStateWriter(lock, this::writeState, this::writeFailed);
        this.expiry = new ExpiryTimer(environment, this::expire);
    }

    /** Whether this object is still valid for the partition. */
    boolean isCurrent(Partition current) {
        synchronized (lock) {
            return !closed && partition == current && leaderEpoch == current.leaderEpoch();
        }
    }

    /** Whether this broker no longer leads the partition in the same epoch. */
    boolean isStale() {
        return partition.check(leaderEpoch) != Errors.NONE;
    }

    void load() {
        var _ = new ShareStateLoader(key, partition, leaderEpoch, environment)
                .load()
                .whenComplete((state, failure) -> {
                    if (failure == null && state != null) {
                        loaded(state);
                    } else {
                        LOG.debug("{}: cannot load the state of the share group: {}", key, String.valueOf(failure));
                        // Fetches wait until then, and load it again.
                        var _ = environment
                                .timer()
                                .schedule(RETRY_MS, () -> environment.blocking().execute(this::close));
                    }
                });
    }

    private void loaded(ShareState state) {
        synchronized (lock) {
            stateEpoch = state.stateEpoch();
            deliveries = new ShareDeliveries(
                    state.startOffset(),
                    state.batches(),
                    environment.settings(key.groupId()).limits());
            List.copyOf(waiters).forEach(ShareFetchWaiter::wake);
            writeDeadLetters();
        }
    }

    /**
     * Locks records for a member. Empty if there are none now, or before the state is loaded.
     *
     * @param isExact whether {@code recordsMax} may split a batch, instead of being exceeded
     */
    public AcquiredRecords acquire(String memberId, int bytesMax, int recordsMax, boolean isExact) {
        synchronized (lock) {
            if (expiry.isDue()) {
                expire(); // expired records come before new ones, also if the timer is late
            }
            ShareDeliveries current = deliveries;
            PartitionLog log = partition.logIfOpen();
            if (closed || current == null || log == null) {
                return AcquiredRecords.NONE;
            }
            onUnused = null;
            ShareGroupSettings settings = environment.settings(key.groupId());
            current.configure(settings.limits());
            current.logStartsAt(log.logStartOffset());
            LogPosition limit = partition.limit(settings.isolation());
            AcquiredRecords acquired = AcquiredRecords.NONE;
            long nowMs = environment.nowMs();
            while (acquired.isEmpty() && isDeliverable(current, limit)) {
                long next = current.nextOffset();
                boolean committed = settings.isolation() == IsolationLevel.READ_COMMITTED;
                ReadRequest read = new ReadRequest(next, bytesMax, limit, true, committed, false, true);
                switch (environment.reads().read(log, read)) {
                    case ReadResult.Waiting waiting -> awaitDownload(next, waiting.download());
                    case ReadResult.Records records ->
                        acquired = lock(
                                read,
                                records,
                                batches -> current.acquire(memberId, next, batches, recordsMax, isExact, nowMs));
                }
            }
            if (!acquired.isEmpty()) {
                expiry.runBy(nowMs + settings.limits().lockMs());
            }
            wakeOrWatch();
            return acquired;
        }
    }

    /** Offers records to the deliveries. Releases their slice, or passes it on to the result. */
    private AcquiredRecords lock(
            ReadRequest read, ReadResult.Records records, Function<Iterable<ReadBatch>, List<AcquiredRange>> offer) {
        AcquiredRecords acquired = AcquiredRecords.NONE;
        try {
            SliceBatches batches = SliceBatches.of(records.slice());
            if (batches.isEmpty()) {
                emptyFrom = read.offset();
                emptyBefore = read.limit().offset();
                return acquired;
            }
            List<AcquiredRange> ranges = offer.apply(batches.deliverable(read.offset(), records.aborted()));
            acquired = ranges.isEmpty() ? acquired : new AcquiredRecords(batches.part(ranges), ranges);
            return acquired;
        } finally {
            if (acquired.isEmpty()) {
                records.slice().release();
            }
        }
    }

    /** @param download null if this broker cannot read remote records at all */
    private void awaitDownload(long offset, @Nullable PendingDownload download) {
        downloadingOffset = offset;
        if (download != null) {
            download.addListener(() -> environment.blocking().execute(this::onDownloadEnded));
        }
    }

    private void onDownloadEnded() {
        synchronized (lock) {
            downloadingOffset = -1;
            wakeOrWatch();
        }
    }

    /** Counts the records that are not finished. There are none before the state is loaded. */
    ShareRecordCounts counts() {
        synchronized (lock) {
            ShareDeliveries current = deliveries;
            if (closed || current == null) {
                return ShareRecordCounts.NONE;
            }
            LogPosition limit =
                    partition.limit(environment.settings(key.groupId()).isolation());
            return new ShareRecordCounts(current.lockedCount(), current.waitingCount(limit.offset()));
        }
    }

    private boolean isDeliverable(ShareDeliveries current, LogPosition limit) {
        boolean isEmpty = current.nextOffset() >= emptyFrom && limit.offset() <= emptyBefore;
        return !isEmpty && current.nextOffset() != downloadingOffset && current.hasDeliverable(limit.offset());
    }

    /**
     * Applies a member's acknowledgements. Completes when the result survives the loss of this broker.
     *
     * @return errors as in {@link ShareDeliveries#acknowledge}, or of the write
     */
    public CompletableFuture<Errors> acknowledge(String memberId, List<Acknowledgement> acknowledgements) {
        synchronized (lock) {
            ShareDeliveries current = deliveries;
            if (closed || current == null) {
                return CompletableFuture.completedFuture(Errors.INVALID_RECORD_STATE);
            }
            boolean isRenewal = acknowledgements.stream()
                    .flatMap(acknowledgement -> acknowledgement.types().stream())
                    .anyMatch(type -> type == Acknowledgement.RENEW);
            if (isRenewal && !environment.settings(key.groupId()).canRenew()) {
                return CompletableFuture.completedFuture(Errors.INVALID_REQUEST);
            }
            Errors error = current.acknowledge(memberId, acknowledgements, environment.nowMs());
            if (error != Errors.NONE) {
                return CompletableFuture.completedFuture(error);
            }
            if (isRenewal) {
                current.nextDeadlineMs().ifPresent(expiry::runBy);
            }
            wakeOrWatch();
            CompletableFuture<Errors> written = writer.write();
            writeDeadLetters();
            return written.thenApply(SharePartition::toClient);
        }
    }

    private static Errors toClient(Errors writeError) {
        return switch (writeError) {
            case FENCED_LEADER_EPOCH, FENCED_STATE_EPOCH -> Errors.NOT_LEADER_OR_FOLLOWER;
            case NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS, NETWORK_EXCEPTION -> Errors.COORDINATOR_NOT_AVAILABLE;
            case INVALID_REQUEST -> Errors.INVALID_RECORD_STATE;
            default -> writeError;
        };
    }

    /** Releases the records of a member that has left. Completes when that is stored. */
    CompletableFuture<Errors> release(String memberId) {
        synchronized (lock) {
            ShareDeliveries current = deliveries;
            if (closed || current == null || !current.releaseAll(memberId)) {
                return CompletableFuture.completedFuture(Errors.NONE);
            }
            wakeOrWatch();
            CompletableFuture<Errors> written = writer.write();
            writeDeadLetters();
            return written;
        }
    }

    /**
     * Writes the records that were given up to the dead-letter topic. They are finished only then, so that a new leader
     * can write them if this one fails.
     */
    private void writeDeadLetters() {
        ShareDeliveries current = deliveries;
        List<DeadLetters> letters = closed || current == null ? List.of() : current.deadLetters();
        if (letters.isEmpty() || writingDeadLetters) {
            return;
        }
        writingDeadLetters = true;
        environment.deadLetterWriters().execute(() -> {
            List<DeadLetters> finished = new ArrayList<>();
            boolean isComplete = new DeadLetterWriter(environment, key, partition, finished::add).write(letters);
            synchronized (lock) {
                if (!closed && !finished.isEmpty()) {
                    Objects.requireNonNull(deliveries).deadLettersWritten(finished);
                    var _ = writer.write();
                    wakeOrWatch();
                }
                if (isComplete) {
                    deadLetterRetryMs = 0;
                    continueDeadLetters();
                } else {
                    deadLetterRetryMs = Math.clamp(2 * deadLetterRetryMs, RETRY_MS, DEAD_LETTER_RETRY_MS_MAX);
                    var _ = environment
                            .timer()
                            .schedule(
                                    deadLetterRetryMs,
                                    () -> environment.blocking().execute(this::continueDeadLetters));
                }
            }
        });
    }

    private void continueDeadLetters() {
        synchronized (lock) {
            writingDeadLetters = false;
            if (!isStale()) {
                writeDeadLetters();
            }
            closeIfUnused();
        }
    }

    private CompletableFuture<Errors> writeState() {
        ShareDeliveries current = deliveries;
        if (closed || current == null) {
            return CompletableFuture.completedFuture(Errors.NOT_LEADER_OR_FOLLOWER);
        }
        return environment
                .states()
                .submit(new ShareStateRequest.Write(
                        key,
                        stateEpoch,
                        leaderEpoch,
                        current.startOffset(),
                        current.finishedCount(),
                        current.persistentState()))
                .thenApply(ShareStateResult::error);
    }

    /** The stored state is unknown now, so the next fetch loads it again. */
    private void writeFailed(Errors error) {
        LOG.info("{}: cannot write the state of the share group: {}", key, error);
        close();
    }

    /** Lets the fetch wait until there are records for it. It is woken at once if there are some already. */
    public void await(ShareFetchWaiter waiter) {
        synchronized (lock) {
            waiters.add(waiter);
            if (closed) {
                wakeAll();
            } else {
                wakeOrWatch();
            }
        }
    }

    /** Ends the wait of a fetch, which may leave records to another one. */
    public void cancel(ShareFetchWaiter waiter) {
        synchronized (lock) {
            if (waiters.remove(waiter) && !closed) {
                wakeOrWatch();
            }
        }
    }

    private void wakeOrWatch() {
        ShareDeliveries current = deliveries;
        if (waiters.isEmpty() || current == null) {
            return;
        }
        IsolationLevel isolation = environment.settings(key.groupId()).isolation();
        LogPosition limit = partition.limit(isolation);
        if (isDeliverable(current, limit)) {
            wakeOne();
        } else if (growth == null) {
            GrowthWatch watch =
                    new GrowthWatch(partition, () -> environment.blocking().execute(this::onGrowth));
            growth = watch;
            watch.startBehind(limit, FetchIsolation.of(isolation));
        }
    }

    private void wakeOne() {
        while (!waiters.isEmpty()) {
            if (waiters.removeFirst().wake()) {
                return;
            }
        }
    }

    private void wakeAll() {
        List<ShareFetchWaiter> all = List.copyOf(waiters);
        waiters.clear();
        all.forEach(ShareFetchWaiter::wake);
    }

    /** The log has grown, or the partition has another leader. */
    private void onGrowth() {
        synchronized (lock) {
            stopWatching();
            if (partition.check(leaderEpoch) == Errors.NONE) {
                wakeOrWatch();
            } else {
                wakeAll();
            }
        }
    }

    private void stopWatching() {
        if (growth != null) {
            growth.stop();
            growth = null;
        }
    }

    private void expire() {
        synchronized (lock) {
            expiry.clear();
            ShareDeliveries current = deliveries;
            if (closed || current == null) {
                return;
            }
            boolean hasExpired = current.expire(environment.nowMs());
            current.nextDeadlineMs().ifPresent(expiry::runBy);
            if (hasExpired) {
                var _ = writer.write();
                writeDeadLetters();
                wakeOrWatch();
            }
        }
    }

    /** Closes this object after everything is written, unless somebody reads the partition again before. */
    void closeWhenWritten(Runnable afterwards) {
        synchronized (lock) {
            onUnused = afterwards;
            closeIfUnused();
        }
    }

    private void closeIfUnused() {
        if (closed || onUnused == null || writingDeadLetters) {
            return;
        }
        if (writer.isIdle()) {
            close();
        } else {
            var _ = writer.write().thenRun(() -> {
                synchronized (lock) {
                    closeIfUnused();
                }
            });
        }
    }

    /** Ends the use of this object. Waiting fetches try again, and find another one or another leader. */
    void close() {
        synchronized (lock) {
            closed = true;
            expiry.clear();
            stopWatching();
            wakeAll();
            if (onUnused != null) {
                // Not here, as the map of partitions calls this object while it is locked.
                environment.blocking().execute(onUnused);
                onUnused = null;
            }
        }
    }
}
