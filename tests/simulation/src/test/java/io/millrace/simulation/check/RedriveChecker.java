package io.millrace.simulation.check;

import io.millrace.api.queues.ListDeadLettersCall.Letter;
import io.millrace.simulation.runtime.Timeline;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Tracks when the dead letters of one partition were given back, to tell a redriven record from a lost acknowledgement. */
public final class RedriveChecker {
    private final Timeline timeline;

    /** The positions of the letters that were sent, by the offset of their record. */
    private final Map<Long, Set<Long>> sent = new HashMap<>();

    /** The first confirmation of each letter, by its position. It has no effect after that. */
    private final Map<Long, Long> takenNanos = new HashMap<>();

    RedriveChecker(Timeline timeline) {
        this.timeline = timeline;
    }

    public void onSent(List<Letter> letters) {
        letters.forEach(letter -> sent.computeIfAbsent(letter.recordOffset(), _ -> new HashSet<>())
                .add(letter.offset()));
    }

    public void onTaken(List<Letter> letters) {
        letters.forEach(letter -> takenNanos.putIfAbsent(letter.offset(), timeline.nowNanos()));
    }

    boolean isTaken(long position) {
        return takenNanos.containsKey(position);
    }

    boolean mayHaveReturned(long offset, long sinceNanos) {
        return sent.getOrDefault(offset, Set.of()).stream()
                .anyMatch(position -> takenNanos.getOrDefault(position, Long.MAX_VALUE) >= sinceNanos);
    }
}
