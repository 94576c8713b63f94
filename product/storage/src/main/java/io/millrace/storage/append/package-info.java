/**
 * Appends to logs.
 *
 * <pre>
 * LogTasks -> LogWriter -> AppendCheck     producer sequences, sizes
 *                       -> AppendGroup     offsets, leader epochs, transactions; one write for many appends
 *                       -> ActiveSegment   new segments
 * </pre>
 *
 * One thread at a time holds the writer role of a log. This is the appender thread of the log directory, or at durability=memory
 * also the thread that brings an append.
 */
@NullMarked
package io.millrace.storage.append;

import org.jspecify.annotations.NullMarked;
