/**
 * Replicates partitions from their leaders.
 *
 * <pre>
 * ReplicaFetchers       assigns partitions to fetchers, one or more for each leader
 * ReplicaFetcher        sends fetches to one leader; FollowerFetchSession decides what they contain
 * FollowerPartition     reacts to the response for one partition: appends, truncates or retries (FollowerAction)
 * FetchResponseAppends  tracks the appends of one response
 * </pre>
 */
@NullMarked
package io.millrace.replication.follower;

import org.jspecify.annotations.NullMarked;
