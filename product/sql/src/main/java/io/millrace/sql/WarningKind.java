package io.millrace.sql;

/** The subjects of the warnings of a query, with the most important first. */
public enum WarningKind {
    SKIPPED_RECORDS,
    MISSING_FIELD,
    UNEXPECTED_TYPE
}
