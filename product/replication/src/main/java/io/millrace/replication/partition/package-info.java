/**
 * One partition on this broker, as leader and as follower. {@link io.millrace.replication.partition.Partition} is the
 * entry point.
 *
 * <pre>
 * PendingAppends        appends that wait until the log is open or truncated
 * PartitionRole         leader, follower or none; RoleChanges changes it
 * HighWatermarkTracker  durable end offset and high watermark
 * InSyncReplicas        followers' fetches and the in-sync set, as leader
 * DelayedRequests       produce and fetch requests that wait for an offset
 * PartitionWatch        reports changes to a fetch or a fetch session
 * </pre>
 */
@NullMarked
package io.millrace.replication.partition;

import org.jspecify.annotations.NullMarked;
