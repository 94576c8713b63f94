package io.millrace.replication.follower;

import io.millrace.replication.partition.FollowerPosition;

/**
 * Position from which a follower fetches next.
 *
 * @param lastFetchedEpoch leader epoch of the follower's last record; -1 if it has none. The leader finds diverging
 *     logs by it (KIP-595)
 */
record FetchPosition(FollowerPosition replica, int lastFetchedEpoch) {}
