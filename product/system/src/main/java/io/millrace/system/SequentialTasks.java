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

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private volatile boolean busy;

    /** Whether a task runs or waits. Work that must not overtake it has to be submitted here, too. */
    public boolean busy() {
        return busy;
    }

    /** @param executor runs this task and those submitted while it is busy, if no other executor does already */
    public void run(Executor executor, Runnable task) {
        synchronized (tasks) {
            tasks.add(task);
            if (busy) {
                return;
            }
            busy = true;
        }
        executor.execute(() -> runSome(executor));
    }

    /** Gives up the thread after each task, so that busy partitions cannot keep all threads of the executor. */
    private void runSome(Executor executor) {
        for (Runnable task = next(); task != null; task = next()) {
            try {
                task.run();
            } catch (RuntimeException bug) {
                LOG.error(
                        "Decompressing or converting a produced batch failed unexpectedly; continuing with the next",
                        bug);
            }
            if (hasNext() && continueLater(executor)) {
                return;
            }
        }
    }

    private boolean continueLater(Executor executor) {
        try {
            executor.execute(() -> runSome(executor));
            return true;
        } catch (RejectedExecutionException stopping) {
            return false;
        }
    }

    private boolean hasNext() {
        synchronized (tasks) {
            return !tasks.isEmpty();
        }
    }

    private @Nullable Runnable next() {
        synchronized (tasks) {
            Runnable task = tasks.poll();
            busy = task != null;
            return task;
        }
    }
}
