package io.millrace.api.connector;

import io.millrace.api.connector.ConnectorReport.Connector;
import io.millrace.api.connector.ConnectorReport.History;
import io.millrace.api.connector.ConnectorReport.Part;
import io.millrace.system.Amounts;
import java.util.Map;
import java.util.Optional;

/**
 * The one state of a connector, for commands, {@code doctor}, the console and metrics. Kafka Connect has a state for each part, which also stays
 * {@code RUNNING} without a worker or without progress. Pure.
 *
 * @param problem a sentence; empty if the connector needs no attention
 * @param action the next step for a problem
 */
public record ConnectorVerdict(String state, String problem, String action) {
    public static final String STARTING = "starting";
    public static final String RUNNING = "running";
    public static final String PAUSED = "paused";
    public static final String STOPPED = "stopped";
    public static final String FAILED = "failed";
    public static final String RETRYING = "retrying";
    public static final String NO_TASKS = "no tasks";
    public static final String NO_WORKER = "no worker";
    public static final String STALLED = "stalled";

    /** The key in a connector's configuration for the time that records may wait without a commit or a write. */
    public static final String STALL_KEY = "millrace.stall.ms";

    public static final long STALL_MS_DEFAULT = 120_000;

    /** The key in a connector's configuration that turns automatic restarts off, with the value {@code false}. */
    public static final String RESTART_KEY = "millrace.auto.restart";

    /** Workers whose last report is older count as gone. */
    public static final long REPORT_AGE_MS_MAX = 30_000;

    /** For this time after a change of the configuration, the states of the parts may be those from before it. */
    public static final long RECONFIGURATION_MS = 3_000;

    /** The time that parts get to find a worker, and for which a restarted part has to run before it counts as running. */
    static final long SETTLE_MS = 30_000;

    public boolean hasProblem() {
        return !problem.isEmpty();
    }

    public boolean lacksWorker() {
        return state.equals(NO_WORKER);
    }

    public static ConnectorVerdict of(Connector connector, long reportAgeMs) {
        History history = connector.history();
        if (reportAgeMs > REPORT_AGE_MS_MAX) {
            return connector.parts().allMatch(Part::rests)
                    ? resting(connector)
                    : new ConnectorVerdict(
                            NO_WORKER,
                            "No worker has reported for " + Amounts.duration(reportAgeMs) + '.',
                            "Start one with 'millrace connect', or read the log of the workers.");
        }
        if (isWithin(history.configuredMs(), RECONFIGURATION_MS)) {
            return fine(STARTING);
        }
        Optional<Part> failed = connector.parts().filter(Part::hasFailed).findFirst();
        if (failed.isPresent()) {
            return failed(connector, failed.get().error());
        }
        if (connector.parts().allMatch(Part::rests)) {
            return resting(connector);
        }
        if (isWithin(history.failedMs(), SETTLE_MS)) {
            return failed(connector, history.lastError());
        }
        return connector.tasks().stream()
                .flatMap(task -> ofSourceTask(task).stream())
                .findFirst()
                .orElseGet(() -> ofActive(connector));
    }

    private static Optional<ConnectorVerdict> ofSourceTask(Part task) {
        return switch (task.state()) {
            case Part.RETRYING ->
                Optional.of(new ConnectorVerdict(
                        RETRYING, task.error(), "Check the system that it reads from. It retries by itself."));
            case Part.STALLED ->
                Optional.of(
                        new ConnectorVerdict(
                                STALLED,
                                task.error(),
                                "Check that its topics exist and accept records. The log of the worker names a missing topic."));
            default -> Optional.empty();
        };
    }

    private static ConnectorVerdict ofActive(Connector connector) {
        History history = connector.history();
        boolean isAssigned = connector.parts().allMatch(Part::runs);
        if (history.stalledMs() > stallMsMax(connector.config())
                && !connector.tasks().isEmpty()) {
            return new ConnectorVerdict(
                    STALLED,
                    "Records have waited for " + Amounts.duration(history.stalledMs()) + " without a commit.",
                    "Check the system that it writes to, and the log of the worker. If it commits so rarely, raise "
                            + STALL_KEY + " in its configuration.");
        }
        if (isAssigned && !connector.tasks().isEmpty()) {
            return fine(RUNNING);
        }
        if (history.unchangedMs() < SETTLE_MS) {
            return fine(STARTING);
        }
        return isAssigned
                ? new ConnectorVerdict(
                        NO_TASKS,
                        "It has no tasks.",
                        "Check that its configuration selects something to copy, and read the log of the worker.")
                : new ConnectorVerdict(
                        NO_WORKER,
                        "A part of it has not run for " + Amounts.duration(history.unchangedMs()) + '.',
                        "Read the log of the workers: its start may be waiting for another system. The tasks of a lost worker wait for scheduled.rebalance.max.delay.ms.");
    }

    /** Workers refuse a value that is no number. */
    public static long stallMsMax(Map<String, String> config) {
        String value = config.getOrDefault(STALL_KEY, "");
        return isStallTime(value) ? Long.parseLong(value) : STALL_MS_DEFAULT;
    }

    public static boolean isStallTime(String value) {
        return value.matches("\\d{1,18}");
    }

    /** Workers refuse a value that is neither true nor false. */
    public static boolean restartsAreOn(Map<String, String> config) {
        return !config.getOrDefault(RESTART_KEY, "").strip().equalsIgnoreCase("false");
    }

    private static boolean isWithin(long ageMs, long limitMs) {
        return ageMs != ConnectorReport.UNKNOWN && ageMs < limitMs;
    }

    private static ConnectorVerdict resting(Connector connector) {
        return fine(connector.instance().state().equals("STOPPED") ? STOPPED : PAUSED);
    }

    private static ConnectorVerdict failed(Connector connector, String error) {
        String refusal = connector.history().restartRefusal();
        return new ConnectorVerdict(
                FAILED,
                error.isEmpty() ? "It has failed without a message." : error,
                refusal.isEmpty()
                        ? "Repair the cause. The workers restart it at least once a minute, unless it fails again at the same record."
                        : "The workers do not restart it, because " + refusal
                                + ". Repair the cause, and run 'millrace connector restart " + connector.name() + "'.");
    }

    private static ConnectorVerdict fine(String state) {
        return new ConnectorVerdict(state, "", "");
    }
}
