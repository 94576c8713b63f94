package io.millrace.benchmarks.events;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The result of one program in one round. An event that has neither a phase nor failed was not run.
 *
 * @param failures the causes, also of failures outside the events
 */
record RunResult(
        String program,
        Map<Event, Phase> phases,
        Set<Event> failed,
        List<String> failures,
        long acknowledged,
        long unread) {
    Optional<Phase> phase(Event event) {
        return Optional.ofNullable(phases.get(event));
    }

    String whyMissing(Event event) {
        return failed.contains(event) ? "failed" : "not run";
    }
}
