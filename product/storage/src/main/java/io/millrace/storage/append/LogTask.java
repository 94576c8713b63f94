package io.millrace.storage.append;

import io.millrace.storage.log.LogState;
import io.millrace.storage.work.Inbox;
import java.io.IOException;

/** A task for the writer of one log. See {@link LogTasks}. */
abstract class LogTask extends Inbox.Item {
    private final LogWriter log;

    LogTask(LogWriter log) {
        this.log = log;
    }

    LogWriter log() {
        return log;
    }

    /** Runs the task. A failure of the disk takes the log directory offline. */
    abstract void run() throws IOException;

    /** Runs the task on a thread that must not wait for a flush. Returns false if the appender has to run it instead. */
    boolean runWithoutFlush() throws IOException {
        run();
        return true;
    }

    /** Whether the task gives preallocated space back. Another thread then does that before the task runs. */
    boolean trims() {
        return false;
    }

    /** Reports that the task will not run. */
    abstract void refuse(LogState.Refusal why);

    /**
     * Called instead of {@link #run} while the log is paused. It may be in another directory when it continues, so the task must
     * be repeated then.
     */
    void runPaused() throws IOException {
        refuse(LogState.Refusal.PAUSED);
    }
}
