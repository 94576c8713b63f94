/**
 * Makes appends durable (group commit). The flusher thread of a log directory takes all logs with new data. It flushes their files in parallel, or copies
 * small appends to one journal file and flushes that. After a crash {@link io.millrace.storage.flush.JournalReplay} writes the journal back to the logs.
 *
 * <p>Small is 32 KB, or 256 KB if several logs have at most 64 KB on average and 1 MB in all. New segments are flushed
 * directly, and so is everything while there is no journal: before any load needs one, or on a full disk. Only a power failure
 * needs the journal: after {@code kill -9} the segments are complete.
 *
 * <pre>
 * Journal           chooses the appends, and connects the following
 * JournalFiles      the files in use, oldest first
 * SpareFiles        creates, empties and deletes files in the background
 * JournaledLogs     flushes the logs with the oldest entries in the background, which frees the oldest files
 * SegmentFlushPace  decides how many of those flushes are due
 * </pre>
 *
 * A truncation, move or deletion flushes its log at once, and discards the log's entries. A stop flushes all logs.
 *
 * <p>The journal gets the bytes of very small writes from {@link io.millrace.storage.flush.RecentWrites}, and reads the others from the segments.
 *
 * <p>Logs at {@code durability=memory} are flushed at a new segment and after 64 MB, to shorten recovery. A background
 * thread does the large flushes, in slices.
 */
@NullMarked
package io.millrace.storage.flush;

import org.jspecify.annotations.NullMarked;
