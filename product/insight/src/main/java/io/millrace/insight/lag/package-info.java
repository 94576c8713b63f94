/**
 * Consumer lag. {@link io.millrace.insight.lag.LeaderLogs} reads offsets and records from the leaders of partitions, on this
 * broker or others, and {@link io.millrace.insight.lag.ConsumerLag} compares them with the committed offsets of groups.
 */
@NullMarked
package io.millrace.insight.lag;

import org.jspecify.annotations.NullMarked;
