/**
 * Makes appends durable (group commit). The flusher thread of a log directory takes all logs with new data. It flushes their files in parallel, or copies
 * small appends to one journal file and flushes that. After a crash {@link io.millrace.storage.flush.JournalReplay} writes the journal back to the logs.
 */
@NullMarked
package io.millrace.storage.flush;

import org.jspecify.annotations.NullMarked;
