package io.millrace.rest.produce;

import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.primitives.Longs;
import io.millrace.formats.schema.AmbiguousValueException;
import io.millrace.formats.schema.InputNotation;
import io.millrace.protocol.TimeRetention;
import io.millrace.replication.partition.TopicSettings;
import io.millrace.rest.RestException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import org.apache.kafka.common.record.TimestampType;

/** Reads timestamps as {@code produce} does. It refuses Unix seconds: as ms they are in 1970, so retention would delete the record at once. */
public final class RecordTimestamps {

    /** The years 2001 to 2099, which need no further check. */
    private static final long RECENT_MS_MIN = 1_000_000_000_000L;

    private static final long RECENT_MS_MAX = 4_100_000_000_000L;

    /** A record without a time of its own has that of its request, which may have taken a while. */
    private static final long AGE_MS_MIN = 60_000;

    private RecordTimestamps() {}

    /** Throws a {@link RestException} if retention would delete one of the records as soon as it is stored. */
    static void requireKept(List<OutgoingRecord> records, String topic, TopicSettings settings, long nowMs) {
        if (!settings.log().cleanup().deletes() || settings.log().timestampType() == TimestampType.LOG_APPEND_TIME) {
            return;
        }
        var retention = new TimeRetention(settings.log().retentionMs());
        for (int i = 0; i < records.size(); i++) {
            long timeMs = records.get(i).timestampMs();
            if (nowMs - timeMs > AGE_MS_MIN && retention.hasExpired(timeMs, nowMs)) {
                throw new RestException(
                        422,
                        "Record " + (i + 1) + " has the time " + Instant.ofEpochMilli(timeMs)
                                + ", and topic " + topic + " has retention.ms=" + retention.retentionMs()
                                + ", so retention would delete it. Nothing is stored. Leave out the timestamp, or to keep such records, run: millrace config set --topic "
                                + topic + " retention.ms=-1");
            }
        }
    }

    /** Returns ms since 1970, or throws a {@link RestException}. */
    public static long parse(String text) {
        Long number = Longs.tryParse(text);
        if (number != null && number >= RECENT_MS_MIN && number < RECENT_MS_MAX) {
            return number;
        }
        try {
            long ms = new InputNotation()
                    .times()
                    .timestamp(
                            number == null ? new TextNode(text) : new LongNode(number),
                            InputNotation.Unit.millis,
                            false)
                    .toEpochMilli();
            if (ms < 0) {
                throw new RestException(422, "The timestamp '" + text + "' must not be before 1970");
            }
            return ms;
        } catch (AmbiguousValueException e) {
            throw new RestException(422, "The timestamp " + e.getMessage() + ", or in ms since 1970");
        } catch (DateTimeException | ArithmeticException _) {
            throw new RestException(422, "The timestamp must be a time such as 2026-01-31T12:00:00Z, or ms since 1970");
        }
    }
}
