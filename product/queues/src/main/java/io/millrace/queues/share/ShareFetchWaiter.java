package io.millrace.queues.share;

/** A fetch that waits for records. Compared by identity. */
public interface ShareFetchWaiter {
    /** Lets the fetch try again, on another thread. False if it no longer waits. */
    boolean wake();
}
