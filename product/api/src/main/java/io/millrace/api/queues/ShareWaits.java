package io.millrace.api.queues;

import java.util.List;

/**
 * The records of a share-partition that no member may get yet. Times are in ms since 1970, and -1 if there is none.
 *
 * @param retrying wait for the end of their back-off
 * @param delayed wait for their first delivery
 * @param held wait for another record with their key
 * @param nextDueMs when the first back-off or delay ends
 * @param lastDueMs when the last one ends
 * @param includesOldest whether the record at the start offset is one of them
 * @param limit the limit that keeps further records of the partition from being read
 * @param keys the keys that hold up the most records, in descending order
 */
public record ShareWaits(
        long retrying,
        long delayed,
        long held,
        long nextDueMs,
        long lastDueMs,
        boolean includesOldest,
        Limit limit,
        List<BlockingKey> keys) {
    public enum Limit {
        NONE,
        /** {@code share.partition.max.waiting.records} */
        RECORDS,
        /** The broker's memory budget for share sessions. */
        MEMORY
    }

    /**
     * A record that others with its key wait for.
     *
     * @param key as text, shortened. Empty if the caller may not read the topic
     * @param failures number of its deliveries that have failed
     * @param dueMs when its back-off or delay ends
     */
    public record BlockingKey(String key, long offset, int failures, long dueMs, long held) {}

    public long total() {
        return retrying + delayed + held;
    }

    public ShareWaits withoutKeyTexts() {
        List<BlockingKey> hidden = keys.stream()
                .map(key -> new BlockingKey("", key.offset, key.failures, key.dueMs, key.held))
                .toList();
        return new ShareWaits(retrying, delayed, held, nextDueMs, lastDueMs, includesOldest, limit, hidden);
    }
}
