package io.millrace.insight.lag;

import java.io.Serial;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/** A position in each partition: where a command or the console starts to read, or to where it resets a group. */
public sealed interface StartPoint {
    /** The first available record. */
    record Beginning() implements StartPoint {}

    /** Only new records. */
    record End() implements StartPoint {}

    /** This offset, or the next available one. */
    record Offset(long offset) implements StartPoint {
        /**
         * Returns the time for which the number stands, if it is a recent one in seconds, ms or microseconds and far beyond the logs.
         *
         * @param endOffset the largest of the partitions
         */
        public Optional<Time> asTime(long endOffset) {
            return Time.recent(offset).filter(_ -> offset / 2 > endOffset);
        }
    }

    /** The last records of each partition. */
    record Last(long records) implements StartPoint {}

    /** The first record with this timestamp or a later one. */
    record Time(long timestampMs) implements StartPoint {
        /** The years 2001 to 2099. */
        private static final long RECENT_MS_MIN = 1_000_000_000_000L;

        private static final long RECENT_MS_MAX = 4_100_000_000_000L;

        /** Returns the recent time for which the number stands as seconds, ms or microseconds. */
        private static Optional<Time> recent(long number) {
            return LongStream.of(Math.min(number, RECENT_MS_MAX) * 1000, number, number / 1000)
                    .filter(ms -> ms >= RECENT_MS_MIN && ms < RECENT_MS_MAX)
                    .mapToObj(Time::new)
                    .findFirst();
        }

        /** Refuses another unit instead of converting it, because records can have such timestamps too. */
        private static Time ofMs(long number) {
            Time meant = recent(number).orElse(new Time(number));
            if (meant.timestampMs() != number) {
                throw new WrongUnitException("@ takes ms, so @" + number + " would be " + Instant.ofEpochMilli(number)
                        + ". Write that time, or @" + meant.timestampMs() + " for "
                        + Instant.ofEpochMilli(meant.timestampMs()));
            }
            return meant;
        }
    }

    /** A Unix time in seconds or microseconds. The message names the right value. */
    final class WrongUnitException extends IllegalArgumentException {
        @Serial
        private static final long serialVersionUID = 1;

        private WrongUnitException(String message) {
            super(message);
        }
    }

    String VALID_VALUES = "beginning, end, an offset (42), the last N records of each partition (-10), "
            + "an age (90s, 15m, 2h, 7d) or a time (2026-01-31, 2026-01-31T12:00:00Z, @1769860800000)";

    /**
     * @param now to calculate the time for an age
     * @param zone for times without one
     * @throws IllegalArgumentException with the {@link #VALID_VALUES}, or a {@link WrongUnitException}
     */
    static StartPoint parse(String text, Instant now, ZoneId zone) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "beginning", "earliest", "start" -> new Beginning();
            case "end", "latest" -> new End();
            default ->
                parseNumber(text)
                        .or(() -> parseAge(text, now))
                        .or(() -> parseTime(text, zone))
                        .orElseThrow(() ->
                                new IllegalArgumentException("invalid value '" + text + "'. Use " + VALID_VALUES));
        };
    }

    /** Returns the timestamp of a {@link Time}, and nothing for a position. */
    default OptionalLong time() {
        return this instanceof Time(long ms) ? OptionalLong.of(ms) : OptionalLong.empty();
    }

    /**
     * Finds the offset in one partition. Offsets outside of the log become its start or end.
     *
     * @param atTime for a {@link Time}, the offset that the leader has found; negative if all records are older
     */
    default long offsetIn(LeaderLogs.Range log, long atTime) {
        long end = Math.max(log.start(), log.end());
        long wanted = switch (this) {
            case Beginning() -> log.start();
            case End() -> end;
            case Offset(long offset) -> offset;
            case Last(long records) -> end - records;
            case Time _ -> atTime < 0 ? end : atTime;
        };
        return Math.clamp(wanted, log.start(), end);
    }

    private static Optional<StartPoint> parseNumber(String text) {
        if (!text.matches("[@-]?\\d{1,18}")) {
            return Optional.empty();
        }
        return Optional.of(
                switch (text.charAt(0)) {
                    case '@' -> Time.ofMs(Long.parseLong(text.substring(1)));
                    case '-' -> new Last(Long.parseLong(text.substring(1)));
                    default -> new Offset(Long.parseLong(text));
                });
    }

    private static Optional<StartPoint> parseAge(String text, Instant now) {
        Matcher age = Pattern.compile("(\\d{1,9})([smhd])").matcher(text);
        if (!age.matches()) {
            return Optional.empty();
        }
        long count = Long.parseLong(age.group(1));
        Duration duration = switch (age.group(2)) {
            case "s" -> Duration.ofSeconds(count);
            case "m" -> Duration.ofMinutes(count);
            case "h" -> Duration.ofHours(count);
            default -> Duration.ofDays(count);
        };
        return Optional.of(new Time(Math.max(0, now.minus(duration).toEpochMilli())));
    }

    private static Optional<StartPoint> parseTime(String text, ZoneId zone) {
        return tryParse(text, Instant::parse)
                .or(() ->
                        tryParse(text, t -> LocalDateTime.parse(t).atZone(zone).toInstant()))
                .or(() -> tryParse(
                        text, t -> LocalDate.parse(t).atStartOfDay(zone).toInstant()))
                .map(instant -> new Time(instant.toEpochMilli()));
    }

    private static Optional<Instant> tryParse(String text, Function<String, Instant> parser) {
        try {
            return Optional.of(parser.apply(text));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }
}
