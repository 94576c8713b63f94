package io.millrace.formats.schema;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A record does not fit its schema. The message names the field and the reason. */
public final class SchemaMismatchException extends Exception {
    private static final long serialVersionUID = 1;

    private final @Nullable String field;

    public SchemaMismatchException(String message) {
        this(message, null, null);
    }

    public SchemaMismatchException(String message, Throwable cause) {
        this(message, null, cause);
    }

    public SchemaMismatchException(String message, @Nullable String field, @Nullable Throwable cause) {
        super(message, cause);
        this.field = field;
    }

    /** The top-level field that has the fault, if that is known. */
    public Optional<String> field() {
        return Optional.ofNullable(field);
    }
}
