package io.millrace.queues.share;

import io.millrace.coordinator.WakeTimer;
import org.jspecify.annotations.Nullable;

/** Runs a task in the blocking pool when the first lock or wait of a share-partition expires. Guarded by the lock of the share-partition. */
final class ExpiryTimer {
    private final ShareEnvironment environment;
    private final Runnable task;
    private WakeTimer.@Nullable Wake wake;
    private long dueMs = Long.MAX_VALUE;

    /** @param task has to call {@link #clear} */
    ExpiryTimer(ShareEnvironment environment, Runnable task) {
        this.environment = environment;
        this.task = task;
    }

    /** Runs the task at this time or before. A later lock can expire first, because the lock duration of a group can change. */
    void runBy(long deadlineMs) {
        if (deadlineMs < dueMs) {
            clear();
            dueMs = deadlineMs;
            wake = environment
                    .timer()
                    .schedule(
                            Math.max(1, deadlineMs - environment.nowMs()),
                            () -> environment.blocking().execute(task));
        }
    }

    boolean isDue() {
        return environment.nowMs() >= dueMs;
    }

    void clear() {
        dueMs = Long.MAX_VALUE;
        if (wake != null) {
            wake.cancel();
            wake = null;
        }
    }
}
