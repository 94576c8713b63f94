package io.millrace.connect.supervision;

import java.util.regex.Pattern;

/**
 * Describes the failure of one run of a task. Pure.
 *
 * @param error without secrets
 * @param isOutage whether the task could not reach another system, or the cluster
 */
record TaskFailure(int task, TaskRun run, String error, boolean isOutage) {
    /** The start of a line that names an exception, and perhaps those that it wraps. */
    private static final String EXCEPTION = "(?:Caused by: )?(?:[\\w$.]++: ){0,10}?";

    /**
     * A timeout or a reset of an open connection is no outage: the other system may have taken the records. Words count only in the exception of
     * a driver, and not behind a quote or a bracket, where they can be those of a refused record.
     */
    private static final Pattern OUTAGE = Pattern.compile(
            EXCEPTION
                    + "(?:java\\.net\\.(?:Connect|UnknownHost|NoRouteToHost)Exception"
                    + "|[\\w.]*(?:ConnectTimeout|NoSuchFile|(?:SQL(?:Non)?Transient|JDBC)Connection)Exception"
                    + "|[\\w.]*kafka\\.common\\.errors\\.(?:Timeout|NotEnoughReplicas\\w*|ProducerFenced|InvalidProducerEpoch|InvalidTxnState)Exception"
                    + "|[\\w$.]*(?:SQL|IO|Socket|Http\\w*|Retriable)Exception: [^'\"(\\[{=]{0,200}(?i:connection refused|connect timed out|service unavailable|database system is ))");

    /** The other system has seen the records. Its message can quote any text, even a stack trace. */
    private static final Pattern REFUSED_RECORD = Pattern.compile(
            EXCEPTION
                    + "[\\w.]*(?:BatchUpdate|SQLData|SQLIntegrityConstraintViolation|\\bConstraintViolation|\\.Data|NumberFormat)Exception");

    private static final Pattern BROKEN_CONNECTION = Pattern.compile(
            "(?i)connection (has been |is )?(closed|reset)|terminating connection|broken pipe|communications link failure");

    /** The first line of an exception. A cause follows a stack frame, which further lines of a message do not. */
    private static final Pattern HEADING = Pattern.compile("(?:\\A|\\n\\t[^\\n]*+\\n(?=Caused by: ))([^\\n]*+)");

    /** @param trace with the names of all exceptions, which are all that Kafka Connect keeps of them */
    static TaskFailure of(int task, TaskRun run, String error, String trace) {
        return new TaskFailure(task, run, error, names(trace, OUTAGE) && !names(trace, REFUSED_RECORD));
    }

    private static boolean names(String trace, Pattern exception) {
        return HEADING.matcher(trace)
                .results()
                .anyMatch(line -> exception.matcher(line.group(1)).lookingAt());
    }

    /** Whether the run may have written records that the next one writes again. */
    boolean mayRepeat() {
        return run.storedRecords() || (run.hadRecords() && !isOutage);
    }

    /** Whether an open connection has ended, as at each restart of a database. The same error then says nothing about the records. */
    boolean isInterruption() {
        return isOutage || BROKEN_CONNECTION.matcher(error).find();
    }

    /** Ignores numbers, because messages name sizes, times and connections. */
    boolean hasErrorOf(TaskFailure other) {
        return error.replaceAll("\\d+", "0").equals(other.error.replaceAll("\\d+", "0"));
    }
}
