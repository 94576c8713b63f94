package io.millrace.migration;

import java.io.Serial;
import org.jspecify.annotations.Nullable;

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
    private final boolean concernsOneTopic;

    public MigrationException(Kind kind, String message) {
        this(kind, message, null, false);
    }

    public MigrationException(String message) {
        this(Kind.FAILED, message);
    }

    public MigrationException(String message, Throwable cause) {
        this(Kind.FAILED, message, cause, false);
    }

    private MigrationException(Kind kind, String message, @Nullable Throwable cause, boolean concernsOneTopic) {
        super(message, cause);
        this.kind = kind;
        this.concernsOneTopic = concernsOneTopic;
    }

    /** Creates a failure after which a copy can go on with the other topics. */
    public static MigrationException ofTopic(String message) {
        return new MigrationException(Kind.FAILED, message, null, true);
    }

    /** As {@link #ofTopic(String)}, with a cause. */
    public static MigrationException ofTopic(String message, Throwable cause) {
        return new MigrationException(Kind.FAILED, message, cause, true);
    }

    public boolean concernsOneTopic() {
        return concernsOneTopic;
    }

    public Kind kind() {
        return kind;
    }
}
