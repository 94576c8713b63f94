package io.millrace.sql;

/** The subjects of the warnings of a query, with the most important first. */
public enum WarningKind {
    SKIPPED_RECORDS,
    MISSING_FIELD,

    /** Explains the type or the name of a column in a complete answer. A type that can make an answer wrong fails the query. */
    TYPE_NOTE
}
