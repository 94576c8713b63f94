package io.millrace.storage.append;

import io.millrace.storage.log.LogState.Refusal;
import io.millrace.storage.log.Volume;
import io.millrace.storage.work.Inbox;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The queue of tasks for one log. They run in the order in which they were queued, on one thread at a time: the thread that holds
 * the log's writer role. A thread takes the role by changing {@link #role} from IDLE to BUSY. It runs rounds of tasks, and
 * passes the role to the directory's appender if tasks are left after the last one, or a {@link Resize} is due. The appender passes
 * it on to {@link DiskTaskThreads} for that.
 */
public final class LogTasks {
    private static final int MAX_TASKS_PER_ROUND = 1024;

    /** A further round costs less than waking the appender. But the other connections of an event loop wait meanwhile. */
    private static final int MAX_ROUNDS_OF_CALLER = 4;

    private static final int IDLE = 0;
    private static final int BUSY = 1;
    /** A thread holds the role, and a task may have been queued that it has not seen. */
    private static final int BUSY_WITH_NEW_TASKS = 2;

    private final LogWriter log;
    private final Volume volume;
    private final Appender appender;
    private final Inbox<LogTask> inbox = new Inbox<>(LogTask.class);
    private final AtomicInteger role = new AtomicInteger(IDLE);

    /** The next task, if it waits for a trim or for the appender. */
    private @Nullable LogTask postponed;

    LogTasks(LogWriter log, LogDirWorkers directory) {
        this.log = log;
        this.volume = directory.volume();
        this.appender = directory.appender();
    }

    /** Queues a task for the appender. Safe for any thread. Never blocks. */
    public void put(LogTask task) {
        inbox.put(task);
        if (takeRole()) {
            appender.ready(this);
        }
    }

    /**
     * Queues a task, and runs it on an executor's thread if no other thread holds the writer role. That thread must hold no lock.
     */
    public void putAndRun(AppendTask task, Executor writes) {
        inbox.put(task);
        writes.execute(() -> {
            if (!task.isTaken() && takeRole()) {
                runRounds(false);
            }
        });
    }

    /** Runs a round, or starts a resize. Called on the appender thread, which the writer role was passed to. */
    void run() {
        Resize resize = dueResize();
        if (resize != null) {
            appender.diskTasks().start(resize, () -> resize(resize));
        } else {
            runRounds(true);
        }
    }

    private void resize(Resize resize) {
        try {
            log.resize(resize);
        } catch (IOException e) {
            var _ = volume.failed(e);
        } catch (RuntimeException e) {
            volume.fail(e);
        } finally {
            appender.ready(this);
        }
    }

    /**
     * Waits until no thread holds the writer role. Called after the appender has ended: tasks that are queued later are rejected.
     */
    public void awaitEnd() {
        while (role.get() != IDLE) {
            Thread.onSpinWait();
        }
    }

    /** Returns whether the caller holds the role now. If not, the thread that holds it will look for tasks once more. */
    private boolean takeRole() {
        while (true) {
            int now = role.get();
            if (now == BUSY_WITH_NEW_TASKS) {
                return false;
            }
            if (role.compareAndSet(now, now == IDLE ? BUSY : BUSY_WITH_NEW_TASKS)) {
                return now == IDLE;
            }
        }
    }

    /** Ends without the role: it is free if no work is left, and passed to the appender otherwise. */
    private void runRounds(boolean onAppender) {
        int roundsMax = onAppender ? 1 : MAX_ROUNDS_OF_CALLER;
        boolean returned = false;
        try {
            for (int round = 0; round < roundsMax && !returned; round++) {
                role.set(BUSY);
                runRound(onAppender);
                if (postponed != null || dueResize() != null) {
                    break;
                }
                returned = inbox.isEmpty() && role.compareAndSet(BUSY, IDLE);
            }
        } finally {
            if (!returned) {
                appender.ready(this);
            }
        }
    }

    private @Nullable Resize dueResize() {
        Resize resize = log.dueResize();
        return resize != null && refusal() == null ? resize : null;
    }

    /** Returns null if there is no task, or if the next one has to wait for a trim. */
    private @Nullable LogTask nextTask() {
        LogTask task = postponed;
        if (task != null) {
            postponed = null;
            return task;
        }
        task = inbox.take();
        if (task != null && task.trims() && log.isPreallocated()) {
            postponed = task;
            log.planTrim();
            return null;
        }
        return task;
    }

    private void runRound(boolean onAppender) {
        try {
            @Nullable LogTask task;
            for (int taken = 0; taken < MAX_TASKS_PER_ROUND && (task = nextTask()) != null; taken++) {
                run(task, onAppender);
                if (postponed != null) {
                    break;
                }
            }
            writeAppends();
        } catch (RuntimeException e) {
            volume.fail(e);
        } catch (Error e) {
            volume.fail(e);
            throw e;
        }
    }

    private void run(LogTask task, boolean onAppender) {
        boolean paused = log.isPaused();
        Refusal why = paused ? null : refusal();
        if (why != null) {
            task.refuse(why);
            return;
        }
        try {
            if (paused) {
                task.runPaused();
            } else if (onAppender) {
                task.run();
            } else if (!task.runWithoutFlush()) {
                postponed = task;
            }
        } catch (IOException e) {
            task.refuse(volume.failed(e));
            log.releaseFilesOfOtherLogs();
        } catch (RuntimeException e) {
            volume.fail(e);
            task.refuse(offline());
        }
    }

    private void writeAppends() {
        Refusal why = refusal();
        if (why == null) {
            try {
                log.write();
            } catch (IOException | RuntimeException e) {
                volume.fail(e);
                why = offline();
            }
        }
        if (why != null) {
            log.refuseAppends(why);
        }
    }

    private @Nullable Refusal refusal() {
        if (appender.hasEnded()) {
            return new Refusal(Errors.KAFKA_STORAGE_ERROR, "the log store is closed");
        }
        return volume.isOnline() ? log.state().refusal() : offline();
    }

    private Refusal offline() {
        return new Refusal(Errors.KAFKA_STORAGE_ERROR, "the log directory " + volume.path() + " is offline");
    }
}
