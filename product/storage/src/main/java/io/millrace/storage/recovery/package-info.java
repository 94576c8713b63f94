/**
 * Recovers logs from their files after a stop or a crash. Also has the file changes that a crash can interrupt, and that recovery
 * then completes: truncations and the replacement of compacted segments.
 *
 * <p>A log's files are compared with the checkpoint and {@code SealedSegments} when it is opened. Code that replaces or
 * truncates a sealed segment deletes that list first. A log with a {@code lostEndOffset} must not assign offsets.
 *
 * <p>A transaction index is flushed with its segment. Markers after the recovery point are added again when the log is
 * opened, from a producer snapshot that is older than the first of them.
 */
@NullMarked
package io.millrace.storage.recovery;

import org.jspecify.annotations.NullMarked;
