package io.millrace.standby.machine;

import io.millrace.api.standby.StandbyStatus;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.StandbyLink;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * The last cut of the primary that this cluster has reached. A forced promotion keeps the transactions that are committed in it.
 *
 * @param timeMs the time of day at which it was requested, or {@link StandbyStatus#UNKNOWN}
 */
public record SavedCut(Map<TopicPartition, Point> points, long timeMs) {
    /** The cut is stored as the offsets of this group, because one commit is atomic and stays out of the metadata log. */
    public static final String GROUP = StandbyLink.SAVED_CUT_GROUP;

    public static final SavedCut NONE = new SavedCut(Map.of(), StandbyStatus.UNKNOWN);

    /** @param stable the offset before which no transaction was open, or {@link StandbyStatus#UNKNOWN} */
    public record Point(long end, long stable) {}

    /** A partition that no cut has covered yet is complete up to the start of its copy. */
    Point of(TopicPartition partition, CopyMark mark) {
        long start = mark.rewind().endOf(partition.partition(), -1).orElse(0);
        Point saved = points.get(partition);
        return saved != null && saved.end() >= start ? saved : new Point(start, start == 0 ? 0 : StandbyStatus.UNKNOWN);
    }
}
