/**
 * Verifies that transactional writes belong to an open transaction (KIP-890), so that a late batch cannot open a
 * transaction that nobody ends. Also ends transactions in the partitions of this broker.
 *
 * <pre>
 * {@link io.millrace.broker.verification.TransactionVerifier}         lets writes proceed once their transaction is verified
 *   PendingProducerWrites     queue of one producer for one partition
 *   AddPartitionsToTxnClient  requests to the transaction coordinators
 * {@link io.millrace.broker.verification.LocalMarkerWriter}           writes transaction markers to partitions and groups
 * {@link io.millrace.broker.verification.HangingTransactionAborter}   finds and aborts transactions that no coordinator knows
 * </pre>
 */
@NullMarked
package io.millrace.broker.verification;

import org.jspecify.annotations.NullMarked;
