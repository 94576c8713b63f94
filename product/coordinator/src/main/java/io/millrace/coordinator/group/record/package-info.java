/**
 * The records of {@code __consumer_offsets}, byte for byte as Kafka writes them. Each key and value has a class, whose
 * comment shows the layout of every version. {@link GroupRecord#read} returns the record for a key and a value.
 *
 * <p>This package only converts bytes. {@code group.state} applies the records.
 */
@NullMarked
package io.millrace.coordinator.group.record;

import org.jspecify.annotations.NullMarked;
