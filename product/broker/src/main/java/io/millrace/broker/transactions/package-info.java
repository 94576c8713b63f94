/**
 * Connects the transaction coordinator to the brokers: {@link io.millrace.broker.transactions.TransactionMarkerSender}
 * sends the markers of completed transactions to the partition leaders.
 *
 * <p>A repeated marker has no further effect. Requests to this broker need no connection ({@code LocalRequests}).
 */
@NullMarked
package io.millrace.broker.transactions;

import org.jspecify.annotations.NullMarked;
