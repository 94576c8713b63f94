package io.millrace.find.scan;

import com.google.common.base.Ascii;
import java.util.Optional;

/**
 * Records that a search has not examined.
 *
 * @param partition negative for the whole topic
 * @param lastOffset negative for the whole partition
 * @param isSparse whether only some records between the offsets are affected. The reason is that of the first
 */
public record SearchGap(
        String topic, int partition, long firstOffset, long lastOffset, boolean isSparse, String reason) {
    private static final int REASON_LENGTH_MAX = 400;

    public SearchGap {
        reason = shortened(reason);
    }

    public static SearchGap ofTopic(String topic, String reason) {
        return new SearchGap(topic, -1, -1, -1, false, reason);
    }

    static String shortened(String reason) {
        return Ascii.truncate(reason, REASON_LENGTH_MAX, "...");
    }

    /** Returns one gap for both, if the other one continues this one. */
    public Optional<SearchGap> joinedWith(SearchGap next) {
        boolean continues = isSparse ? next.isSparse : lastOffset + 1 == next.firstOffset && reason.equals(next.reason);
        return continues && topic.equals(next.topic) && partition == next.partition
                ? Optional.of(new SearchGap(topic, partition, firstOffset, next.lastOffset, isSparse, reason))
                : Optional.empty();
    }

    /** Such as {@code orders-0 (offsets 5 to 9)}. */
    public String place() {
        if (partition < 0) {
            return topic;
        }
        String offsets = firstOffset == lastOffset
                ? "offset " + firstOffset
                : (isSparse ? "some of the offsets " : "offsets ") + firstOffset + " to " + lastOffset;
        return topic + '-' + partition + (lastOffset < 0 ? "" : " (" + offsets + ')');
    }
}
