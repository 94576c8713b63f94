package io.millrace.sql.continuous;

import io.millrace.sql.QueryException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.stream.Stream;

/**
 * The settings of tumbling windows, which are aligned to 1970-01-01 in UTC.
 *
 * @param graceMs how far the time of each partition must pass the end of a window before that window is written
 * @param idleMs how long a partition must be without new records before the clock replaces its time
 * @param firstStartMs a new group writes no window that starts earlier
 */
public record WindowRules(long sizeMs, long graceMs, long idleMs, long firstStartMs) {
    /** @throws QueryException if the windows are days, which would not be the days of this zone. Shorter windows show their bounds */
    void requireDaysOf(ZoneId zone, Instant now) {
        boolean isUtc = Stream.of(now, now.plus(Duration.ofDays(182)))
                .allMatch(time -> zone.getRules().getOffset(time).getTotalSeconds() == 0);
        if (sizeMs % Duration.ofDays(1).toMillis() == 0 && !isUtc) {
            throw QueryException.invalid("Windows of days start at midnight in UTC, but the time zone is " + zone
                    + ". For days in UTC, put TZ=UTC before the command. For local days, use --window 15m, and add up"
                    + " its rows by time::DATE.");
        }
    }

    long startOf(long timestampMs) {
        return timestampMs - timestampMs % sizeMs;
    }

    boolean isOver(long startMs, long timeMs) {
        return startMs + sizeMs + graceMs <= timeMs;
    }
}
