/**
 * Handlers for producer ids and transactions: requests of clients and brokers to the transaction coordinator, and
 * markers.
 */
@NullMarked
package io.millrace.broker.api.transactions;

import org.jspecify.annotations.NullMarked;
