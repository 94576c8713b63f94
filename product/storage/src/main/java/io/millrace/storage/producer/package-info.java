/**
 * The state of a log's idempotent and transactional producers (KIP-98), with the same decisions as Kafka 4.4. This package has no threads,
 * no clock and no files.
 *
 * <pre>
 * {@link io.millrace.storage.producer.ProducerStates}       the producers of one log: checks batches, then applies them
 * {@link io.millrace.storage.producer.ProducerCheckResult}  the result of a check: accepted, duplicate or refused
 * {@link io.millrace.storage.producer.TransactionChange}    the transaction that a batch has started or ended
 * {@link io.millrace.storage.producer.ProducerSnapshot}     all states as a file in Kafka's format
 * {@link io.millrace.storage.producer.ProducerBudget}       the heap for the producers of all logs
 * </pre>
 */
@NullMarked
package io.millrace.storage.producer;

import org.jspecify.annotations.NullMarked;
