package io.millrace.system;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks one at a time, in the order of their submission. Keeps a producer's batches in order while one of them is
 * decompressed. Safe for any thread.
 */
public final class SequentialTasks {
    private static final Logger LOG = LoggerFactory.getLogger(SequentialTasks.class);

    private final Queue<Task> tasks = new ArrayDeque<>();
    private volatile boolean busy;

    private record Task(Executor executor, Runnable work) {}

    /** Whether a task runs or waits. Work that must not overtake it has to be submitted here, too. */
    public boolean busy() {
        return busy;
    }

    /** @param executor runs this task when its turn comes */
    public void run(Executor executor, Runnable task) {
        synchronized (tasks) {
            tasks.add(new Task(executor, task));
            if (busy) {
                return;
            }
            busy = true;
        }
        executor.execute(this::runSome);
    }

    /** Gives up the thread after each task, so that busy partitions cannot keep all threads of the executor. */
    private void runSome() {
        for (Task task = next(); task != null; task = nextToRunHere()) {
            try {
                task.work().run();
            } catch (RuntimeException bug) {
                LOG.error(
                        "Decompressing or converting a produced batch failed unexpectedly; continuing with the next",
                        bug);
            }
        }
    }

    /** Passes the next task to its executor. Returns it instead if that has stopped. */
    private @Nullable Task nextToRunHere() {
        Task next;
        synchronized (tasks) {
            next = tasks.peek();
            busy = next != null;
        }
        try {
            if (next != null) {
                next.executor().execute(this::runSome);
            }
            return null;
        } catch (RejectedExecutionException stopping) {
            return next();
        }
    }

    private Task next() {
        synchronized (tasks) {
            return tasks.remove();
        }
    }
}
