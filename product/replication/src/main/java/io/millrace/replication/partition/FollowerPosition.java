package io.millrace.replication.partition;

/**
 * Position of a follower's replica, as its fetch reports it.
 *
 * @param leaderEpoch the leader epoch under which it follows
 * @param logStartOffset durable log start offset: the follower cannot restore records before it
 * @param fetchOffset its log end offset
 * @param durableOffset end of the records that are as durable as the topic requires. Only these are acknowledged. -1 if
 *     the request has none
 */
public record FollowerPosition(int leaderEpoch, long logStartOffset, long fetchOffset, long durableOffset) {
    public long acknowledged() {
        return Math.min(fetchOffset, durableOffset);
    }
}
