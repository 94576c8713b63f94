/**
 * The log of one partition, made of its writer, its reader and its flush state. {@link RelocatableLog} stays the same for other
 * modules while truncations and moves replace the {@link SegmentedLog} behind it.
 */
@NullMarked
package io.millrace.storage.partition;

import org.jspecify.annotations.NullMarked;
