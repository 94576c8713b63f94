/**
 * Partitions of this broker, as leader and as follower.
 *
 * <pre>
 * Replicas      all partitions of this broker; follows the cluster image
 * Replication   fetchers for the partitions that other brokers lead, in-sync sets for those that this broker leads
 * IsrUpdates    sends changes of in-sync sets to the controller
 *
 * partition     one partition: append -> log -> durable here and at followers -> high watermark -> acknowledgement
 * follower      fetchers, one or more for each leader
 * throttle      replication quotas
 * validation    checks of the batches that producers send
 * </pre>
 */
@NullMarked
package io.millrace.replication;

import org.jspecify.annotations.NullMarked;
