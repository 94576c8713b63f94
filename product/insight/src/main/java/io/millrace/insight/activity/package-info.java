/**
 * Reports on the use of the cluster: topic rates, writers, clients, consumer lag, disks and recent changes.
 *
 * <p>{@link io.millrace.insight.activity.BrokerActivity} has the rows of one broker. {@link
 * io.millrace.insight.activity.ClusterActivity} adds up those of all brokers. Each report is a {@link
 * io.millrace.insight.activity.ReportOperation}.
 */
@NullMarked
package io.millrace.insight.activity;

import org.jspecify.annotations.NullMarked;
