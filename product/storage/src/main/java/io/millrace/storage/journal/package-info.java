/**
 * Files of a log directory's journal: copies of small appends to many logs, which one flush makes durable.
 *
 * <pre>
 * {@link io.millrace.storage.journal.JournalFile}       writes a file
 * {@link io.millrace.storage.journal.JournalFormatV3}   the format it writes; the earlier versions are only read
 * {@link io.millrace.storage.journal.JournalReader}     reads the {@link io.millrace.storage.journal.JournalEntry entries} after a crash
 * </pre>
 */
@NullMarked
package io.millrace.storage.journal;

import org.jspecify.annotations.NullMarked;
