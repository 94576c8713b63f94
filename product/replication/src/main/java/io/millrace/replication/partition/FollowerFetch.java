package io.millrace.replication.partition;

/**
 * A follower's fetch of one partition.
 *
 * @param brokerEpoch the follower's (KIP-903); -1 if the request has none
 * @param mayJoin whether the controller would add the follower to the in-sync set: its broker epoch is current, and it
 *     is neither fenced, demoted nor shutting down
 */
public record FollowerFetch(int brokerId, long brokerEpoch, FollowerPosition position, boolean mayJoin) {}
