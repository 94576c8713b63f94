package io.millrace.connect.supervision;

import io.millrace.api.connector.ConnectorReport;
import io.millrace.api.connector.ConnectorReport.Part;
import io.millrace.api.connector.ConnectorVerdict;
import io.millrace.system.Backoff;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;

/** Follows one connector with one configuration, and decides when to restart it. Pure: times come from a monotonic clock. For one thread. */
final class ConnectorHistory {
    private static final Backoff BACKOFF = new Backoff(2_000, 60_000);

    /** After this time without a failure, the back-off starts again. */
    private static final long RECOVERED_MS = 300_000;

    /** @param sinceMs when records were first seen to wait at this offset */
    private record Waiting(long offset, long sinceMs) {}

    /**
     * A failure after which a restart may repeat records.
     *
     * @param position empty while it is being read
     */
    record Repeatable(TaskFailure failure, Optional<Position> position) {}

    private final OptionalLong configuredMs;
    private final boolean restartsAreOn;
    private final RestartGuard guard = new RestartGuard();
    private final Map<TopicPartition, Waiting> waiting = new HashMap<>();
    private List<Part> parts = List.of();
    private long changedMs;
    private OptionalLong failedMs = OptionalLong.empty();
    private OptionalLong restartMs = OptionalLong.empty();
    private long backoffMs = BACKOFF.firstMs();
    private int restarts;
    private String lastError = "";
    private String repetition = "";

    /** @param configuredMs empty if the connector had its configuration before this worker became the leader */
    ConnectorHistory(OptionalLong configuredMs, boolean restartsAreOn) {
        this.configuredMs = configuredMs;
        this.restartsAreOn = restartsAreOn;
    }

    /**
     * Returns true if the failed parts are to be restarted now.
     *
     * @param backlog the committed offsets of the partitions in which records wait
     */
    boolean observe(long nowMs, List<Part> now, Map<TopicPartition, Long> backlog, List<Repeatable> failures) {
        if (!now.equals(parts)) {
            parts = now;
            changedMs = nowMs;
        }
        Map<TopicPartition, Long> due = now.stream().anyMatch(Part::rests) ? Map.of() : backlog;
        waiting.entrySet()
                .removeIf(each ->
                        !Objects.equals(due.get(each.getKey()), each.getValue().offset()));
        due.forEach((partition, offset) -> waiting.putIfAbsent(partition, new Waiting(offset, nowMs)));

        Optional<Part> failed = now.stream().filter(Part::hasFailed).findFirst();
        if (failed.isEmpty()
                || (configuredMs.isPresent() && age(configuredMs, nowMs) < ConnectorVerdict.RECONFIGURATION_MS)) {
            restartMs = OptionalLong.empty();
            repetition = "";
            return false;
        }
        if (age(failedMs, nowMs) > RECOVERED_MS) {
            backoffMs = BACKOFF.firstMs();
        }
        failedMs = OptionalLong.of(nowMs);
        lastError = failed.get().error();
        repetition = findRepetition(nowMs, failures);
        boolean isJudged = failures.stream().allMatch(each -> each.position().isPresent());
        return restartRefusal().isEmpty() && isJudged && isRestartDue(nowMs);
    }

    /** The guard has to see each failure, also after the first refusal. */
    private String findRepetition(long nowMs, List<Repeatable> failures) {
        List<String> refusals = failures.stream()
                .flatMap(each -> each.position().stream().map(at -> guard.refusal(nowMs, each.failure(), at)))
                .filter(refusal -> !refusal.isEmpty())
                .toList();
        return refusals.isEmpty() ? "" : refusals.getFirst();
    }

    private String restartRefusal() {
        return restartsAreOn ? repetition : "its configuration has " + ConnectorVerdict.RESTART_KEY + "=false";
    }

    private boolean isRestartDue(long nowMs) {
        if (restartMs.isEmpty()) {
            restartMs = OptionalLong.of(nowMs + backoffMs);
        }
        if (nowMs < restartMs.getAsLong()) {
            return false;
        }
        restartMs = OptionalLong.empty();
        backoffMs = BACKOFF.nextMs(backoffMs);
        restarts++;
        return true;
    }

    ConnectorReport.History at(long nowMs) {
        long stalledMs = waiting.values().stream()
                .mapToLong(each -> nowMs - each.sinceMs())
                .max()
                .orElse(0);
        return new ConnectorReport.History(
                age(configuredMs, nowMs),
                nowMs - changedMs,
                stalledMs,
                age(failedMs, nowMs),
                restarts,
                lastError,
                restartRefusal());
    }

    private static long age(OptionalLong timeMs, long nowMs) {
        return timeMs.isPresent() ? nowMs - timeMs.getAsLong() : ConnectorReport.UNKNOWN;
    }
}
