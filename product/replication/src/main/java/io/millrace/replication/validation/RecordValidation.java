package io.millrace.replication.validation;

import io.millrace.replication.partition.TopicSettings;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.jspecify.annotations.Nullable;

/**
 * Checks the records of one batch against the topic's configuration: records of compacted topics need a key, and
 * timestamps must lie within the configured range. Collects the errors of invalid records. Not thread-safe.
 */
final class RecordValidation {
    static final long NO_TIMESTAMP = -1;
    private final TopicSettings settings;
    private final long nowMs;
    private final boolean logAppendTime;
    private final RecordErrors errors = new RecordErrors();
    private boolean invalidTimestamp;
    private long maxTimestamp = NO_TIMESTAMP;

    /** @param logAppendTime whether the batch's timestamp type is LogAppendTime, although a producer sent it */
    RecordValidation(TopicSettings settings, long nowMs, boolean logAppendTime) {
        this.settings = settings;
        this.nowMs = nowMs;
        this.logAppendTime = logAppendTime;
    }

    /** Stays small, so that the broker's JVM inlines it (decision 0005). */
    void check(int batchIndex, long timestamp, boolean hasKey) {
        maxTimestamp = Math.max(maxTimestamp, timestamp);
        if (settings.compacted() && !hasKey) {
            errors.add(batchIndex, "Compacted topic cannot accept message without key.");
        } else if (!isInRange(settings, timestamp, nowMs)) {
            rejectTimestamp(batchIndex, outOfRange(timestamp));
        } else if (logAppendTime && !isRangeChecked(settings, timestamp)) {
            // Like Kafka, accept this type where the timestamp itself was checked: the broker then resets it to
            // CreateTime.
            rejectTimestamp(batchIndex, "A producer cannot set the timestamp type LogAppendTime.");
        }
    }

    private String outOfRange(long timestamp) {
        long oldest = nowMs - settings.timestampBeforeMaxMs();
        long newest = nowMs + settings.timestampAfterMaxMs();
        return "Timestamp " + timestamp + " is out of range [" + oldest + ", " + newest + "].";
    }

    private void rejectTimestamp(int batchIndex, String message) {
        invalidTimestamp = true;
        errors.add(batchIndex, message);
    }

    /** Whether message.timestamp.before.max.ms and message.timestamp.after.max.ms allow this timestamp. */
    private static boolean isInRange(TopicSettings settings, long timestamp, long nowMs) {
        if (!isRangeChecked(settings, timestamp)) {
            return true;
        }
        long ageMs = nowMs - timestamp;
        return ageMs <= settings.timestampBeforeMaxMs() && -ageMs <= settings.timestampAfterMaxMs();
    }

    private static boolean isRangeChecked(TopicSettings settings, long timestamp) {
        return settings.log().timestampType() == TimestampType.CREATE_TIME && timestamp != NO_TIMESTAMP;
    }

    /** Largest timestamp of the checked records; -1 if none has one. */
    long maxTimestamp() {
        return maxTimestamp;
    }

    /** Null if all records are valid. */
    @Nullable
    RejectedBatch result() {
        if (errors.count() == 0) {
            return null;
        }
        return invalidTimestamp
                ? errors.rejection(Errors.INVALID_TIMESTAMP, "invalid timestamp")
                : errors.invalidRecords();
    }
}
