package io.millrace.coordinator.share;

import java.util.List;

/**
 * Records with the same delivery state.
 *
 * @param lastOffset included
 * @param deliveryState one of the constants
 * @param waitStartMs when the back-off or delay of the records has started, in ms since 1970; or {@link #NO_TIME}
 */
public record StateBatch(long firstOffset, long lastOffset, byte deliveryState, short deliveryCount, long waitStartMs) {
    public static final long NO_TIME = 0;

    public static final byte AVAILABLE = 0;
    /**
     * Locked by a member before the state was loaded. The wait starts when that lock ends, by the clock of the present leader.
     */
    public static final byte LOCKED = 1;

    public static final byte ACKNOWLEDGED = 2;
    /** Given up, and not yet in the dead-letter topic. */
    public static final byte ARCHIVING = 3;

    public static final byte ARCHIVED = 4;

    /** A batch that does not wait. */
    public StateBatch(long firstOffset, long lastOffset, byte deliveryState, short deliveryCount) {
        this(firstOffset, lastOffset, deliveryState, deliveryCount, NO_TIME);
    }

    /** Adds a batch to a sorted list, as a part of the last one if it continues that. */
    public static void append(List<StateBatch> batches, StateBatch next) {
        boolean continues = !batches.isEmpty()
                && next.equals(batches.getLast().at(batches.getLast().lastOffset + 1, next.lastOffset));
        batches.add(continues ? next.at(batches.removeLast().firstOffset, next.lastOffset) : next);
    }

    /** The same state for other offsets. */
    StateBatch at(long first, long last) {
        return new StateBatch(first, last, deliveryState, deliveryCount, waitStartMs);
    }

    /** Forgets the end of a lock. A leader whose clock is ahead would end it early. */
    StateBatch forNewLeader() {
        return deliveryState == LOCKED ? new StateBatch(firstOffset, lastOffset, AVAILABLE, deliveryCount) : this;
    }

    /** Grows with each change of a record: each delivery, the end of its lock and the wait after it, then the wait for a dead letter, then its end. */
    int progress() {
        return switch (deliveryState) {
            case ACKNOWLEDGED, ARCHIVED -> Integer.MAX_VALUE;
            case ARCHIVING -> Integer.MAX_VALUE - 1;
            case LOCKED -> 3 * deliveryCount + 1;
            default -> 3 * deliveryCount + (waitStartMs == NO_TIME ? 0 : 2);
        };
    }
}
