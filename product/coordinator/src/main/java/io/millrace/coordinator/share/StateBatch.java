package io.millrace.coordinator.share;

/**
 * Records with the same delivery state.
 *
 * @param lastOffset included
 * @param deliveryState one of the constants
 */
public record StateBatch(long firstOffset, long lastOffset, byte deliveryState, short deliveryCount) {
    public static final byte AVAILABLE = 0;
    public static final byte ACKNOWLEDGED = 2;
    /** Given up, and not yet in the dead-letter topic. */
    public static final byte ARCHIVING = 3;

    public static final byte ARCHIVED = 4;
}
