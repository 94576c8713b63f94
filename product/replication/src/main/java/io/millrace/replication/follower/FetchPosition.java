package io.millrace.replication.follower;

import io.millrace.replication.comparison.LogSummary;
import io.millrace.replication.partition.FollowerPosition;
import org.jspecify.annotations.Nullable;

/**
 * Position from which a follower fetches next.
 *
 * @param lastFetchedEpoch leader epoch of the follower's last record; -1 if it has none. The leader finds diverging
 *     logs by it (KIP-595)
 * @param summary null once the leader has accepted a position
 */
public record FetchPosition(
        FollowerPosition replica,
        int lastFetchedEpoch,
        @Nullable LogSummary summary) {}
