package io.millrace.storage;

/**
 * The state of a pass over the logs of a broker.
 *
 * @param finishedLogs logs that were checked or could not be checked
 * @param bytes bytes of segments that were checked
 * @param damagedRanges ranges that were found damaged, whether they were known before or not
 * @param rebuiltIndexes segments whose indexes were damaged and are rebuilt
 * @param failedLogs logs that could not be checked
 * @param firstFailure the first of them and the reason, empty without one
 */
public record CheckProgress(
        int logs,
        int finishedLogs,
        long bytes,
        int damagedRanges,
        int rebuiltIndexes,
        int failedLogs,
        String firstFailure) {

    public boolean isFinished() {
        return finishedLogs == logs;
    }
}
