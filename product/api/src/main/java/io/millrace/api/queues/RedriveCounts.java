package io.millrace.api.queues;

/**
 * Counts dead letters by what a redrive has done with them.
 *
 * @param returned the group gets their records again
 * @param skipped an earlier redrive has handled them, or their records are in the queue anyway
 * @param deleted their records are no longer in the topic
 * @param remaining they need another redrive
 */
public record RedriveCounts(long returned, long skipped, long deleted, long remaining) {
    public static final RedriveCounts NONE = new RedriveCounts(0, 0, 0, 0);

    public RedriveCounts plus(RedriveCounts other) {
        return new RedriveCounts(
                returned + other.returned,
                skipped + other.skipped,
                deleted + other.deleted,
                remaining + other.remaining);
    }
}
