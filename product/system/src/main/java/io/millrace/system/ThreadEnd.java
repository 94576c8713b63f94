package io.millrace.system;

/** Waits for the end of a thread. */
public final class ThreadEnd {
    private ThreadEnd() {}

    /** An interrupt does not end the wait. It is still pending when this method returns. */
    public static void await(Thread thread) {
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
}
