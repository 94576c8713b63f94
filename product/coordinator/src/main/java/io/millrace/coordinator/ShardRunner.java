package io.millrace.coordinator;

import io.millrace.protocol.ErrorMapping;
import io.millrace.system.Backoff;
import java.util.ArrayDeque;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one shard: queues its commands and events, and loads and unloads it as this broker becomes or stops being its leader. At any time at
 * most one thread runs the shard. All fields that are not thread-safe belong to that thread; {@link #running} hands them over.
 */
final class ShardRunner<C, R> {
    private static final Logger LOG = LoggerFactory.getLogger(ShardRunner.class);

    /** Commands that a shard executes before other shards get the thread. */
    private static final int COMMANDS_PER_TURN = 256;

    private static final Backoff BACKOFF = new Backoff(1_000, 60_000);

    private final int id;
    private final String name;
    private final CoordinatorShardFactory<C, R> factory;
    private final ShardEnvironment environment;
    private final ShardLimits limits;

    /** Events of the log, the loader, the timer and the broker. They run before commands, and their number is not limited. */
    private final Queue<Runnable> events = new ConcurrentLinkedQueue<>();

    private final Queue<PendingCommand<C>> commands = new ConcurrentLinkedQueue<>();
    private final AtomicInteger pendingCommands = new AtomicInteger();
    private final AtomicBoolean running = new AtomicBoolean();

    private int leaderEpoch = -1;
    private long retryMs = BACKOFF.firstMs();

    /** Whether the shard was reloaded after an append of unknown outcome, and has committed nothing since. */
    private boolean reloadedWithoutCommit;

    private @Nullable ShardLoader<C, R> loader;
    private @Nullable ActiveShard<C, R> activeShard;

    /** Reply to commands while the shard is neither active nor being loaded. */
    private Errors unavailableError = Errors.NOT_COORDINATOR;

    /** The broker's own commands that came during the load. */
    private final ArrayDeque<C> commandsAfterLoad = new ArrayDeque<>();

    private long wakeAtMs = Long.MAX_VALUE;
    private WakeTimer.@Nullable Wake wake;

    ShardRunner(int id, CoordinatorShardFactory<C, R> factory, ShardEnvironment environment, ShardLimits limits) {
        this.id = id;
        this.name = factory.name() + "-" + id;
        this.factory = factory;
        this.environment = environment;
        this.limits = limits;
    }

    private record PendingCommand<C>(C command, ReplyHandle<?> replyHandle) {}

    /** Queues a client's command. Safe for any thread. */
    void submit(C command, ReplyHandle<?> replyHandle) {
        if (pendingCommands.incrementAndGet() > limits.maxPendingCommands()) {
            pendingCommands.decrementAndGet();
            replyHandle.fail(Errors.COORDINATOR_LOAD_IN_PROGRESS);
            return;
        }
        commands.add(new PendingCommand<>(command, replyHandle));
        schedule();
    }

    /**
     * Executes a client's command on the calling thread if the shard has nothing else to do, and queues it otherwise. That thread must hold
     * no lock. It does no other work of the shard.
     */
    void executeOrSubmit(C command, ReplyHandle<?> replyHandle) {
        if (!events.isEmpty() || !commands.isEmpty() || !running.compareAndSet(false, true)) {
            submit(command, replyHandle);
            return;
        }
        takeTurn(() -> {
            if (activeShard == null || activeShard.isFull()) {
                submit(command, replyHandle);
            } else {
                activeShard.execute(command, replyHandle, now());
                append();
                scheduleWake();
            }
        });
    }

    /** Queues a command of the broker's own, which gets no reply. During a load it waits for its end. Safe for any thread. */
    void execute(C command) {
        enqueue(() -> {
            if (activeShard != null) {
                activeShard.execute(command, now());
            } else if (loader != null) {
                commandsAfterLoad.add(command);
            }
        });
    }

    /** This broker leads the shard in this epoch. Safe for any thread. */
    void elect(int epoch) {
        enqueue(() -> {
            if (activeShard != null && epoch == leaderEpoch + 1) {
                // No other broker can have led the partition in between, so the state equals the log.
                leaderEpoch = epoch;
            } else if (epoch > leaderEpoch) {
                unload(Errors.NOT_COORDINATOR);
                leaderEpoch = epoch;
                retryMs = BACKOFF.firstMs();
                load();
            }
        });
    }

    /**
     * This broker no longer leads the shard. Safe for any thread.
     *
     * @param error reply to waiting and later commands
     */
    void resign(Errors error) {
        enqueue(() -> {
            unload(error);
            unavailableError = error;
            // If the topic is deleted and created again, its leader epochs start again, too.
            leaderEpoch = -1;
        });
    }

    private void enqueue(Runnable event) {
        events.add(event);
        schedule();
    }

    /** Gives the shard a turn on a worker, unless it has one. */
    private void schedule() {
        if (running.compareAndSet(false, true)) {
            try {
                environment.workers().execute(() -> takeTurn(this::work));
            } catch (RejectedExecutionException closed) {
                LOG.debug("{}: The broker has stopped", name, closed);
                failPendingCommands();
            }
        }
    }

    private void failPendingCommands() {
        for (PendingCommand<C> next = commands.poll(); next != null; next = commands.poll()) {
            next.replyHandle().fail(Errors.COORDINATOR_NOT_AVAILABLE);
        }
        running.set(false);
        if (!commands.isEmpty()) {
            schedule();
        }
    }

    private void takeTurn(Runnable work) {
        try {
            work.run();
        } catch (RejectedExecutionException closed) {
            LOG.debug("{}: The broker is stopping", name, closed);
        } catch (RuntimeException | Error bug) {
            LOG.error("{}: Unexpected error. The shard is reloaded in {} ms.", name, retryMs, bug);
            reloadAfterError();
        }
        boolean isFull = activeShard != null && activeShard.isFull();
        running.set(false);
        if (!events.isEmpty() || (!isFull && !commands.isEmpty())) {
            schedule();
        }
    }

    private void work() {
        runEvents();
        for (int left = COMMANDS_PER_TURN; left > 0 && canExecute(); left--) {
            executeNext();
            runEvents();
        }
        append();
        runEvents();
        append(); // a timer among these events may have opened a batch
        scheduleWake();
    }

    private boolean canExecute() {
        return !commands.isEmpty() && (activeShard == null || !activeShard.isFull());
    }

    private void runEvents() {
        for (Runnable event = events.poll(); event != null; event = events.poll()) {
            event.run();
        }
    }

    private void executeNext() {
        PendingCommand<C> next = commands.remove();
        pendingCommands.decrementAndGet();
        if (activeShard != null) {
            activeShard.execute(next.command(), next.replyHandle(), now());
        } else {
            next.replyHandle().fail(loader != null ? Errors.COORDINATOR_LOAD_IN_PROGRESS : unavailableError);
        }
    }

    private void append() {
        ActiveShard<C, R> shard = activeShard;
        CoordinatorBatch batch = shard == null ? null : shard.startAppend();
        if (shard != null && batch != null) {
            ShardLog log = environment.log();
            CompletableFuture<Long> unusedStage = log.append(
                            id, leaderEpoch, batch.build(log.compression()), batch.terms())
                    .whenComplete((offset, failure) -> enqueue(() -> onAppended(shard, failure)));
        }
    }

    private void onAppended(ActiveShard<C, R> shard, @Nullable Throwable failure) {
        if (shard != activeShard) {
            return;
        }
        if (failure == null) {
            shard.appendCommitted();
            reloadedWithoutCommit = false;
            retryMs = BACKOFF.firstMs();
        } else if (failure instanceof NotAppendedException rejected) {
            LOG.warn("{}: The log has rejected an append: {}", name, rejected.error());
            shard.appendRejected(AppendErrors.toClient(rejected), now());
        } else {
            logUnknownOutcome(failure);
            unload(AppendErrors.toClient(failure));
            reload();
        }
        append();
    }

    /** A retriable error is usual when the leader moves, so it is logged without a stack trace. */
    private void logUnknownOutcome(Throwable failure) {
        Errors error = Errors.forException(failure);
        if (error.exception() instanceof RetriableException) {
            LOG.warn(
                    "{}: An append has ended with {}, and its outcome is unknown. The shard is reloaded.", name, error);
        } else {
            LOG.warn("{}: An append has failed with unknown outcome. The shard is reloaded.", name, failure);
        }
    }

    /** Reloads at once the first time, later after a pause: timers would otherwise repeat a failing append without one. */
    private void reload() {
        if (reloadedWithoutCommit) {
            unavailableError = Errors.COORDINATOR_LOAD_IN_PROGRESS;
            loadLater(leaderEpoch);
        } else {
            reloadedWithoutCommit = true;
            load();
        }
    }

    private void load() {
        ShardLoader<C, R> newLoader = new ShardLoader<>(name, factory, id);
        loader = newLoader;
        var _ = newLoader
                .load(environment.log(), id, leaderEpoch, environment.loader())
                .whenComplete((done, failure) -> enqueue(() -> onLoaded(newLoader, failure)));
    }

    private void onLoaded(ShardLoader<C, R> finished, @Nullable Throwable failure) {
        if (finished != loader) {
            return;
        }
        loader = null;
        if (failure != null) {
            unavailableError = logLoadFailure(failure);
            commandsAfterLoad.clear();
            loadLater(leaderEpoch);
            return;
        }
        ActiveShard<C, R> shard = finished.activate(limits, environment);
        activeShard = shard;
        shard.execute(factory.loadedCommand(), now());
        commandsAfterLoad.forEach(command -> shard.execute(command, now()));
        commandsAfterLoad.clear();
    }

    /**
     * Logs why the shard was not loaded. A new leader is no error: the log may know of it before this shard does.
     *
     * @return the reply to commands until the shard is loaded
     */
    private Errors logLoadFailure(Throwable failure) {
        Errors error = ErrorMapping.error(failure);
        if (error == Errors.NOT_LEADER_OR_FOLLOWER || error == Errors.FENCED_LEADER_EPOCH) {
            LOG.info("{}: Not loaded, because another broker leads the partition: {}", name, error);
            return Errors.NOT_COORDINATOR;
        }
        LOG.error("{}: Cannot load the shard. Next attempt in {} ms.", name, retryMs, failure);
        return Errors.COORDINATOR_LOAD_IN_PROGRESS;
    }

    /** Loads the shard after a pause, for a disk or a follower to recover, unless it has a new leader or epoch by then. */
    private void loadLater(int epoch) {
        Runnable load = () -> {
            if (epoch == leaderEpoch && loader == null && activeShard == null) {
                load();
            }
        };
        var _ = environment.timer().schedule(retryMs, () -> enqueue(load));
        retryMs = BACKOFF.nextMs(retryMs);
    }

    private void unload(Errors error) {
        if (loader != null) {
            loader.cancel();
            loader = null;
        }
        commandsAfterLoad.clear();
        unavailableError = Errors.NOT_COORDINATOR;
        if (activeShard != null) {
            ActiveShard<C, R> unloaded = activeShard;
            activeShard = null;
            unloaded.close(error);
        }
    }

    /** After a bug in a replay, or without memory, the state may be wrong. */
    private void reloadAfterError() {
        unload(Errors.NOT_COORDINATOR);
        if (leaderEpoch >= 0) {
            unavailableError = Errors.COORDINATOR_LOAD_IN_PROGRESS;
            loadLater(leaderEpoch);
        }
    }

    private void scheduleWake() {
        OptionalLong next =
                activeShard == null || activeShard.isFull() ? OptionalLong.empty() : activeShard.nextTimerMs();
        if (next.isEmpty() || next.getAsLong() >= wakeAtMs) {
            return;
        }
        if (wake != null) {
            wake.cancel();
        }
        wakeAtMs = next.getAsLong();
        long delayMs = Math.max(0, wakeAtMs - now().steadyMs());
        wake = environment.timer().schedule(delayMs, () -> enqueue(this::fireTimers));
    }

    private void fireTimers() {
        wakeAtMs = Long.MAX_VALUE;
        wake = null;
        if (activeShard != null) {
            activeShard.fireTimers(now());
        }
    }

    private Timestamps now() {
        return environment.clock().get();
    }
}
