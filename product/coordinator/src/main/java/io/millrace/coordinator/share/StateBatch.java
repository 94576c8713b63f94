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

    /** Grows with each change of a record: each delivery and the wait after it, then the wait for a dead letter, then its end. */
    int progress() {
        return switch (deliveryState) {
            case ACKNOWLEDGED, ARCHIVED -> Integer.MAX_VALUE;
            case ARCHIVING -> Integer.MAX_VALUE - 1;
            default -> 2 * deliveryCount + (waitStartMs == NO_TIME ? 0 : 1);
        };
    }
}
