/**
 * The state that all other parts of storage use: of an open log ({@link LogState}), and of its log directory ({@link Volume}).
 * Also reads and writes the small files that describe logs, such as the checkpoint of a log directory.
 */
@NullMarked
package io.millrace.storage.log;

import org.jspecify.annotations.NullMarked;
