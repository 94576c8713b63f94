/**
 * Replicates partitions from their leaders.
 *
 * <pre>
 * ReplicaFetchers       assigns partitions to fetchers, one or more for each leader
 * ReplicaFetcher        sends fetches to one leader; FollowerFetchSession decides what they contain
 * FollowerStateMachine  decides about the response for one partition: append, truncate or retry
 * FollowerPartition     executes those decisions
 * FetchResponseAppends  tracks the appends of one response
 * </pre>
 */
@NullMarked
package io.millrace.replication.follower;

import org.jspecify.annotations.NullMarked;
