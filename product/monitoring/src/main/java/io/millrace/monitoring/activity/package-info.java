/**
 * Reports on the use of the cluster: topic rates, writers, clients, consumer lag, disks and recent changes.
 *
 * <p>{@link io.millrace.monitoring.activity.BrokerActivity} has the rows of one broker. {@link
 * io.millrace.monitoring.activity.ClusterActivity} adds up those of all brokers and applies ACLs. Commands and brokers ask
 * for them on the Kafka port, with an {@link io.millrace.monitoring.activity.ActivityQuery}.
 */
@NullMarked
package io.millrace.monitoring.activity;

import org.jspecify.annotations.NullMarked;
