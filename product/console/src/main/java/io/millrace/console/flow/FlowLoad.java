package io.millrace.console.flow;

import io.millrace.insight.lag.LagTotal;
import java.util.Comparator;

/** The rate of writes and the lag of a node or an edge. The components of the lag are those of {@link LagTotal}. */
record FlowLoad(
        double recordsPerSecond, double bytesPerSecond, long lag, long behindMs, long uncommitted, boolean incomplete) {
    static final FlowLoad NONE = ofRate(0, 0);

    static final Comparator<FlowLoad> HEAVIEST_FIRST = Comparator.comparing(FlowLoad::late)
            .thenComparingDouble(FlowLoad::recordsPerSecond)
            .thenComparingLong(FlowLoad::lag)
            .reversed();

    private static final long LATE_MS = 60_000;

    static FlowLoad ofRate(double recordsPerSecond, double bytesPerSecond) {
        return new FlowLoad(recordsPerSecond, bytesPerSecond, 0, 0, 0, false);
    }

    static FlowLoad ofLag(LagTotal total) {
        return new FlowLoad(0, 0, total.records(), total.behindMs(), total.leftOut(), total.unknown() > 0);
    }

    /** Whether the oldest unread record is more than a minute old. */
    boolean late() {
        return behindMs > LATE_MS;
    }

    /** An unknown age makes that of the sum unknown, unless the other part is late anyway. */
    FlowLoad plus(FlowLoad other) {
        boolean isUnknown = Math.min(behindMs, other.behindMs) < 0 && !late() && !other.late();
        return new FlowLoad(
                recordsPerSecond + other.recordsPerSecond,
                bytesPerSecond + other.bytesPerSecond,
                lag + other.lag,
                isUnknown ? -1 : Math.max(behindMs, other.behindMs),
                uncommitted + other.uncommitted,
                incomplete || other.incomplete);
    }
}
