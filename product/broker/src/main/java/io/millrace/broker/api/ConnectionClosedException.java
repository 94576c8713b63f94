package io.millrace.broker.api;

/** Thrown by a handler to close the connection, where the protocol has no way to report an error. */
public final class ConnectionClosedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** @param reason for the log */
    public ConnectionClosedException(String reason) {
        super(reason, null, false, false);
    }
}
