/**
 * Finds records by offset or timestamp. Readers take no lock: they use an immutable list of segments, and repeat a read if a
 * segment was deleted meanwhile.
 */
@NullMarked
package io.millrace.storage.read;

import org.jspecify.annotations.NullMarked;
