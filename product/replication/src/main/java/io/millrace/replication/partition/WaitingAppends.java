package io.millrace.replication.partition;

import io.millrace.replication.partition.PartitionEffect.Acknowledge;
import io.millrace.replication.partition.PartitionEffect.Fail;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.apache.kafka.common.protocol.Errors;

/**
 * Holds the appends of one partition that wait, each kind in its order. Pure.
 *
 * <ul>
 *   <li><em>Queued</em> appends are not in the log yet: it is not open, or appends are paused.
 *   <li><em>Delayed</em> appends are in the log, and wait until their records are durable or committed. A retry of a batch that
 *       the log already had waits behind earlier appends, although its own offset is lower.
 * </ul>
 */
final class WaitingAppends {
    private final Queue<PartitionAppend> queued = new ArrayDeque<>(0);
    private final Queue<PartitionAppend> untilDurable = new ArrayDeque<>(0);
    private final Queue<PartitionAppend> untilCommitted = new ArrayDeque<>(0);
    private int pauses;

    /** Whether appends have left the queue, and may not have reached the log yet. */
    private boolean releasing;

    // ---- queued

    boolean isPaused() {
        return pauses > 0;
    }

    void pause() {
        pauses++;
    }

    void resume() {
        pauses--;
    }

    /** Whether a new append has to be queued although the log is open. */
    boolean isBlocked() {
        return pauses > 0 || releasing;
    }

    void queue(PartitionAppend append) {
        queued.add(append);
    }

    /** Removes the queued appends that can be written now. If there are any, new ones are blocked until {@link #released}. */
    List<PartitionAppend> release() {
        if (isBlocked() || queued.isEmpty()) {
            return List.of();
        }
        releasing = true;
        return removeQueued();
    }

    void released() {
        releasing = false;
    }

    List<PartitionAppend> removeQueued() {
        List<PartitionAppend> all = List.copyOf(queued);
        queued.clear();
        return all;
    }

    // ---- delayed

    /** Acknowledges a written append if its offset is reached, and delays it otherwise. */
    void acknowledgeOrDelay(PartitionAppend append, HighWatermark offsets, List<PartitionEffect> effects) {
        boolean all = append.acks() == PartitionAppend.ACKS_ALL;
        if (append.endOffset() <= (all ? offsets.committed().offset() : offsets.durableOffset())) {
            effects.add(new Acknowledge(append));
        } else {
            (all ? untilCommitted : untilDurable).add(append);
        }
    }

    void acknowledgeReached(HighWatermark offsets, List<PartitionEffect> effects) {
        acknowledge(untilDurable, offsets.durableOffset(), effects);
        acknowledge(untilCommitted, offsets.committed().offset(), effects);
    }

    private static void acknowledge(Queue<PartitionAppend> delayed, long reached, List<PartitionEffect> effects) {
        for (PartitionAppend head = delayed.peek();
                head != null && head.endOffset() <= reached;
                head = delayed.peek()) {
            effects.add(new Acknowledge(delayed.remove()));
        }
    }

    boolean hasUncommitted() {
        return !untilCommitted.isEmpty();
    }

    /** Fails the appends with acks=all that have timed out. */
    void expire(long nowNanos, Errors error, List<PartitionEffect> effects) {
        untilCommitted.removeIf(append -> append.isLate(nowNanos) && effects.add(new Fail(append, error)));
    }

    void failDelayed(Errors error, List<PartitionEffect> effects) {
        for (Queue<PartitionAppend> delayed : List.of(untilDurable, untilCommitted)) {
            delayed.forEach(append -> effects.add(new Fail(append, error)));
            delayed.clear();
        }
    }
}
