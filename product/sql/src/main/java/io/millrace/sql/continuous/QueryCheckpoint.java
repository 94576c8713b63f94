package io.millrace.sql.continuous;

/**
 * The state from which a query continues in one partition. A query without windows needs only the offset, and keeps the time for queries
 * that read its output.
 *
 * @param offset the first record whose result is not written yet
 * @param timeMs the time of the partition before that record
 * @param writtenUntilMs the end of the last window that was written. Without windows, the time of {@code --from}, or 0
 * @param countedUntil the offset up to which {@code dropped} has counted
 * @param dropped the number of records that are in no window
 */
record QueryCheckpoint(long offset, long timeMs, long writtenUntilMs, long countedUntil, long dropped) {
    static QueryCheckpoint at(long offset) {
        return new QueryCheckpoint(offset, 0, 0, offset, 0);
    }
}
