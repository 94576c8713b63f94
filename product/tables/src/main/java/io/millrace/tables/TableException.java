package io.millrace.tables;

import java.io.Serial;

/** A failure that ends the writer or a reader of a table, with a message for the user. */
public final class TableException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    public enum Kind {
        /** The options do not fit the table. Another process may be writing it with the right ones. */
        INVALID,
        /** No process can continue the table until someone acts. */
        STOPPED,
        /** The table has another writer now, or was deleted. */
        REPLACED
    }

    private final Kind kind;

    private TableException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    public static TableException invalid(String message) {
        return new TableException(Kind.INVALID, message);
    }

    public static TableException stopped(String message) {
        return new TableException(Kind.STOPPED, message);
    }

    public static TableException replaced(String message) {
        return new TableException(Kind.REPLACED, message);
    }

    public Kind kind() {
        return kind;
    }
}
