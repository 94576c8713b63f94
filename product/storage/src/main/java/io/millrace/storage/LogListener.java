package io.millrace.storage;

/**
 * Receives the changes of a log. Called on the thread that appends or on the flusher thread, so it must be fast and must not
 * block.
 */
public interface LogListener {
    /** The log has a new end. Records before it can be read, but a crash may still remove them. */
    void appended(LogPosition end);

    /** The log is durable up to here, as its configuration defines it. Only {@link #truncated} moves this back. */
    void durable(LogPosition end);

    /** The log was truncated, and is durable up to its new end. No earlier change is reported after this. */
    default void truncated(LogPosition end) {}

    /** The log directory has failed, and the log rejects all appends. */
    void failed(Throwable cause);
}
