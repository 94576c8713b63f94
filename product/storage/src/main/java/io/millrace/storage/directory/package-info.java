/**
 * The log directories of a broker and the logs in them: opens directories, finds or chooses the one for a log, opens and deletes
 * logs.
 */
@NullMarked
package io.millrace.storage.directory;

import org.jspecify.annotations.NullMarked;
