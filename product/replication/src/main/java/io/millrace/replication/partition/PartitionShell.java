package io.millrace.replication.partition;

import io.millrace.metadata.MetadataCommand.InSyncChange;
import io.millrace.metadata.PartitionImage;
import io.millrace.protocol.ErrorMapping;
import io.millrace.replication.comparison.Verdict;
import io.millrace.replication.partition.PartitionEffect.Acknowledge;
import io.millrace.replication.partition.PartitionEffect.AnnounceChange;
import io.millrace.replication.partition.PartitionEffect.AnnounceLogEnd;
import io.millrace.replication.partition.PartitionEffect.ApplyVerdict;
import io.millrace.replication.partition.PartitionEffect.CatchUpWithRemote;
import io.millrace.replication.partition.PartitionEffect.Commit;
import io.millrace.replication.partition.PartitionEffect.CompleteDeletion;
import io.millrace.replication.partition.PartitionEffect.ConfirmQueueWritten;
import io.millrace.replication.partition.PartitionEffect.Deferred;
import io.millrace.replication.partition.PartitionEffect.EndWaits;
import io.millrace.replication.partition.PartitionEffect.Fail;
import io.millrace.replication.partition.PartitionEffect.FailDeletion;
import io.millrace.replication.partition.PartitionEffect.Fence;
import io.millrace.replication.partition.PartitionEffect.ForgetLostEnd;
import io.millrace.replication.partition.PartitionEffect.Immediate;
import io.millrace.replication.partition.PartitionEffect.OpenLog;
import io.millrace.replication.partition.PartitionEffect.ProposeInSync;
import io.millrace.replication.partition.PartitionEffect.Refuse;
import io.millrace.replication.partition.PartitionEffect.Reject;
import io.millrace.replication.partition.PartitionEffect.StartComparison;
import io.millrace.replication.partition.PartitionEffect.WarnOfLostRecords;
import io.millrace.replication.partition.PartitionEffect.Write;
import io.millrace.replication.partition.PartitionEvent.AppendWritten;
import io.millrace.replication.partition.PartitionEvent.ImageChanged;
import io.millrace.replication.partition.PartitionEvent.LogDurable;
import io.millrace.replication.partition.PartitionEvent.LogGrew;
import io.millrace.replication.partition.PartitionEvent.LogOpenFailed;
import io.millrace.replication.partition.PartitionEvent.LogOpened;
import io.millrace.replication.partition.PartitionEvent.LogTruncated;
import io.millrace.replication.partition.PartitionEvent.QueueWritten;
import io.millrace.replication.partition.PartitionEvent.StopRequested;
import io.millrace.replication.partition.PartitionRole.DelayedDeletion;
import io.millrace.storage.LogListener;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogStore;
import io.millrace.storage.PartitionLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link PartitionStateMachine} of one partition: passes it one event at a time, and executes the effects on the calling
 * thread. Safe for any thread.
 *
 * <p>The lock guards the state machine, the watches, the waiters and the opening of the log. The log calls this class with its own
 * locks held, so nothing under this lock takes one of those. Reading the status or the high watermark takes no lock.
 */
final class PartitionShell implements LogListener {
    private static final Logger LOG = LoggerFactory.getLogger(Partition.class);

    private final Partition partition;
    private final TopicIdPartition id;
    private final LogStore logs;

    private final ReentrantLock lock = new ReentrantLock();
    private final PartitionStateMachine machine;
    private final PartitionWatch.Watches watches = new PartitionWatch.Watches();
    private final List<Waiter> waiters = new ArrayList<>();
    private @Nullable CompletableFuture<PartitionLog> opening;

    /** Whether the services check this partition at intervals. */
    private boolean isChecked;

    private volatile PartitionStatus status;
    private volatile LogPosition highWatermark = HighWatermark.START;

    /** May be used once the status says that it is open. */
    private volatile @Nullable PartitionLog log;

    private volatile TopicSettings settings;
    private volatile @Nullable PartitionServices services;

    private record Waiter(Predicate<PartitionStatus> condition, CompletableFuture<Void> met) {}

    PartitionShell(Partition partition, LogStore logs, LeaderAndEpoch leaderAndEpoch, TopicSettings settings) {
        this.partition = partition;
        this.id = partition.id();
        this.logs = logs;
        this.settings = settings;
        this.machine = new PartitionStateMachine(id, leaderAndEpoch, settings.minInSyncReplicas());
        this.status = machine.status();
    }

    PartitionStatus status() {
        return status;
    }

    LogPosition highWatermark() {
        return highWatermark;
    }

    TopicSettings settings() {
        return settings;
    }

    // ---- events in, effects out

    /** Returns NONE, unless the state machine has refused the event. */
    Errors handle(PartitionEvent event) {
        List<PartitionEffect> effects = decide(event);
        Errors refusal = Errors.NONE;
        RuntimeException failure = null;
        for (int i = 0; i < effects.size(); i++) {
            PartitionEffect effect = effects.get(i);
            if (effect instanceof Refuse(Errors error)) {
                refusal = error;
            } else if (effect instanceof ConfirmQueueWritten) {
                effects.addAll(decide(new QueueWritten()));
            } else if (effect instanceof Deferred deferred) {
                failure = executeOrCollect(deferred, failure);
            }
        }
        if (failure != null) {
            throw failure;
        }
        return refusal;
    }

    private List<PartitionEffect> decide(PartitionEvent event) {
        lock.lock();
        try {
            List<PartitionEffect> effects = machine.step(event);
            // A reader that finds the log open must find its high watermark, too.
            highWatermark = machine.highWatermark();
            status = machine.status();
            for (int i = 0; i < effects.size(); i++) {
                if (effects.get(i) instanceof Immediate immediate) {
                    execute(immediate);
                }
            }
            startChecksIfNeeded();
            return effects;
        } finally {
            lock.unlock();
        }
    }

    private void startChecksIfNeeded() {
        PartitionServices attached = services;
        if (!isChecked && attached != null && machine.needsChecks()) {
            isChecked = true;
            attached.startChecks(partition);
        }
    }

    boolean continuesChecks() {
        lock.lock();
        try {
            isChecked = machine.needsChecks();
            return isChecked;
        } finally {
            lock.unlock();
        }
    }

    private void execute(Immediate effect) {
        switch (effect) {
            case Commit(LogPosition committed) -> {
                PartitionLog open = openLog();
                open.committed(committed.offset());
                if (!watches.isEmpty()) {
                    watches.committed(committed, open.stableBefore(committed));
                }
            }
            case AnnounceLogEnd(LogPosition end) -> watches.appended(end);
            case AnnounceChange(boolean endsWaits) -> {
                watches.changed(endsWaits);
                if (status.role() instanceof PartitionRole.Stopped) {
                    watches.clear();
                }
            }
            case WarnOfLostRecords(long endOffset, long committed) ->
                LOG.warn(
                        "{}: the log was truncated to offset {}, below the high watermark {}",
                        id,
                        endOffset,
                        committed);
        }
    }

    /** The state machine does not repeat an effect, so a callback that throws must not cancel those behind it. */
    private @Nullable RuntimeException executeOrCollect(Deferred effect, @Nullable RuntimeException earlier) {
        try {
            execute(effect);
            return earlier;
        } catch (RuntimeException failure) {
            if (earlier == null) {
                return failure;
            }
            LOG.error("{}: {} has failed", id, effect, failure);
            return earlier;
        }
    }

    private void execute(Deferred effect) {
        switch (effect) {
            case Write(PartitionAppend append, int leaderEpoch) -> {
                append.started(written -> handle(new AppendWritten(written)), leaderEpoch);
                PartitionServices attached = services;
                if (attached != null) {
                    attached.writing(append.batches().remaining());
                }
                openLog().append(append);
            }
            case Acknowledge(PartitionAppend append) -> append.acknowledge();
            case Reject(PartitionAppend append, Errors error) ->
                append.reject(error, error == Errors.KAFKA_STORAGE_ERROR ? storageProblem() : null);
            case Fail(PartitionAppend append, Errors error) -> append.fail(error);
            case CompleteDeletion(DelayedDeletion request, long lowWatermark) -> request.complete(lowWatermark);
            case FailDeletion(DelayedDeletion request, Errors error) -> request.fail(error);
            case EndWaits _ -> completeWaiters();
            case OpenLog _ -> {
                var _ = anyLog(); // its result arrives as an event
            }
            case Fence(int leaderEpoch) -> openLog().fence(leaderEpoch);
            case ForgetLostEnd _ -> forgetLostEnd();
            case ProposeInSync(InSyncChange change) -> services().proposeInSync(partition, change);
            case ApplyVerdict(Verdict verdict, PartitionImage image) ->
                services().applyVerdict(partition, verdict, image);
            case StartComparison _, CatchUpWithRemote _ -> startServices();
        }
    }

    /** Reads the state machine between two events. */
    <T> T query(Function<PartitionStateMachine, T> query) {
        lock.lock();
        try {
            return query.apply(machine);
        } finally {
            lock.unlock();
        }
    }

    /** Completes when the status meets a condition, which is checked now and at each {@link EndWaits}. */
    CompletableFuture<Void> when(Predicate<PartitionStatus> condition) {
        lock.lock();
        try {
            if (condition.test(status)) {
                return CompletableFuture.completedFuture(null);
            }
            Waiter waiter = new Waiter(condition, new CompletableFuture<>());
            waiters.add(waiter);
            return waiter.met;
        } finally {
            lock.unlock();
        }
    }

    private void completeWaiters() {
        List<Waiter> ended = new ArrayList<>();
        lock.lock();
        try {
            waiters.removeIf(waiter -> waiter.condition.test(status) && ended.add(waiter));
        } finally {
            lock.unlock();
        }
        ended.forEach(waiter -> waiter.met.complete(null));
    }

    // ---- services and settings

    /** Null before {@link #attach}. */
    @Nullable
    PartitionServices servicesIfAttached() {
        return services;
    }

    PartitionServices services() {
        return Objects.requireNonNull(services, "replication must know the partition");
    }

    void attach(PartitionServices attached) {
        lock.lock();
        try {
            services = attached;
            startChecksIfNeeded();
        } finally {
            lock.unlock();
        }
        startServices();
    }

    private void startServices() {
        PartitionServices attached = services;
        if (attached != null && partition.isComparing()) {
            attached.startComparison(partition);
        } else if (attached != null && partition.isBehindRemote()) {
            attached.catchUpWithRemote(partition);
        }
    }

    void update(PartitionImage image, TopicSettings next) {
        settings = next;
        // The store may have opened the log for its retention. The new role depends on the new remote range.
        logs.opened(id).ifPresentOrElse(this::applySettings, () -> logs.reconfigured(id));
        PartitionLog attached = log;
        if (attached != null) {
            applySettings(attached);
        }
        handle(new ImageChanged(image, next.minInSyncReplicas()));
    }

    /** Two threads may apply settings at once, so the last one checks that it has applied the latest. */
    private void applySettings(PartitionLog open) {
        while (!open.config().equals(settings.log())) {
            open.reconfigure(settings.log());
        }
    }

    // ---- the log

    /** Null until the log has been opened. */
    @Nullable
    PartitionLog logIfOpen() {
        return status.logOpen() ? log : null;
    }

    PartitionLog openLog() {
        PartitionLog open = logIfOpen();
        if (open == null) {
            throw new IllegalStateException("The log of " + id + " must be opened before it is used");
        }
        return open;
    }

    /** Opens the log if necessary. */
    CompletableFuture<PartitionLog> anyLog() {
        PartitionLog open = logIfOpen();
        if (open != null && status.stopped() == Errors.NONE) {
            return CompletableFuture.completedFuture(open);
        }
        CompletableFuture<PartitionLog> stored;
        CompletableFuture<PartitionLog> result = new CompletableFuture<>();
        // The lock keeps stop() out. After it the log may have another name, and the store would create an empty one.
        lock.lock();
        try {
            if (status.stopped() != Errors.NONE) {
                return CompletableFuture.failedFuture(status.stopped().exception());
            }
            if (opening != null) {
                return opening;
            }
            stored = logs.open(id, settings.log());
            opening = result;
        } finally {
            lock.unlock();
        }
        var _ = stored.thenCompose(partition.copyRole()::prepare)
                .thenApply(this::adopt)
                .whenComplete((opened, failure) -> {
                    if (failure == null) {
                        result.complete(opened);
                    } else {
                        openFailed(failure);
                        result.completeExceptionally(failure);
                    }
                });
        return result;
    }

    private PartitionLog adopt(PartitionLog opened) {
        log = opened;
        // A stopped partition must not take the log from its successor.
        synchronized (opened) {
            if (status.stopped() == Errors.NONE) {
                applySettings(opened);
                opened.listen(this);
            }
        }
        handle(new LogOpened(opened));
        return opened;
    }

    /** Ends the attempt first, so that an append that is queued after the event starts another one. */
    private void openFailed(Throwable failure) {
        lock.lock();
        try {
            opening = null;
        } finally {
            lock.unlock();
        }
        handle(new LogOpenFailed(Errors.forException(Errors.maybeUnwrapException(failure))));
    }

    private void forgetLostEnd() {
        var _ = openLog().forgetLostEnd().whenComplete((_, failure) -> {
            if (failure != null && !ErrorMapping.isLogDeleted(failure)) {
                LOG.warn(
                        "{}: cannot record that the log is complete again: {}",
                        id.topicPartition(),
                        failure.toString());
            }
        });
    }

    @Override
    public void appended(LogPosition end) {
        PartitionServices attached = services;
        if (attached != null) {
            attached.appended(partition, end.offset());
        }
        handle(new LogGrew(end));
    }

    @Override
    public void durable(LogPosition end) {
        PartitionServices attached = services;
        if (attached != null) {
            attached.durable(partition, end.offset());
        }
        handle(new LogDurable(end));
    }

    @Override
    public void truncated(LogPosition end) {
        handle(new LogTruncated(end));
    }

    @Override
    public void failed(Throwable cause) {
        LOG.error("{}: the log cannot be written; requests fail with KAFKA_STORAGE_ERROR", id, cause);
        handle(new StopRequested(Errors.KAFKA_STORAGE_ERROR));
    }

    // ---- watches

    /** See {@link PartitionWatch#start}. */
    LogPosition watch(PartitionWatch watch, FetchIsolation isolation, int maxBytes) {
        lock.lock();
        try {
            LogPosition limit = partition.limit(isolation);
            watch.startedAt(isolation, limit, maxBytes);
            PartitionRole role = status.role();
            if (role instanceof PartitionRole.Elected
                    || (role instanceof PartitionRole.Follower && isolation != FetchIsolation.LOG_END)) {
                watches.add(watch, this);
            } else {
                watches.remove(watch);
                watch.changed(PartitionWatch.ENOUGH_BYTES);
            }
            return limit;
        } finally {
            lock.unlock();
        }
    }

    void unwatch(PartitionWatch watch) {
        lock.lock();
        try {
            watches.remove(watch);
        } finally {
            lock.unlock();
        }
    }

    private String storageProblem() {
        return partition.isOffline()
                ? "the log directory is offline"
                : "the disk is full, or the log cannot be written for another reason, which 'millrace doctor' names";
    }
}
