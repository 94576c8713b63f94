/**
 * Copies record batches with their offsets. A {@code BatchSource}, which is a cluster or a backup, provides them.
 * {@code PartitionCopy} appends them to the target, and {@code LogComparison} verifies the result.
 */
@NullMarked
package io.millrace.migration.records;

import org.jspecify.annotations.NullMarked;
