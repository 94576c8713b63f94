/**
 * Plans where replicas should be. Pure. Used by the controller, which adds, replaces and balances replicas automatically, by
 * {@code millrace cluster} and by the console.
 *
 * <pre>
 * {@link io.millrace.metadata.balance.LoadDistribution}  load of each broker -> best broker for one more replica
 * {@link io.millrace.metadata.balance.BalancePlanner}    partitions and their load -> moves that balance the brokers
 * {@link io.millrace.metadata.balance.BrokerDrain}       partitions -> moves that empty a broker
 * </pre>
 */
@NullMarked
package io.millrace.metadata.balance;

import org.jspecify.annotations.NullMarked;
