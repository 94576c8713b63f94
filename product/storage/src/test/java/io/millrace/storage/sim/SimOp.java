package io.millrace.storage.sim;

/** Operations of a {@link SimDisk} that can have faults. */
public enum SimOp {
    READ,
    OPEN,
    WRITE,
    PREALLOCATE,
    TRUNCATE,
    FORCE,
    RENAME,
    DELETE,
    SYNC_DIRECTORY
}
