/**
 * Reads and writes the field types of Kafka's message formats. {@code group.record} and {@code transaction.record} build the records of the
 * internal topics from them.
 */
@NullMarked
package io.millrace.coordinator.record;

import org.jspecify.annotations.NullMarked;
