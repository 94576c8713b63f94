/**
 * Recovers logs from their files after a stop or a crash. Also has the file changes that a crash can interrupt, and that recovery
 * then completes: truncations and the replacement of compacted segments.
 */
@NullMarked
package io.millrace.storage.recovery;

import org.jspecify.annotations.NullMarked;
