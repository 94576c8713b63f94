package io.millrace.storage.append;

import io.millrace.storage.journal.JournalFile;
import io.millrace.storage.log.Volume;
import io.millrace.storage.work.AppendScope;
import io.millrace.storage.work.Inbox;
import io.millrace.storage.work.Worker;
import io.millrace.storage.work.Workers;
import org.jspecify.annotations.Nullable;

/** Runs the queued tasks of a directory's logs that no other thread runs. Runs on the appender thread, and on {@link ExtraAppenders}. */
public final class Appender implements Worker.Step {
    private static final int MAX_ROUND = 1024;

    private final Volume volume;

    /** Whoever takes from it holds its lock. */
    private final Inbox<Ready> inbox = new Inbox<>(Ready.class);

    private final ExtraAppenders extra;
    private final DiskTaskThreads diskTasks;
    private final Worker worker;
    private volatile boolean ended;

    private static final class Ready extends Inbox.Item {
        private final LogTasks tasks;

        Ready(LogTasks tasks) {
            this.tasks = tasks;
        }
    }

    /** Starts the thread. */
    public Appender(Volume volume, Worker flusher, Workers threads) {
        this.volume = volume;
        this.diskTasks = new DiskTaskThreads(threads);
        this.extra = new ExtraAppenders(threads.appendersMax() - 1, threads.blocking(), this::runAll);
        this.worker = threads.startBefore(flusher, "log-appender " + volume.path(), this);
    }

    /** Safe for any thread. */
    DiskTaskThreads diskTasks() {
        return diskTasks;
    }

    /** Passes the writer role of a log to the appender. Safe for any thread. */
    void ready(LogTasks tasks) {
        inbox.put(new Ready(tasks));
        if (ended) {
            runLate();
        } else {
            AppendScope.wake(worker);
            extra.startIfBehind();
        }
    }

    @Override
    public boolean isIdle() {
        synchronized (inbox) {
            return inbox.isEmpty();
        }
    }

    private @Nullable Ready take() {
        synchronized (inbox) {
            return inbox.take();
        }
    }

    @Override
    public void died(Throwable cause) {
        volume.fail(cause);
        end();
    }

    @Override
    public boolean run() {
        int taken = 0;
        @Nullable Ready log;
        extra.begin();
        try {
            while (taken < MAX_ROUND && (log = take()) != null) {
                taken++;
                if (!ended && !isIdle()) {
                    extra.startIfBehind();
                }
                long bytesBefore = volume.appendedBytes();
                log.tasks.run();
                if (volume.appendedBytes() - bytesBefore > JournalFile.ENTRY_BYTES_MAX) {
                    break; // An idle flusher starts only after the round. The disk should work during the next write.
                }
            }
        } finally {
            extra.end();
        }
        return taken > 0;
    }

    private void runAll() {
        for (Ready log = take(); log != null; log = take()) {
            log.tasks.run();
        }
    }

    /** Stops the thread after it has processed everything queued before. Tasks that arrive later are refused. */
    public void stop() {
        diskTasks.stop();
        worker.stop();
        extra.awaitEnd();
        end();
    }

    private void end() {
        ended = true;
        runLate();
    }

    boolean hasEnded() {
        return ended;
    }

    private synchronized void runLate() {
        while (run() || !isIdle()) {
            Thread.onSpinWait();
        }
    }
}
