package io.millrace.security.admission;

import io.millrace.security.acl.ClientAccess;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Passes only a few tasks of each user to a pool at a time. The others wait here, without a thread. So in the queue of the pool, and in that of
 * the memory for records, a task has only a few of any other user before it. Tasks must not wait for each other. Safe for any thread.
 */
public final class TaskShares {
    private final int tasksMax;
    /** The users that have a task in a pool. Guarded by this object. */
    private final Map<Requester, Lane> lanes = new HashMap<>();

    private record Queued(Executor pool, Runnable task) {}

    private static final class Lane {
        final Queue<Queued> waiting = new ArrayDeque<>();
        int started;
    }

    /** Lets one user keep all processors busy, also while some of its tasks read from a disk. */
    public TaskShares() {
        this(Math.max(4, Runtime.getRuntime().availableProcessors()));
    }

    public TaskShares(int tasksMax) {
        this.tasksMax = tasksMax;
    }

    /** Runs tasks of a client in a pool. Only a task that need not wait can be rejected. */
    public Executor of(ClientAccess client, Executor pool) {
        return task -> execute(Requester.of(client), new Queued(pool, task));
    }

    private void execute(Requester user, Queued task) {
        synchronized (this) {
            Lane lane = lanes.computeIfAbsent(user, _ -> new Lane());
            if (lane.started == tasksMax) {
                lane.waiting.add(task);
                return;
            }
            lane.started++;
        }
        try {
            start(user, task);
        } catch (RejectedExecutionException stopped) {
            startNext(user);
            throw stopped;
        }
    }

    private void start(Requester user, Queued queued) {
        queued.pool().execute(() -> {
            try {
                queued.task().run();
            } finally {
                startNext(user);
            }
        });
    }

    /** Tasks that have been accepted run also if their pool has stopped, because they release buffers and complete requests. */
    private void startNext(Requester user) {
        for (Queued next = next(user); next != null; next = next(user)) {
            try {
                start(user, next);
                return;
            } catch (RejectedExecutionException stopped) {
                next.task().run();
            }
        }
    }

    /** Returns null, and frees the place, if no task of the user waits. */
    private synchronized @Nullable Queued next(Requester user) {
        Lane lane = Objects.requireNonNull(lanes.get(user));
        Queued next = lane.waiting.poll();
        if (next == null && --lane.started == 0) {
            lanes.remove(user);
        }
        return next;
    }
}
