/**
 * Finds records by offset or timestamp. Readers take no lock: they use an immutable list of segments, and repeat a read if a
 * segment was deleted meanwhile.
 *
 * <p>A {@code LogPosition} is a reader's limit. A {@code LogSlice} keeps its file open while retention deletes it.
 */
@NullMarked
package io.millrace.storage.read;

import org.jspecify.annotations.NullMarked;
