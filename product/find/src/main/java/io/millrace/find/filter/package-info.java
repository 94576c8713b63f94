/**
 * Filters that let a search by key or trace id skip blocks of a log. Searches build them, and they exist only in memory.
 *
 * <p>A filter has at least the terms of all committed records in its offsets. Compaction and retention only remove records, so they keep that
 * true. Whatever can put other records there changes the log's {@link FilterCache.Version}.
 */
@NullMarked
package io.millrace.find.filter;

import org.jspecify.annotations.NullMarked;
