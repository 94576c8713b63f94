/** Compares the records of {@code __transaction_state} with those that Kafka's own classes write. */
@NullMarked
package io.millrace.coordinator.transaction.record;

import org.jspecify.annotations.NullMarked;
