package io.millrace.replication.comparison;

import java.util.List;

/** The next step of a leader that compares its log with those of its followers. */
public sealed interface Verdict {
    /** Serves requests, after deleting what other replicas have deleted. */
    record Lead(long deletedOffset) implements Verdict {}

    /** Makes a follower with more records the leader. */
    record HandOver(FollowerLog successor) implements Verdict {}

    /** Marks its lost offsets as damaged and continues after them, because no follower has them all. */
    record SkipLostEnd() implements Verdict {}

    /** Waits for replicas that may have more records. */
    record Wait(List<Integer> brokers) implements Verdict {}
}
