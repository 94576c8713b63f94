/**
 * Plans where replicas should be. Pure. Used by the controller, which adds and replaces replicas automatically, and by {@code millrace cluster},
 * which plans moves from the responses of the Kafka protocol.
 *
 * <pre>
 * {@link io.millrace.metadata.balance.LoadDistribution}  load of each broker -> best broker for one more replica
 * {@link io.millrace.metadata.balance.ReplicaBalancer}   partitions -> moves that balance the brokers
 * {@link io.millrace.metadata.balance.BrokerDrain}       partitions -> moves that empty a broker
 * </pre>
 */
@NullMarked
package io.millrace.metadata.balance;

import org.jspecify.annotations.NullMarked;
