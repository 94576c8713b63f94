package io.millrace.find.scan;

import com.google.common.base.Ascii;
import com.google.common.math.LongMath;
import io.millrace.api.find.TimelineEntry;
import io.millrace.api.queues.DeadLetterOrigin;
import io.millrace.formats.TimeRange;
import java.util.Comparator;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.Record;

/**
 * The place of a record that a search wants.
 *
 * @param heapBytes what the record takes with the objects of its headers
 * @param origin present if it has the headers of a dead letter
 * @param originTimes includes the timestamp of the record that those headers name
 * @param content as in a {@link TimelineEntry}; empty until the record is loaded
 */
public record FoundRecord(
        String topic,
        String topicId,
        int partition,
        long offset,
        long timestampMs,
        long heapBytes,
        Optional<DeadLetterOrigin> origin,
        TimeRange originTimes,
        String content) {
    /** The letter of a connector has the timestamp of its record. */
    public static final Comparator<FoundRecord> OLDEST_FIRST = Comparator.comparingLong(FoundRecord::timestampMs)
            .thenComparing(each -> each.origin().isPresent())
            .thenComparing(FoundRecord::topic)
            .thenComparingInt(FoundRecord::partition)
            .thenComparingLong(FoundRecord::offset);

    private static final int HEADER_BYTES = 160;
    private static final int GROUP_LENGTH_MAX = 255;

    /** An offset in a partition. */
    public record Position(String topic, int partition, long offset) {
        public static Position of(DeadLetterOrigin origin) {
            return new Position(origin.topic(), origin.partition(), origin.offset());
        }
    }

    static FoundRecord of(OffsetSpan span, Record entry) {
        Optional<DeadLetterOrigin> origin = originOf(entry);
        return new FoundRecord(
                span.topic(),
                span.topicId(),
                span.partition(),
                entry.offset(),
                entry.timestamp(),
                entry.sizeInBytes() + (long) HEADER_BYTES * entry.headers().length,
                origin,
                origin.filter(named -> named.topicId().isEmpty())
                        .map(_ -> originTimes(entry))
                        .orElse(TimeRange.ALL),
                "");
    }

    /** Without a topic id, only the time tells a record from a later one at its offset, in a topic that was created again. */
    private static TimeRange originTimes(Record letter) {
        if (DeadLetterOrigin.isOfConnector(letter.headers())) {
            // The letter has the timestamp of its record, or the time of its own append.
            return new TimeRange(TimeRange.ALL.fromMs(), LongMath.saturatedAdd(letter.timestamp(), 1));
        }
        return DeadLetterOrigin.timestampMs(letter.headers())
                .map(ms -> new TimeRange(ms, ms + 1))
                .orElse(TimeRange.ALL);
    }

    static Optional<DeadLetterOrigin> originOf(Record entry) {
        return DeadLetterOrigin.ofAnyWriter(entry.headers())
                .map(origin -> new DeadLetterOrigin(
                        shortened(origin.group()),
                        origin.topic(),
                        origin.topicId(),
                        origin.partition(),
                        origin.offset()));
    }

    /** Bounds the id of a group, which a timeline repeats for many records. */
    public static String shortened(String group) {
        return Ascii.truncate(group, GROUP_LENGTH_MAX, "...");
    }

    FoundRecord withContent(String encoded) {
        return new FoundRecord(topic, topicId, partition, offset, timestampMs, heapBytes, origin, originTimes, encoded);
    }

    public TopicPartition id() {
        return new TopicPartition(topic, partition);
    }

    public Position position() {
        return new Position(topic, partition, offset);
    }

    /** The part of a page that its content takes. */
    public long contentBytes() {
        return heapBytes > TimelineEntry.CONTENT_BYTES_MAX ? 0 : Math.max(0, heapBytes);
    }
}
