/**
 * Consumer lag. {@link io.millrace.broker.lag.LeaderLogs} reads offsets and records from the leaders of partitions, on this
 * broker or others, and {@link io.millrace.broker.lag.ConsumerLag} compares them with the committed offsets of groups.
 */
@NullMarked
package io.millrace.broker.lag;

import org.jspecify.annotations.NullMarked;
