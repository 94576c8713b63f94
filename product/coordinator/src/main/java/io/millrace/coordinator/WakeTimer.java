package io.millrace.coordinator;

/** Runs short tasks after a delay. Safe for any thread. */
public interface WakeTimer {
    /** Runs the task after this many milliseconds, on any thread. */
    Wake schedule(long delayMs, Runnable task);

    /** A scheduled task. */
    interface Wake {
        /** Cancels the task, unless it is already running. */
        void cancel();
    }
}
