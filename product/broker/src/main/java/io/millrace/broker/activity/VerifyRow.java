package io.millrace.broker.activity;

import io.millrace.remote.verify.RequestedCheck;

/**
 * The progress of one broker in a check of its logs. The component names are JSON fields. See {@link CheckProgress}.
 *
 * @param failure why logs were not checked, empty if all were
 */
public record VerifyRow(
        int broker, int logs, int finishedLogs, long bytes, int damagedRanges, int rebuiltIndexes, String failure) {

    public boolean finished() {
        return finishedLogs == logs;
    }

    static VerifyRow ofObjects(int broker, RequestedCheck.Progress progress) {
        return new VerifyRow(
                broker,
                progress.steps(),
                progress.finishedSteps(),
                progress.bytes(),
                progress.faults(),
                progress.repaired(),
                progress.failure());
    }
}
