package io.millrace.storage.work;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs each worker on its own platform thread, and blocking and periodic tasks on virtual threads. */
public final class ThreadWorkers implements Workers {
    private static final Logger LOG = LoggerFactory.getLogger(ThreadWorkers.class);

    private final ScheduledThreadPoolExecutor timer;
    private final List<Future<?>> periodicTasks = new CopyOnWriteArrayList<>();
    private final Set<Thread> taskThreads = ConcurrentHashMap.newKeySet();

    public ThreadWorkers(String name) {
        timer = new ScheduledThreadPoolExecutor(
                1, Thread.ofPlatform().daemon().name(name + "-timer").factory());
        timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        timer.setContinueExistingPeriodicTasksAfterShutdownPolicy(false);
    }

    @Override
    public Worker start(String name, Worker.Step step) {
        ThreadWorker worker = new ThreadWorker(step);
        worker.thread = Thread.ofPlatform().daemon().name(name).unstarted(worker);
        worker.thread.start();
        return worker;
    }

    @Override
    public Executor blocking() {
        return task -> startTask("storage-blocking", task);
    }

    private void startTask(String name, Runnable task) {
        Thread thread = Thread.ofVirtual().name(name).unstarted(() -> {
            try {
                task.run();
            } finally {
                taskThreads.remove(Thread.currentThread());
            }
        });
        taskThreads.add(thread);
        thread.start();
    }

    @Override
    public void repeat(long pauseMs, Runnable task) {
        periodicTasks.add(timer.scheduleWithFixedDelay(
                () -> startTask("storage-repeat", task), pauseMs, pauseMs, TimeUnit.MILLISECONDS));
    }

    @Override
    public void close() {
        periodicTasks.forEach(task -> task.cancel(false));
        timer.shutdown();
    }

    @Override
    public void awaitTasks() {
        while (!taskThreads.isEmpty()) { // a task can start another one
            taskThreads.forEach(ThreadWorkers::awaitEnd);
        }
    }

    private static void awaitEnd(Thread thread) {
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** The thread parks until {@link #wake} or {@link #stop} is called. */
    private static final class ThreadWorker implements Worker, Runnable {
        private final Step step;
        private volatile boolean woken;
        private volatile boolean stopRequested;
        private Thread thread = Thread.currentThread();

        ThreadWorker(Step step) {
            this.step = step;
        }

        @Override
        public void wake() {
            if (!woken) {
                woken = true;
                LockSupport.unpark(thread);
            }
        }

        @Override
        public void stop() {
            stopRequested = true;
            LockSupport.unpark(thread);
            awaitEnd(thread);
        }

        @Override
        public void run() {
            try {
                while (!runUntilIdle()) {
                    Thread.onSpinWait();
                }
            } catch (RuntimeException | Error e) {
                fail(e);
            }
        }

        /** Waits for a wake-up and runs steps until there is no more work. Returns whether the worker has to end. */
        private boolean runUntilIdle() {
            while (!woken && !stopRequested) {
                LockSupport.park(this);
            }
            woken = false;
            boolean last = stopRequested; // read before the steps, so that they see all work from before the stop
            while (step.run()) {
                Thread.onSpinWait();
            }
            return last && step.isIdle();
        }

        private void fail(Throwable cause) {
            LOG.error("Thread {} has failed and ended", thread.getName(), cause);
            step.died(cause);
        }
    }
}
