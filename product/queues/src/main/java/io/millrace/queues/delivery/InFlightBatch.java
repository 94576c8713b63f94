package io.millrace.queues.delivery;

/**
 * The record batches that one fetch has read for their first delivery. Late redeliveries get a fraction of their size.
 *
 * @param lastOffset included
 */
record InFlightBatch(long firstOffset, long lastOffset) {
    /** For records that no fetch has reached. */
    static final InFlightBatch NONE = new InFlightBatch(0, -1);

    long size() {
        return lastOffset - firstOffset + 1;
    }

    /** Returns this batch with later offsets added. */
    InFlightBatch plus(long first, long last) {
        return new InFlightBatch(equals(NONE) ? first : firstOffset, last);
    }
}
