/**
 * Exactly-once processing under faults. {@link io.millrace.compat.exactlyonce.TransactionalCopier} and a Kafka Streams application
 * consume, process and produce in transactions. Faults hit them and the brokers at random. A {@code read_committed} consumer checks
 * that each input has one result, in order.
 */
@NullMarked
package io.millrace.compat.exactlyonce;

import org.jspecify.annotations.NullMarked;
