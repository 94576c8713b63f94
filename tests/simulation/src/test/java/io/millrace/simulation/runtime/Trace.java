package io.millrace.simulation.runtime;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Formatter;
import java.util.List;
import java.util.Locale;

/** The log of a run: one line per entry, with the simulated time. */
public final class Trace {
    private static final int MAX_LINES = 100_000;

    private final Timeline timeline;
    private final boolean enabled;
    private final Deque<String> lines = new ArrayDeque<>();

    /** @param enabled if false, entries are ignored */
    public Trace(Timeline timeline, boolean enabled) {
        this.timeline = timeline;
        this.enabled = enabled;
    }

    /** Adds a line. Drops the oldest one if there are too many. */
    public void add(String format, Object... values) {
        if (enabled) {
            if (lines.size() == MAX_LINES) {
                lines.removeFirst();
            }
            double seconds = (double) timeline.nowNanos() / Timeline.SECONDS;
            lines.add(format("%10.6f  ", List.of(seconds)) + format(format, Arrays.asList(values)));
        }
    }

    /** As {@link String#format}, independent of the default locale. */
    public static String format(String format, List<?> values) {
        try (Formatter formatter = new Formatter(Locale.ROOT)) {
            return formatter.format(format, values.toArray()).toString();
        }
    }

    public boolean isEnabled() {
        return enabled;
    }

    public String text() {
        return String.join(System.lineSeparator(), lines);
    }
}
