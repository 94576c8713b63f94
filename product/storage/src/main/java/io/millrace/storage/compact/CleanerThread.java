package io.millrace.storage.compact;

import io.millrace.storage.work.Worker;
import io.millrace.storage.work.Workers;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compacts one log after the other, as long as one is due. Runs on a thread of its own. */
final class CleanerThread implements Worker.Step, CleanerThrottle {
    private static final Logger LOG = LoggerFactory.getLogger(CleanerThread.class);

    private final LogCleaner cleaner;
    private final Worker worker;
    private volatile boolean requested;
    private volatile @Nullable CleanerRun current;
    private volatile boolean stopping;

    /** Starts the thread. */
    CleanerThread(LogCleaner cleaner, Workers workers, String name) {
        this.cleaner = cleaner;
        this.worker = workers.start(name, this);
    }

    /** Looks for logs to compact. Safe for any thread. */
    void request() {
        requested = true;
        worker.wake();
    }

    /** Stops the thread, and abandons its present log. */
    void stop() {
        stopping = true;
        worker.stop();
        CleanerRun abandoned = current;
        current = null;
        if (abandoned != null) {
            cleaner.abandoned(abandoned);
        }
    }

    private boolean mustStop() {
        return stopping || cleaner.isStopped();
    }

    @Override
    public void used(long bytes) throws IOException {
        cleaner.throttle(bytes, this::mustStop);
        if (mustStop()) {
            throw new CleaningStoppedException("the cleaner is stopping");
        }
    }

    @Override
    public boolean isIdle() {
        CleanerRun run = current;
        return mustStop() || (run == null ? !requested : !run.ready().isDone());
    }

    @Override
    public void died(Throwable cause) {
        LOG.error("A cleaner thread has failed. Its log is not compacted until the broker is restarted", cause);
    }

    @Override
    public boolean run() {
        if (mustStop()) {
            return false;
        }
        CleanerRun run = current;
        return run == null ? startNext() : continueWith(run);
    }

    private boolean startNext() {
        if (!requested) {
            return false;
        }
        requested = false; // cleared first, so that a request during the search leads to another search
        CleanerRun next = cleaner.next(this);
        if (next != null) {
            requested = true;
            current = next;
            wakeWhenReady(next);
        }
        return true;
    }

    private boolean continueWith(CleanerRun run) {
        if (!run.ready().isDone()) {
            return false;
        }
        try {
            if (run.step()) {
                wakeWhenReady(run);
                return true;
            }
            current = null;
            cleaner.finished(run);
        } catch (IOException | RuntimeException e) {
            current = null;
            cleaner.failed(run, e);
        }
        return true;
    }

    private void wakeWhenReady(CleanerRun run) {
        var _ = run.ready().whenComplete((done, failure) -> worker.wake());
    }
}
