package io.millrace.storage.work;

import io.millrace.system.BlockingPool;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/** Starts a thread for each worker, and runs blocking and periodic tasks in pools. */
public final class ThreadWorkers implements Workers {
    private static final int TASKS_MAX = 16;

    /** Appends take about a quarter of a busy broker's CPU. */
    private static final int CORES_PER_APPENDER = 4;

    private final int appendersMax;
    private final ScheduledThreadPoolExecutor timer;
    private final List<Future<?>> periodicTasks = new CopyOnWriteArrayList<>();
    private final Executor periodic = new BlockingPool("storage-repeat", TASKS_MAX);
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition noTasks = lock.newCondition();

    /** Tasks that wait or run. Guarded by the lock. */
    private int tasks;

    public ThreadWorkers(String name) {
        this(name, Runtime.getRuntime().availableProcessors());
    }

    public ThreadWorkers(String name, int cores) {
        appendersMax = Math.clamp(cores / CORES_PER_APPENDER, 1, TASKS_MAX);
        timer = new ScheduledThreadPoolExecutor(
                1, Thread.ofPlatform().daemon().name(name + "-timer").factory());
        timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        timer.setContinueExistingPeriodicTasksAfterShutdownPolicy(false);
    }

    @Override
    public Worker start(String name, Worker.Step step) {
        return new WorkerChain().startFirst(name, step);
    }

    @Override
    public Worker startBefore(Worker next, String name, Worker.Step step) {
        return ((WorkerChain.Link) next).chain().startFirst(name, step);
    }

    @Override
    public int appendersMax() {
        return appendersMax;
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
}
