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
 * also the thread that brings an append. With eight cores or more, further threads join the appender while it is behind.
 *
 * <p>Coordinators, a backlog, and an append that has to flush a file first always use the appender (decision 0007).
 * While a busy segment is preallocated, only the appends of its log wait. A write that finds the disk full is undone
 * and rejected. An I/O error of a write, and any failed flush, takes the log directory offline.
 */
@NullMarked
package io.millrace.storage.append;

import org.jspecify.annotations.NullMarked;
