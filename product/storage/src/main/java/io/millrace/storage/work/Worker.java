package io.millrace.storage.work;

/** Repeats a step while there is work. */
public interface Worker {
    /** The repeated step. It never runs on two threads at a time. */
    interface Step {
        /** Does the present work. Returns whether there may be more. */
        boolean run();

        /** Whether there is no work. */
        boolean isIdle();

        /** Called if {@link #run} has thrown this. The step does not run again. */
        void died(Throwable cause);
    }

    /** Tells the worker that there is work. Safe for any thread, cheap, and never blocks. */
    void wake();

    /** Lets the worker finish the present work, and returns when it has ended. */
    void stop();
}
