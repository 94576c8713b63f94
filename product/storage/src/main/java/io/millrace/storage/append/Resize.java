package io.millrace.storage.append;

/** A change to the preallocated space of a log. */
enum Resize {
    ALLOCATE,
    /** Gives the space back. */
    TRIM
}
