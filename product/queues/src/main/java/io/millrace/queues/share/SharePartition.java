package io.millrace.queues.share;

import io.millrace.api.queues.RedriveCounts;
import io.millrace.api.queues.ShareWaits;
import io.millrace.coordinator.Timestamps;
import io.millrace.coordinator.group.share.HttpMembers;
import io.millrace.coordinator.share.Redrives;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareState;
import io.millrace.coordinator.share.ShareStateRequest;
import io.millrace.coordinator.share.ShareStateResult;
import io.millrace.metadata.TopicImage;
import io.millrace.queues.delivery.Acknowledgement;
import io.millrace.queues.delivery.DeadLetters;
import io.millrace.queues.delivery.FailureReasons;
import io.millrace.queues.delivery.Redrive;
import io.millrace.queues.delivery.ShareDeliveries;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.LogPosition;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One partition as one share group reads it, while this broker leads it in one leader epoch. Safe for any thread that
 * may read from disk.
 */
public final class SharePartition {
    private static final Logger LOG = LoggerFactory.getLogger(SharePartition.class);

    /** Time between two attempts to load the state. */
    private static final long RETRY_MS = 500;

    private final SharePartitionKey key;
    private final Partition partition;
    private final int leaderEpoch;
    private final ShareEnvironment environment;
    /** Guards all fields below. */
    private final Object lock = new Object();

    private final ShareStateWriter writer;
    private final ExpiryTimer expiry;
    private final ShareReader reader;
    private final DeadLetterTask deadLetters;
    private final WaitingMemory memory;
    private final FailureReasons reasons = new FailureReasons();
    private final WaitingFetches waiters;
    private final AtomicLong failedRedriveEpoch;
    /** Completes when the state is loaded, or this object is closed. */
    private final CompletableFuture<Void> loadEnded = new CompletableFuture<>();
    /** Null until the state is loaded. */
    private @Nullable ShareDeliveries deliveries;

    private int stateEpoch;
    private boolean closed;
    private boolean hasHttpWorkers;
    private Redrives redrives = Redrives.NONE;

    /** To run after this object is closed, once nobody reads the partition any more. Null while somebody does. */
    private @Nullable Runnable onUnused;

    SharePartition(
            SharePartitionKey key,
            Partition partition,
            ShareEnvironment environment,
            WaitingMemory memory,
            AtomicLong failedRedriveEpoch) {
        this.key = key;
        this.partition = partition;
        this.leaderEpoch = partition.leaderEpoch();
        this.environment = environment;
        this.writer = new ShareStateWriter(lock, this::writeState, this::writeFailed);
        this.expiry = new ExpiryTimer(environment, this::expire);
        this.reader = new ShareReader(partition, environment, this::onDownloadEnded);
        this.deadLetters =
                new DeadLetterTask(environment, key, partition, this::deadLettersWritten, this::continueDeadLetters);
        this.memory = memory;
        this.failedRedriveEpoch = failedRedriveEpoch;
        this.waiters =
                new WaitingFetches(partition, () -> environment.blocking().execute(this::onGrowth));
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

    public boolean isLoaded() {
        synchronized (lock) {
            return !closed && deliveries != null;
        }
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
            redrives = state.redrives().fencing(failedRedriveEpoch.get());
            deliveries = new ShareDeliveries(
                    state.startOffset(),
                    state.batches(),
                    environment.settings(key.groupId()).limits(),
                    environment.clock().get());
            if (!closed && redrives.epoch() > state.redrives().epoch()) {
                // Until this is stored, a failed redrive can still arrive, and its records would not be delivered.
                var _ = writer.write();
            }
            waiters.wakeAll();
            writeDeadLetters();
            loadEnded.complete(null);
        }
    }

    /**
     * Locks records for a member. Empty if there are none now, or before the state is loaded.
     *
     * @param isExact whether {@code recordsMax} may split a batch, instead of being exceeded
     * @param hasOthers whether the response has records of other partitions. Then a last delivery waits for another one
     */
    public AcquiredRecords acquire(String memberId, int bytesMax, int recordsMax, boolean isExact, boolean hasOthers) {
        ShareReader.Locked locked;
        CompletableFuture<Boolean> mayBeSent;
        synchronized (lock) {
            hasHttpWorkers |= HttpMembers.contains(memberId);
            if (expiry.isDue()) {
                expire(); // expired records come before new ones, also if the timer is late
            }
            ShareDeliveries current = deliveries;
            if (closed || current == null) {
                return AcquiredRecords.NONE;
            }
            onUnused = null;
            ShareGroupSettings settings = configure(current);
            if (hasOthers && current.startsWithLastDelivery()) {
                return AcquiredRecords.NONE;
            }
            Timestamps now = environment.clock().get();
            locked = reader.acquire(
                    current,
                    isolation(settings),
                    bytesMax,
                    read -> current.acquire(memberId, read, recordsMax, isExact, now));
            changed(current);
            if (locked == null) {
                if (reportDeleted(current)) {
                    var _ = writer.write(); // no acknowledgement follows that would store the new start
                }
                return reader.isDownloading(current) ? AcquiredRecords.DOWNLOADING : AcquiredRecords.NONE;
            }
            long deadlineMs = now.steadyMs() + settings.limits().lockMs();
            expiry.runBy(deadlineMs);
            // Otherwise the next leader could deliver the previous record of a key again, or this one while the member
            // has it.
            mayBeSent = settings.limits().waits().isKeyOrdered()
                    ? writer.write().thenApply(error -> error == Errors.NONE && environment.nowMs() < deadlineMs)
                    : CompletableFuture.completedFuture(true);
        }
        return new AcquiredRecords(
                TrimmedBatches.of(locked.batches(), locked.ranges()), locked.ranges(), mayBeSent, false);
    }

    /** Reports unfinished records that the log has deleted. The caller stores the state, so that no later load reports them again. */
    private boolean reportDeleted(ShareDeliveries current) {
        long count = current.takeDeletedOffsets();
        if (count > 0) {
            environment.deadLetterCounts().deleted().add(count);
            LOG.warn(
                    "Retention or a purge has deleted up to {} records of {} that share group {} had not finished."
                            + " They get no dead letter. Add workers, or raise the retention of the topic",
                    count,
                    environment
                                    .image()
                                    .get()
                                    .topic(key.topicId())
                                    .map(TopicImage::name)
                                    .orElse("?")
                            + '-'
                            + key.partition(),
                    key.groupId());
        }
        return count > 0;
    }

    /** Like all of Millrace's own readers, HTTP workers get only committed records by default. */
    private IsolationLevel isolation(ShareGroupSettings settings) {
        return hasHttpWorkers ? settings.chosenIsolation().orElse(IsolationLevel.READ_COMMITTED) : settings.isolation();
    }

    /** Applies the present settings of the group, and returns them. */
    private ShareGroupSettings configure(ShareDeliveries current) {
        ShareGroupSettings settings = environment.settings(key.groupId());
        current.configure(settings.limits(), memory.hasRoom(), environment.nowMs());
        return settings;
    }

    /** Lets the timer, the memory budget and waiting fetches follow a change of the deliveries. */
    private void changed(ShareDeliveries current) {
        expiry.runBy(current.nextDueMs());
        memory.count(current.waitingBytes() + reasons.heapBytes());
        wakeOrWatch();
    }

    /** Follows a change of the deliveries, and stores it. */
    private CompletableFuture<Errors> store(ShareDeliveries current) {
        changed(current);
        CompletableFuture<Errors> written = writer.write();
        writeDeadLetters();
        return written;
    }

    private void onDownloadEnded() {
        synchronized (lock) {
            reader.downloadEnded();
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
            LogPosition limit = partition.limit(isolation(environment.settings(key.groupId())));
            return new ShareRecordCounts(current.lockedCount(), current.waitingCount(limit.offset()));
        }
    }

    /**
     * Applies a member's acknowledgements. Completes when the result survives the loss of this broker.
     *
     * @return errors as in {@link ShareDeliveries#acknowledge}, or of the write
     */
    public CompletableFuture<Errors> acknowledge(String memberId, List<Acknowledgement> acknowledgements) {
        return acknowledge(memberId, acknowledgements, _ -> {});
    }

    private CompletableFuture<Errors> acknowledge(
            String memberId, List<Acknowledgement> acknowledgements, Consumer<ShareDeliveries> onApplied) {
        synchronized (lock) {
            ShareDeliveries current = deliveries;
            if (closed || current == null) {
                return CompletableFuture.completedFuture(Errors.INVALID_RECORD_STATE);
            }
            boolean isRenewal = acknowledgements.stream()
                    .flatMap(acknowledgement -> acknowledgement.types().stream())
                    .anyMatch(type -> type == Acknowledgement.RENEW);
            ShareGroupSettings settings = configure(current);
            if (isRenewal && !settings.canRenew()) {
                return CompletableFuture.completedFuture(Errors.INVALID_REQUEST);
            }
            Errors error = current.acknowledge(memberId, acknowledgements, environment.nowMs());
            if (error != Errors.NONE) {
                return CompletableFuture.completedFuture(error);
            }
            if (isRenewal) {
                current.nextDeadlineMs().ifPresent(expiry::runBy);
            }
            onApplied.accept(current);
            return store(current).thenApply(SharePartition::toClient);
        }
    }

    /** Describes the records that wait for a time or a key. Empty before the state is loaded. */
    Optional<ShareWaits> waits() {
        synchronized (lock) {
            ShareDeliveries current = deliveries;
            if (closed || current == null) {
                return Optional.empty();
            }
            ShareWaits waits = reader.waits(current, isolation(configure(current)));
            changed(current);
            return Optional.of(waits);
        }
    }

    /** Takes dead letters back. Completes when that is stored, or fails with the exception of a Kafka error. */
    public CompletableFuture<RedriveCounts> redrive(Redrive redrive) {
        return loadEnded.thenComposeAsync(_ -> redriveLoaded(redrive), environment.blocking());
    }

    private CompletableFuture<RedriveCounts> redriveLoaded(Redrive redrive) {
        synchronized (lock) {
            ShareDeliveries current = deliveries;
            if (closed || current == null) {
                throw Errors.COORDINATOR_NOT_AVAILABLE.exception("The state of the group is not loaded.");
            }
            var _ = configure(current);
            Redrive.Result result = redrive.applyTo(current, redrives);
            redrives = result.redrives();
            return store(current).thenApply(error -> {
                toClient(error).maybeThrow();
                return result.counts();
            });
        }
    }

    /**
     * Acknowledges a record, or with {@link Acknowledgement#UNDO} takes it back. Unlike {@link #acknowledge}, it fails for finished records.
     *
     * @param reason for the dead letter, if the record is given up now. May be empty
     */
    public CompletableFuture<Errors> settle(String memberId, long offset, byte type, String reason) {
        synchronized (lock) {
            ShareDeliveries current = deliveries;
            if (closed || current == null || !current.owns(memberId, offset, offset)) {
                return CompletableFuture.completedFuture(Errors.INVALID_RECORD_STATE);
            }
            if (type != Acknowledgement.UNDO) {
                return acknowledge(memberId, List.of(new Acknowledgement(offset, offset, List.of(type))), applied -> {
                    if (applied.needsDeadLetter(offset) && memory.hasRoom()) {
                        reasons.put(offset, reason);
                    }
                });
            }
            current.undo(offset);
            return store(current);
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
            if (closed || current == null || !current.releaseAll(memberId, environment.nowMs())) {
                return CompletableFuture.completedFuture(Errors.NONE);
            }
            return store(current);
        }
    }

    /**
     * Writes the records that were given up to the dead-letter topic. They are finished only then, so that a new leader
     * can write them if this one fails.
     */
    private void writeDeadLetters() {
        ShareDeliveries current = deliveries;
        List<DeadLetters> letters = closed || current == null ? List.of() : current.deadLetters();
        if (!letters.isEmpty() && !deadLetters.isRunning()) {
            deadLetters.start(letters, reasons.copy());
        }
    }

    private void deadLettersWritten(List<DeadLetters> finished) {
        synchronized (lock) {
            ShareDeliveries current = deliveries;
            if (!closed && current != null) {
                current.deadLettersWritten(finished);
                finished.forEach(reasons::remove);
                var _ = writer.write();
                changed(current);
            }
        }
    }

    String deadLetterRefusal() {
        synchronized (lock) {
            return deadLetters.refusal();
        }
    }

    private void continueDeadLetters() {
        synchronized (lock) {
            boolean isRefused = !deadLetters.refusal().isEmpty();
            deadLetters.clear();
            if (!isStale()) {
                if (isRefused) {
                    // Waiting letters keep this object open. If the group was reset or deleted, the write fails and
                    // closes it.
                    var _ = writer.write();
                }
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
        var _ = reportDeleted(current);
        return environment
                .states()
                .submit(new ShareStateRequest.Write(
                        key,
                        stateEpoch,
                        leaderEpoch,
                        current.startOffset(),
                        current.finishedCount(),
                        current.persistentState(environment.clock().get()),
                        redrives))
                .thenApply(ShareStateResult::error);
    }

    /** The stored state is unknown now, so the next fetch loads it again. */
    private void writeFailed(Errors error) {
        LOG.info("{}: cannot write the state of the share group: {}", key, error);
        failedRedriveEpoch.accumulateAndGet(redrives.epoch(), Math::max);
        close();
    }

    /** Lets the fetch wait until there are records for it. It is woken at once if there are some already. */
    public void await(ShareFetchWaiter waiter) {
        synchronized (lock) {
            waiters.add(waiter);
            if (closed) {
                waiters.wakeAll();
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
        IsolationLevel isolation = isolation(environment.settings(key.groupId()));
        LogPosition limit = partition.limit(isolation);
        if (reader.isDeliverable(current, limit)) {
            waiters.wakeOne();
        } else {
            waiters.watchBehind(limit, isolation);
        }
    }

    /** The log has grown, or the partition has another leader. */
    private void onGrowth() {
        synchronized (lock) {
            waiters.stopWatching();
            if (partition.check(leaderEpoch) == Errors.NONE) {
                wakeOrWatch();
            } else {
                waiters.wakeAll();
            }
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
                var _ = store(current);
            } else {
                changed(current);
            }
        }
    }

    /** Closes this object after everything is written, unless somebody reads the partition again before. */
    void closeWhenWritten(Runnable afterwards) {
        synchronized (lock) {
            onUnused = afterwards;
            if (closed) {
                close();
            } else if (deliveries != null && deliveries.nextDueMs() != Long.MAX_VALUE) {
                var _ = writer.write(); // waits that a fetch or the load has started must not start again
            }
            closeIfUnused();
        }
    }

    private void closeIfUnused() {
        if (closed || onUnused == null || deadLetters.isRunning()) {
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
            loadEnded.complete(null);
            memory.count(0);
            expiry.clear();
            waiters.stopWatching();
            waiters.wakeAll();
            if (onUnused != null) {
                // Not here, as the map of partitions calls this object while it is locked.
                environment.blocking().execute(onUnused);
                onUnused = null;
            }
        }
    }
}
