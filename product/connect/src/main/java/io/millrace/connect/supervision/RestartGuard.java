package io.millrace.connect.supervision;

import java.util.HashMap;
import java.util.Map;

/** Decides whether the restart of a failed task would repeat records without end. Pure: times come from a monotonic clock. For one thread. */
final class RestartGuard {
    /** Within this time, the same error counts as the same position: other partitions and tasks can advance the offsets of a connector. */
    private static final long SAME_ERROR_MS = 300_000;

    /** Offsets and errors can differ in each run, although the same records are repeated. */
    private static final int FAILURES_IN_A_ROW_MAX = 5;

    /** @param inARow the number of failures up to this one that are no outages, each soon after the one before */
    private record Judged(TaskFailure failure, Position position, long timeMs, int inARow, String refusal) {}

    private final Map<Integer, Judged> lastByTask = new HashMap<>();

    /**
     * Returns the reason why the task stays failed, or empty text. Further calls for the same run return the same.
     *
     * @param failure one that {@link TaskFailure#mayRepeat}
     */
    String refusal(long nowMs, TaskFailure failure, Position position) {
        Judged last = lastByTask.get(failure.task());
        if (last != null && last.failure().run().id() == failure.run().id()) {
            return last.refusal();
        }
        int before = last == null || nowMs - last.timeMs() >= SAME_ERROR_MS ? 0 : last.inARow();
        int inARow = failure.isOutage() ? before : before + 1;
        String refusal = last == null ? "" : compare(last, nowMs, failure, position);
        if (refusal.isEmpty() && inARow >= FAILURES_IN_A_ROW_MAX) {
            refusal = failed(failure, inARow + " times in a row");
        }
        lastByTask.put(failure.task(), new Judged(failure, position, nowMs, inARow, refusal));
        return refusal;
    }

    private static String compare(Judged last, long nowMs, TaskFailure failure, Position position) {
        if (position.equals(last.position())) {
            return failed(failure, "again at the same position");
        }
        boolean isSameError = failure.hasErrorOf(last.failure()) && !failure.isInterruption();
        return isSameError && nowMs - last.timeMs() < SAME_ERROR_MS ? failed(failure, "again with the same error") : "";
    }

    private static String failed(TaskFailure failure, String how) {
        return "task " + failure.task() + " has failed " + how + ", and each restart can repeat records";
    }
}
