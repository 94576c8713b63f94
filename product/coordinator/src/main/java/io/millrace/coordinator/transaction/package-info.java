/**
 * The transaction coordinator (KIP-98, KIP-360, KIP-588, KIP-890): assigns transactional ids to producers, and decides whether a
 * transaction is committed or aborted.
 *
 * <pre>
 * {@link io.millrace.coordinator.transaction.TransactionCoordinator}   one shard per partition of __transaction_state
 * TransactionCoordinatorShard   finds the transaction of a command
 *   InitProducerId              new producers, which fence the previous one
 *   AddPartitionsToTxn          partitions of a transaction
 *   EndTxn                      commit, abort, timeout
 *   Transaction                 state of one transactional id, with its transitions
 * {@link io.millrace.coordinator.transaction.TransactionMarkerWriter}  writes committed outcomes to the partitions
 * </pre>
 *
 * <p>The end of a transaction has two records: first its outcome, then that all partitions have their markers. Clients and partitions learn
 * the outcome only after its record is committed. From then on it cannot change, and every later leader of the shard completes it.
 */
@NullMarked
package io.millrace.coordinator.transaction;

import org.jspecify.annotations.NullMarked;
