package io.millrace.migration;

import java.io.Serial;

/** A failure of a migration, backup or restore. The message names the cause and the next step. */
public final class MigrationException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    /** Tells mistakes in the request from failures of the work. */
    public enum Kind {
        FAILED,
        /** The request cannot work as it is. Nothing was attempted. */
        INVALID_ARGUMENT,
        /** A topic or a backup that the request names does not exist. */
        NOT_FOUND
    }

    private final Kind kind;

    public MigrationException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    public MigrationException(String message) {
        this(Kind.FAILED, message);
    }

    public MigrationException(String message, Throwable cause) {
        super(message, cause);
        this.kind = Kind.FAILED;
    }

    public Kind kind() {
        return kind;
    }
}
