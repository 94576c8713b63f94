package io.millrace.connect.supervision;

import java.util.regex.Pattern;

/**
 * Describes the failure of one run of a task. Pure.
 *
 * @param error without secrets
 * @param isOutage whether the task could not reach another system, or the cluster
 */
record TaskFailure(int task, TaskRun run, String error, boolean isOutage) {
    /** A timeout or a reset of an open connection is no outage: the other system may have taken the records. */
    private static final Pattern OUTAGE = Pattern.compile(
            "java\\.net\\.(Connect|UnknownHost|NoRouteToHost)Exception|ConnectTimeoutException|NoSuchFileException"
                    + "|(SQL(Non)?Transient|JDBC)ConnectionException"
                    + "|kafka\\.common\\.errors\\.(Timeout|NotEnoughReplicas\\w*|ProducerFenced|InvalidProducerEpoch|InvalidTxnState)Exception"
                    + "|(?i:connection refused|connect timed out|service unavailable|database system is )");

    /** @param trace with the names of all exceptions, which are all that Kafka Connect keeps of them */
    static TaskFailure of(int task, TaskRun run, String error, String trace) {
        return new TaskFailure(
                task,
                run,
                error,
                trace.lines().filter(line -> !line.startsWith("\t")).anyMatch(OUTAGE.asPredicate()));
    }

    /** Whether the run may have written records that the next one writes again. */
    boolean mayRepeat() {
        return run.storedRecords() || (run.hadRecords() && !isOutage);
    }

    /** Ignores numbers, because messages name sizes, times and connections. */
    boolean hasErrorOf(TaskFailure other) {
        return error.replaceAll("\\d+", "0").equals(other.error.replaceAll("\\d+", "0"));
    }
}
