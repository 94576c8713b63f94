package io.millrace.api.report;

import io.millrace.protocol.records.UnreadableOffsets;
import java.util.List;

/**
 * The progress of one broker in a check of its logs. The component names are JSON fields. See {@link CheckProgress}.
 *
 * @param failure why logs were not checked, empty if all were
 */
public record VerifyRow(
        int broker,
        int logs,
        int finishedLogs,
        long bytes,
        int damagedRanges,
        int rebuiltIndexes,
        String failure,
        long unreadableRanges,
        List<UnreadableOffsets> unreadable) {
    /** Returns the row of a broker that has checked nothing. */
    public static VerifyRow unchecked(int broker, String failure) {
        return new VerifyRow(broker, 0, 0, 0, 0, 0, failure, 0, List.of());
    }

    public VerifyRow withFailure(String reason) {
        return new VerifyRow(
                broker, logs, finishedLogs, bytes, damagedRanges, rebuiltIndexes, reason, unreadableRanges, unreadable);
    }

    public boolean finished() {
        return finishedLogs == logs;
    }
}
