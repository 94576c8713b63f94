package io.millrace.queues.share;

/**
 * Records of a share group that are not finished.
 *
 * @param locked members have them now
 * @param waiting no member has them yet, or a member has released them
 */
public record ShareRecordCounts(long locked, long waiting) {
    static final ShareRecordCounts NONE = new ShareRecordCounts(0, 0);

    ShareRecordCounts plus(ShareRecordCounts other) {
        return new ShareRecordCounts(locked + other.locked, waiting + other.waiting);
    }
}
