package io.millrace.insight.activity;

import io.millrace.api.report.ActivityRows.ChangeRow;
import io.millrace.metadata.move.MoveImage.MoveBatch;
import io.millrace.metadata.move.MoveKind;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Records the batches of automatic moves in the history of changes. The first batch with a reason gets a line at once. Further ones are
 * added up to one line a minute, because a repair of thousands of small partitions has hundreds of batches. Safe for any thread.
 */
final class MoveChanges {
    private static final long LINE_INTERVAL_MS = 60_000;

    private final Consumer<ChangeRow> history;

    /** The purposes with a line in the last minute. */
    private final Map<Purpose, Pending> recent = new LinkedHashMap<>();

    private record Purpose(MoveKind kind, String reason) {}

    /** @param partitions moved since the line at {@code lineMs} */
    private record Pending(long lineMs, int partitions) {}

    MoveChanges(Consumer<ChangeRow> history) {
        this.history = history;
    }

    synchronized void add(MoveBatch batch, long nowMs) {
        flush(nowMs);
        Purpose purpose = new Purpose(batch.kind(), batch.reason());
        Pending pending = recent.get(purpose);
        if (pending == null) {
            write(purpose, batch.partitions(), nowMs);
        } else {
            recent.put(purpose, new Pending(pending.lineMs, pending.partitions + batch.partitions()));
        }
    }

    /** Writes the lines that are due. */
    synchronized void flush(long nowMs) {
        flush(pending -> Math.abs(nowMs - pending.lineMs) >= LINE_INTERVAL_MS, nowMs);
    }

    /** Writes all lines, when the broker stops. */
    synchronized void flushAll(long nowMs) {
        flush(_ -> true, nowMs);
    }

    private void flush(Predicate<Pending> isDue, long nowMs) {
        new LinkedHashMap<>(recent).forEach((purpose, pending) -> {
            if (isDue.test(pending)) {
                recent.remove(purpose);
                if (pending.partitions > 0) {
                    write(purpose, pending.partitions, nowMs);
                }
            }
        });
    }

    private void write(Purpose purpose, int partitions, long nowMs) {
        String name = partitions + (partitions == 1 ? " partition" : " partitions");
        history.accept(new ChangeRow(nowMs, purpose.kind.label(), name, purpose.reason, "", "", ""));
        recent.put(purpose, new Pending(nowMs, 0));
    }
}
