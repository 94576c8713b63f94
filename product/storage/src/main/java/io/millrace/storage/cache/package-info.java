/**
 * Drops the pages of bulk data from the page cache when all readers have passed them, so that the next appends use the same memory again.
 * Otherwise Linux has to find a new page for each one that is written, which can cost more than all other work of a broker (decision 0101).
 * Only flushed pages are dropped, so nothing here can change a record.
 */
@NullMarked
package io.millrace.storage.cache;

import org.jspecify.annotations.NullMarked;
