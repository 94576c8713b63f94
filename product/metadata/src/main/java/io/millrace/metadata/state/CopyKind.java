package io.millrace.metadata.state;

/** The copies of a cluster into which a {@link StatePart} can go. */
public enum CopyKind {
    BACKUP,
    RESTORE_POINT,
    STANDBY
}
