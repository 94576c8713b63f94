package io.millrace.storage.append;

/** How appends get to their segment's file. */
enum WriteMode {
    PAGE_CACHE,
    /** To the page cache, but possibly later, together with other appends (decision 0035). */
    BUFFERED,
    /** With direct I/O (decision 0034). */
    DIRECT
}
