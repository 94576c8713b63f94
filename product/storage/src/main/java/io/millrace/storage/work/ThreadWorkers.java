package io.millrace.storage.work;

import io.millrace.system.BlockingPool;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs each worker on its own thread, and blocking and periodic tasks in pools. */
public final class ThreadWorkers implements Workers {
    private static final Logger LOG = LoggerFactory.getLogger(ThreadWorkers.class);
    private static final int TASKS_MAX = 16;

    private final ScheduledThreadPoolExecutor timer;
    private final List<Future<?>> periodicTasks = new CopyOnWriteArrayList<>();
    private final Executor periodic = new BlockingPool("storage-repeat", TASKS_MAX);
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition noTasks = lock.newCondition();

    /** Tasks that wait or run. Guarded by the lock. */
    private int tasks;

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
        Executor pool = new BlockingPool("storage-blocking", TASKS_MAX);
        return task -> startTask(pool, task);
    }

    private void startTask(Executor pool, Runnable task) {
        countTasks(1);
        pool.execute(() -> {
            try {
                task.run();
            } finally {
                countTasks(-1);
            }
        });
    }

    private void countTasks(int change) {
        lock.lock();
        try {
            tasks += change;
            if (tasks == 0) {
                noTasks.signalAll();
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void repeat(long pauseMs, Runnable task) {
        periodicTasks.add(
                timer.scheduleWithFixedDelay(() -> startTask(periodic, task), pauseMs, pauseMs, TimeUnit.MILLISECONDS));
    }

    @Override
    public void close() {
        periodicTasks.forEach(task -> task.cancel(false));
        timer.shutdown();
    }

    @Override
    public void awaitTasks() {
        lock.lock();
        try {
            while (tasks > 0) {
                noTasks.awaitUninterruptibly();
            }
        } finally {
            lock.unlock();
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
