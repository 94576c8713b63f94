package io.millrace.storage.log;

import io.millrace.storage.LogPosition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The transactions of a log that determine its last stable offset: open ones, and ended ones whose markers are not committed yet.
 * Used by the log's writer. Other threads read a {@link View}, which is published before the records that changed it can be
 * committed. So a reader that takes the high watermark first and the view second never misses a transaction.
 */
public final class UnstableTransactions {
    private final TreeMap<Long, LogPosition> open = new TreeMap<>();
    private final Deque<Ended> ended = new ArrayDeque<>();

    /** A transaction that has ended with the marker at an offset. */
    private record Ended(LogPosition first, long markerOffset) {}

    public void begun(LogPosition first) {
        open.put(first.offset(), first);
    }

    /** Keeps the last stable offset at a position for good. No open transaction may start before it. */
    public void holdAt(LogPosition position) {
        open.put(Long.MIN_VALUE, position);
    }

    public void ended(long firstOffset, long markerOffset) {
        LogPosition first = open.remove(firstOffset);
        if (first != null) {
            ended.add(new Ended(first, markerOffset));
        }
    }

    /** Reverts everything that began or ended at or behind an offset, because it could not be written. */
    public void backTo(long offset) {
        while (!ended.isEmpty() && ended.getLast().markerOffset() >= offset) {
            begun(ended.removeLast().first());
        }
        open.tailMap(offset).clear();
    }

    /** Returns the present state. Transactions whose markers lie below the committed offset are no longer unstable. */
    public View view(long committed) {
        while (!ended.isEmpty() && ended.getFirst().markerOffset() < committed) {
            ended.removeFirst();
        }
        LogPosition firstOpen = open.isEmpty() ? null : open.firstEntry().getValue();
        return firstOpen == null && ended.isEmpty() ? View.NONE : new View(firstOpen, new ArrayList<>(ended));
    }

    /** The unstable transactions at one time. Immutable. */
    public static final class View {
        static final View NONE = new View(null, List.of());

        private final @Nullable LogPosition firstOpen;
        private final List<Ended> ended;

        private View(@Nullable LogPosition firstOpen, List<Ended> ended) {
            this.firstOpen = firstOpen;
            this.ended = ended;
        }

        /** Returns the last stable offset for a high watermark: no transaction before it is undecided. */
        public LogPosition stableBefore(LogPosition highWatermark) {
            LogPosition stable = highWatermark;
            if (firstOpen != null && firstOpen.offset() < stable.offset()) {
                stable = firstOpen;
            }
            for (Ended each : ended) {
                if (each.markerOffset() >= highWatermark.offset()
                        && each.first().offset() < stable.offset()) {
                    stable = each.first();
                }
            }
            return stable;
        }

        /** Returns the first offset of the oldest unstable transaction. */
        public OptionalLong firstOffset() {
            LogPosition first = stableBefore(new LogPosition(Long.MAX_VALUE, 0, 0));
            for (Ended each : ended) {
                first = each.first().offset() < first.offset() ? each.first() : first;
            }
            return first.offset() == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(first.offset());
        }
    }
}
