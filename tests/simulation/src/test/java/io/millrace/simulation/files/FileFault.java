package io.millrace.simulation.files;

/** The ways in which a file or directory goes wrong without an I/O error. */
public enum FileFault {
    MISSING,
    EMPTY,
    CUT,
    WRONG_BIT,
    ZEROED_SECTOR,
    OLDER_VERSION
}
