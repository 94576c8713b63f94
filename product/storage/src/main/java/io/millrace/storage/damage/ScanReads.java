package io.millrace.storage.damage;

/** The way in which a scan reads. */
enum ScanReads {
    /** Through the page cache. This sees what consumers are sent. */
    CACHED,
    /** Past the page cache, as far as the log is flushed. This sees what is on the disk, and evicts nothing. */
    UNCACHED
}
