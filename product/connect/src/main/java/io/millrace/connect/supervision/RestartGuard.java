package io.millrace.connect.supervision;

import java.util.HashMap;
import java.util.Map;

/** Decides whether the restart of a failed task would repeat records without end. Pure: times come from a monotonic clock. For one thread. */
final class RestartGuard {
    /** Within this time, the same error counts as the same position: other partitions and tasks can advance the offsets of a connector. */
    private static final long SAME_ERROR_MS = 300_000;

    private record Judged(TaskFailure failure, Position position, long timeMs, String refusal) {}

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
        String refusal = last == null ? "" : compare(last, nowMs, failure, position);
        lastByTask.put(failure.task(), new Judged(failure, position, nowMs, refusal));
        return refusal;
    }

    private static String compare(Judged last, long nowMs, TaskFailure failure, Position position) {
        if (position.equals(last.position())) {
            return failedAgain(failure, "at the same position");
        }
        boolean isSameError = failure.hasErrorOf(last.failure()) && !failure.isOutage();
        return isSameError && nowMs - last.timeMs() < SAME_ERROR_MS ? failedAgain(failure, "with the same error") : "";
    }

    private static String failedAgain(TaskFailure failure, String how) {
        return "task " + failure.task() + " has failed again " + how + ", and each restart can repeat records";
    }
}
