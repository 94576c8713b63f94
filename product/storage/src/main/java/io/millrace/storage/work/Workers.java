package io.millrace.storage.work;

import java.util.concurrent.Executor;

/** Starts the workers and periodic tasks of a log store. Tests replace it to control the order in which they run. */
public interface Workers extends AutoCloseable {
    /** Starts a worker with this thread name. */
    Worker start(String name, Worker.Step step);

    /** Starts a worker that passes work on to another one. That may start only when the step has returned, so the step must not wait for it.
     * The step is repeated only while it is not idle. */
    default Worker startBefore(Worker next, String name, Worker.Step step) {
        return start(name, step);
    }

    /** The number of threads that may append to the logs of one directory at the same time. */
    default int appendersMax() {
        return 1;
    }

    /** Returns an executor for tasks that may block. They do not delay the tasks of executors from other calls. */
    Executor blocking();

    /** Repeats a task with this pause until {@link #close}. The task must not throw. */
    void repeat(long pauseMs, Runnable task);

    /** Ends the tasks of {@link #repeat}. */
    @Override
    void close();

    /** Waits until no task of {@link #blocking} or {@link #repeat} is running. */
    void awaitTasks();
}
