package io.millrace.replication.partition;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Appends that wait for an offset, in the order in which the log has written them. A retry of a batch that the log
 * already had waits behind earlier appends, although its own offset is lower. Not thread-safe.
 */
final class DelayedProduces {
    private final ArrayDeque<PartitionAppend> waiting = new ArrayDeque<>();

    void add(PartitionAppend append) {
        waiting.add(append);
    }

    /** Removes the first append if its end offset is reached; null if there is none. */
    @Nullable
    PartitionAppend poll(long reachedOffset) {
        PartitionAppend head = waiting.peek();
        return head != null && head.endOffset() <= reachedOffset ? waiting.poll() : null;
    }

    List<PartitionAppend> removeExpired(long nowNanos) {
        List<PartitionAppend> expired = new ArrayList<>();
        waiting.removeIf(append -> append.isLate(nowNanos) && expired.add(append));
        return expired;
    }

    List<PartitionAppend> removeAll() {
        List<PartitionAppend> all = List.copyOf(waiting);
        waiting.clear();
        return all;
    }
}
