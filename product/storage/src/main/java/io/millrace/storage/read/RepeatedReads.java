package io.millrace.storage.read;

/**
 * Notices consumers that cannot get past the records that they were sent: an offset is read again after a while, and nobody has read the
 * offset behind those records in between. It counts for the log, not for a connection, because a consumer that fails is usually restarted.
 * Safe for any thread.
 */
final class RepeatedReads {
    /** Longer than a fetch waits by default, during which it reads the same offset several times. */
    private static final long REPEAT_MS = 900;

    private static final int SLOTS = 8;
    private static final int OFFSET = 0;
    private static final int NEXT_OFFSET = 1;
    private static final int TIME = 2;
    private static final int FIELDS = 3;

    /** The reads that nobody has continued. A next offset of 0 marks a free slot. Empty before the first read with records. */
    private long[] reads = {};

    /**
     * Records a read with records. Returns whether it repeats an earlier one.
     *
     * @param nextOffset the offset behind the records
     */
    synchronized boolean repeats(long offset, long nextOffset, long nowMs) {
        if (reads.length == 0) {
            reads = new long[SLOTS * FIELDS];
        }
        forgetReadsBefore(offset);
        int slot = slotFor(offset);
        boolean known = reads[slot + NEXT_OFFSET] != 0 && reads[slot + OFFSET] == offset;
        boolean repeats = known && Math.abs(nowMs - reads[slot + TIME]) >= REPEAT_MS;
        reads[slot + OFFSET] = offset;
        reads[slot + NEXT_OFFSET] = nextOffset;
        if (repeats || !known) {
            reads[slot + TIME] = nowMs;
        }
        return repeats;
    }

    /** Forgets the reads that ended at an offset, because a consumer has continued there. */
    synchronized void forgetReadsBefore(long offset) {
        for (int slot = 0; slot < reads.length; slot += FIELDS) {
            if (reads[slot + NEXT_OFFSET] == offset) {
                reads[slot + NEXT_OFFSET] = 0;
                reads[slot + TIME] = Long.MIN_VALUE;
            }
        }
    }

    /** Returns the slot with this offset, or else a free one, or else the oldest. */
    private int slotFor(long offset) {
        int oldest = 0;
        for (int slot = 0; slot < reads.length; slot += FIELDS) {
            if (reads[slot + NEXT_OFFSET] != 0 && reads[slot + OFFSET] == offset) {
                return slot;
            }
            if (reads[slot + TIME] < reads[oldest + TIME]) {
                oldest = slot;
            }
        }
        return oldest;
    }
}
