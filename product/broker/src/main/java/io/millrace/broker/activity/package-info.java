/**
 * Reports on the use of the cluster: topic rates, writers, clients, consumer lag, disks and recent changes.
 *
 * <p>{@link io.millrace.broker.activity.BrokerActivity} has the rows of one broker. {@link
 * io.millrace.broker.activity.ClusterActivity} adds up those of all brokers and applies ACLs. Commands and brokers ask
 * for them on the Kafka port, with an {@link io.millrace.broker.activity.ActivityQuery}.
 */
@NullMarked
package io.millrace.broker.activity;

import org.jspecify.annotations.NullMarked;
