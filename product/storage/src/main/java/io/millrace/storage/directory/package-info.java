/**
 * The log directories of a broker and the logs in them: opens directories, finds or chooses the one for a log, opens and deletes
 * logs.
 *
 * <p>Only {@code Volume.pathOf} knows a log's directory. Its name has a number if the file system ignores case and
 * another topic has the same letters. A new log has no files before its first append. Unused logs are not opened at
 * startup.
 */
@NullMarked
package io.millrace.storage.directory;

import org.jspecify.annotations.NullMarked;
