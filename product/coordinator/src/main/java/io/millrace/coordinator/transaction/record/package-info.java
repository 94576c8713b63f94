/** The records of {@code __transaction_state}, in Kafka's format. Each class starts with the layout of all its versions. */
@NullMarked
package io.millrace.coordinator.transaction.record;

import org.jspecify.annotations.NullMarked;
