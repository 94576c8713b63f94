package io.millrace.sql;

import java.io.Serial;
import org.jspecify.annotations.Nullable;

/** A failure of a query, with a message for the user. */
public final class QueryException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    public enum Kind {
        /** The text of the query has a mistake, such as an unknown name. */
        INVALID,
        /** The query does not fit the types of the fields. */
        MISTYPED,
        /** An expression fails for a value, as a cast can. */
        BAD_VALUE,
        /** A record cannot be decoded. */
        UNDECODABLE,
        FAILED,
        CANCELLED
    }

    private final Kind kind;

    public QueryException(Kind kind, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    public static QueryException invalid(String message) {
        return new QueryException(Kind.INVALID, message, null);
    }

    public static QueryException failed(String message, @Nullable Throwable cause) {
        return new QueryException(Kind.FAILED, message, cause);
    }

    public Kind kind() {
        return kind;
    }

    /** Returns true if DuckDB has refused the statement before it read a record. */
    public boolean isMistake() {
        return kind == Kind.INVALID || kind == Kind.MISTYPED;
    }

    boolean concernsDecimal() {
        return dependsOnRecords() && String.valueOf(getMessage()).contains("DECIMAL");
    }

    /** Returns true if the query could succeed on other records. */
    public boolean dependsOnRecords() {
        return kind == Kind.MISTYPED || kind == Kind.BAD_VALUE || kind == Kind.UNDECODABLE;
    }
}
