package io.millrace.find.scan;

import org.apache.kafka.common.TopicPartition;

/**
 * The offsets of a partition that a search has yet to read.
 *
 * @param end exclusive. Both offsets are {@link #UNKNOWN} until the leader has been asked
 * @param problem why the last attempt has not got further; empty if the next one will
 */
public record OffsetSpan(String topic, String topicId, int partition, long next, long end, String problem) {
    public static final long UNKNOWN = -1;

    public boolean isStarted() {
        return next >= 0 && end >= 0;
    }

    public boolean isDone() {
        return isStarted() && next >= end;
    }

    public TopicPartition id() {
        return new TopicPartition(topic, partition);
    }

    OffsetSpan between(long nextOffset, long endOffset) {
        return new OffsetSpan(topic, topicId, partition, nextOffset, endOffset, "");
    }

    public OffsetSpan stoppedBy(String reason) {
        return new OffsetSpan(topic, topicId, partition, next, end, SearchGap.shortened(reason));
    }

    /** Gives up the rest. */
    public SearchGap asGap(String reason) {
        return new SearchGap(topic, partition, next, isStarted() ? end - 1 : UNKNOWN, false, reason);
    }
}
