package io.millrace.storage;

import io.millrace.protocol.records.UnreadableOffsets;
import java.util.List;

/**
 * The state of a pass over the logs of a broker.
 *
 * @param finishedLogs logs that were checked or could not be checked
 * @param bytes bytes of segments that were checked
 * @param damagedRanges ranges that were found damaged, whether they were known before or not
 * @param rebuiltIndexes segments whose indexes were damaged and are rebuilt
 * @param failedLogs logs that could not be checked
 * @param firstFailure the first of them and the reason, empty without one
 * @param unreadableRanges ranges of intact batches that consumers cannot read. Only a requested pass looks for them
 * @param unreadable the first of them
 */
public record CheckProgress(
        int logs,
        int finishedLogs,
        long bytes,
        int damagedRanges,
        int rebuiltIndexes,
        int failedLogs,
        String firstFailure,
        long unreadableRanges,
        List<UnreadableOffsets> unreadable) {

    public boolean isFinished() {
        return finishedLogs == logs;
    }
}
