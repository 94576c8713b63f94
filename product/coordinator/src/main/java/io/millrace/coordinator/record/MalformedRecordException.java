package io.millrace.coordinator.record;

/** Thrown for a record that does not have the format of its version. Its shard cannot be loaded. */
public final class MalformedRecordException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public MalformedRecordException(String message) {
        super(message);
    }

    public MalformedRecordException(String message, Throwable cause) {
        super(message, cause);
    }
}
