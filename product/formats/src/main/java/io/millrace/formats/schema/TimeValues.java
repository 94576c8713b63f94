package io.millrace.formats.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.formats.schema.InputNotation.DateOrder;
import io.millrace.formats.schema.InputNotation.Unit;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the dates and times of one input, and remembers its order of day and month. For a value that is no date or time, the methods throw
 * {@link DateTimeException} or {@link ArithmeticException}.
 */
public final class TimeValues {
    private static final int LENGTH_MAX = 80;
    private static final Pattern NUMBER = Pattern.compile("-?\\d+([.,]\\d+)?");
    private static final String DIGITS_DATE = "((?:1[6-9]|2[01]|99)\\d\\d)(0[1-9]|1[0-2])(0[1-9]|[12]\\d|3[01])";
    private static final Pattern COMPACT =
            Pattern.compile(DIGITS_DATE + "(?:T?([0-2]\\d)([0-5]\\d)([0-5]\\d)(Z|[+-][\\d:]+)?)?");
    private static final Pattern COMPACT_MINUTES = Pattern.compile("(?=19|20)" + DIGITS_DATE + "[0-2]\\d[0-5]\\d");
    private static final Pattern COMPACT_SHORT_YEAR = Pattern.compile("\\d\\d(0[1-9]|1[0-2])[0-3]\\d");
    private static final Pattern YEAR_FIRST = Pattern.compile("([+-]\\d{4,9}|\\d{4})[-/.](\\d\\d?)[-/.](\\d\\d?)");
    private static final Pattern YEAR_LAST = Pattern.compile("(\\d\\d?)([-/.])(\\d\\d?)\\2(\\d{4})");
    private static final List<Pattern> WITH_MONTH_NAME = List.of(
            Pattern.compile("(?<day>\\d\\d?)\\.?[- ](?<month>[A-Z]{3,9})\\.?[- ](?<year>\\d{4})"),
            Pattern.compile("(?<month>[A-Z]{3,9})\\.? (?<day>\\d\\d?),? (?<year>\\d{4})"));
    private static final Pattern CLOCK = Pattern.compile("(\\d\\d?)(:[\\d:.,]+) ?([AP]M)?");
    private static final Pattern DATE_TIME =
            Pattern.compile("(.+?)(?:T|,? )(\\d\\d?:[\\d:.,]+(?: ?[AP]M)?) ?(Z|UTC|GMT|[+-][\\d:]+)?");
    private static final Map<Unit, Integer> FRACTION_DIGITS =
            Map.of(Unit.seconds, 0, Unit.millis, 3, Unit.micros, 6, Unit.nanos, 9);

    /** Seconds from 2001 to 2100. In any other unit, such a time is in January 1970 or after the year 30000. */
    private static final double RECENT_MIN = 1e9;

    private static final double RECENT_MAX = 4.1e9;
    /** Seconds from April 1970 to just after the year 9999. */
    private static final double PLAUSIBLE_MIN = 1e7;

    private static final double PLAUSIBLE_MAX = 2.6e11;

    private static final LocalDate SPREADSHEET_EPOCH = LocalDate.of(1899, 12, 30);
    /** Spreadsheets disagree about the days before March 1900. */
    private static final int SPREADSHEET_DAY_MIN = 61;
    /** The years 2000 to 2029 in a spreadsheet. Counted from 1970, these days are in 2070 to 2099. */
    private static final int SPREADSHEET_RECENT_MIN = 36_526;

    private static final int SPREADSHEET_RECENT_MAX = 47_481;
    private static final long DAY_MAX = LocalDate.of(9999, 12, 31).toEpochDay();

    private final InputNotation.Options options;
    private final boolean offersOptions;
    private @Nullable DateOrder order;

    private record Written(LocalDateTime local, @Nullable ZoneOffset offset) {}

    TimeValues(InputNotation.Options options, boolean offersOptions) {
        this.options = options;
        this.offersOptions = offersOptions;
        this.order = options.dateOrder();
    }

    /** @param storesDays whether the field holds days since 1970, which a plausible JSON number then is */
    public LocalDate date(JsonNode json, boolean storesDays) throws AmbiguousValueException {
        String text = text(json);
        if (NUMBER.matcher(text).matches() && options.unit() != Unit.spreadsheet) {
            if (options.unit() == Unit.days && Math.abs(number(text).doubleValue()) > DAY_MAX) {
                throw unlikely(text, Unit.days);
            }
            boolean isCompact = COMPACT.matcher(text).matches();
            if (options.unit() == Unit.days || (storesDays && json.isNumber() && !isCompact && isPlausibleDay(text))) {
                return LocalDate.ofEpochDay(number(text).longValueExact());
            }
            if (!isCompact) {
                throw ambiguous(
                        text, "may count from 1970 or from 1900, or not be days", "--time-unit days or spreadsheet");
            }
        }
        Written written = written(text);
        if (written.offset() != null || !written.local().toLocalTime().equals(LocalTime.MIDNIGHT)) {
            throw new DateTimeException("a date has no time");
        }
        return written.local().toLocalDate();
    }

    /**
     * @param stored the unit of the field; null if it holds no single number
     * @param isLocal whether the field has no zone. The result is then its time in UTC
     */
    public Instant timestamp(JsonNode json, @Nullable Unit stored, boolean isLocal) throws AmbiguousValueException {
        String text = text(json);
        if (NUMBER.matcher(text).matches() && options.unit() != Unit.spreadsheet) {
            Unit given = givenUnit();
            if (given != null) {
                // The option covers all fields, but may be meant for only one. Naming the field's own unit confirms any
                // number.
                if (given != stored && (COMPACT.matcher(text).matches() || !isPlausible(text, given, true))) {
                    throw unlikely(text, given);
                }
                return instant(text, given);
            }
            if (!COMPACT.matcher(text).matches()) {
                if (stored == null || !isPlausible(text, stored, json.isNumber())) {
                    throw unknownUnit(text);
                }
                return instant(text, stored);
            }
        }
        Written written = written(text);
        if (isLocal && written.offset() != null) {
            throw new DateTimeException("a local time has no offset");
        }
        return written.local().toInstant(isLocal ? ZoneOffset.UTC : offset(written, text));
    }

    /** @param stored the unit of the field; null if it holds no single number */
    public LocalTime timeOfDay(JsonNode json, @Nullable Unit stored) throws AmbiguousValueException {
        String text = text(json);
        if (!NUMBER.matcher(text).matches()) {
            return clock(text);
        }
        if (options.unit() == Unit.spreadsheet) {
            return LocalTime.ofNanoOfDay(nanosOfDays(number(text)));
        }
        // Up to six digits may be hours, minutes and seconds.
        Unit unit = givenUnit() == null && text.length() > 6 ? stored : givenUnit();
        if (unit == null) {
            throw unknownUnit(text);
        }
        return LocalTime.ofNanoOfDay(seconds(text, unit).movePointRight(9).longValueExact());
    }

    /** Doubts Unix times, dates like 260131, and the numbers that spreadsheets give to recent days. */
    private static boolean isPlausibleDay(String text) {
        double days = number(text).doubleValue();
        return Math.abs(days) <= DAY_MAX
                && !COMPACT_SHORT_YEAR.matcher(text).matches()
                && (days < SPREADSHEET_RECENT_MIN || days >= SPREADSHEET_RECENT_MAX);
    }

    private @Nullable Unit givenUnit() {
        return options.unit() != null && FRACTION_DIGITS.containsKey(options.unit()) ? options.unit() : null;
    }

    /** A JSON number or an option declares the unit. Such a number is doubted only if it is a recent time in another unit or notation. */
    private static boolean isPlausible(String text, Unit assumed, boolean isDeclared) {
        double seconds = Math.abs(seconds(text, assumed).doubleValue());
        if (seconds == 0 || (seconds >= PLAUSIBLE_MIN && seconds < PLAUSIBLE_MAX)) {
            return !COMPACT_MINUTES.matcher(text).matches();
        }
        return isDeclared
                && FRACTION_DIGITS.keySet().stream()
                        .mapToDouble(unit -> seconds(text, unit).doubleValue())
                        .noneMatch(other -> other >= RECENT_MIN && other < RECENT_MAX);
    }

    private ZoneOffset offset(Written written, String text) throws AmbiguousValueException {
        if (written.offset() != null) {
            return written.offset();
        }
        if (options.zone() == null) {
            throw ambiguous(text, "has no time zone", "--time-zone, as in --time-zone UTC");
        }
        List<ZoneOffset> offsets = options.zone().getRules().getValidOffsets(written.local());
        if (offsets.size() != 1) {
            throw new AmbiguousValueException("'" + text + "' is skipped or repeated when the clocks change in "
                    + options.zone() + ". Write it with its offset");
        }
        return offsets.getFirst();
    }

    private Written written(String text) throws AmbiguousValueException {
        Matcher compact = COMPACT.matcher(text);
        if (compact.matches()) {
            return written(compact.replaceFirst(compact.group(4) == null ? "$1-$2-$3" : "$1-$2-$3T$4:$5:$6$7"));
        }
        if (NUMBER.matcher(text).matches()) {
            return new Written(spreadsheetTime(number(text)), null);
        }
        Matcher parts = DATE_TIME.matcher(text);
        if (!parts.matches()) {
            return new Written(day(text).atStartOfDay(), null);
        }
        String zone = parts.group(3);
        return new Written(
                day(parts.group(1)).atTime(clock(parts.group(2))),
                zone == null ? null : ZoneOffset.of(Character.isLetter(zone.charAt(0)) ? "Z" : zone));
    }

    private static LocalDateTime spreadsheetTime(BigDecimal days) {
        long whole = days.toBigInteger().longValueExact();
        LocalDate day = SPREADSHEET_EPOCH.plusDays(whole);
        if (whole < SPREADSHEET_DAY_MIN || day.getYear() > 9999) {
            throw new DateTimeException("outside the range of spreadsheets");
        }
        return day.atStartOfDay().plusNanos(nanosOfDays(days.remainder(BigDecimal.ONE)));
    }

    /** Spreadsheets are exact to a millisecond. */
    private static long nanosOfDays(BigDecimal days) {
        return days.multiply(BigDecimal.valueOf(86_400))
                .setScale(3, RoundingMode.HALF_UP)
                .movePointRight(9)
                .longValueExact();
    }

    private LocalDate day(String text) throws AmbiguousValueException {
        Matcher parts = YEAR_FIRST.matcher(text);
        if (parts.matches()) {
            return LocalDate.of(group(parts, 1), group(parts, 2), group(parts, 3));
        }
        if (parts.usePattern(YEAR_LAST).matches()) {
            return yearLast(parts);
        }
        for (Pattern pattern : WITH_MONTH_NAME) {
            if (parts.usePattern(pattern).matches()) {
                for (Month month : Month.values()) {
                    if (month.name().startsWith(parts.group("month"))) {
                        return LocalDate.of(
                                Integer.parseInt(parts.group("year")), month, Integer.parseInt(parts.group("day")));
                    }
                }
            }
        }
        throw new DateTimeException("not a date");
    }

    private LocalDate yearLast(Matcher parts) throws AmbiguousValueException {
        int first = group(parts, 1);
        int second = group(parts, 3);
        int year = group(parts, 4);
        if (first > 12 || second > 12) {
            LocalDate date = LocalDate.of(year, Math.min(first, second), Math.max(first, second));
            DateOrder shown = first > 12 ? DateOrder.dmy : DateOrder.mdy;
            if (order != null && order != shown) {
                throw new AmbiguousValueException("'" + parts.group() + "' does not have the order " + order + " of "
                        + (options.dateOrder() == null ? "earlier dates" : "--date-order")
                        + ". Write all dates in one order");
            }
            order = shown;
            return date;
        }
        if (order == null && first != second) {
            throw ambiguous(parts.group(), "may start with the day or the month", "--date-order dmy or mdy");
        }
        return order == DateOrder.mdy ? LocalDate.of(year, first, second) : LocalDate.of(year, second, first);
    }

    private static LocalTime clock(String text) {
        Matcher parts = CLOCK.matcher(text);
        if (!parts.matches() || (parts.group(3) != null && group(parts, 1) > 12)) {
            throw new DateTimeException("not a time");
        }
        int hour = group(parts, 1);
        if (parts.group(3) != null) {
            hour = hour % 12 + (parts.group(3).equals("PM") ? 12 : 0);
        }
        return LocalTime.parse("00" + parts.group(2).replace(',', '.')).withHour(hour);
    }

    private static String text(JsonNode json) {
        String text = json.asText();
        if (json.isFloatingPointNumber()
                && Double.isFinite(json.doubleValue())
                && Math.abs((long) json.decimalValue().scale()) < LENGTH_MAX) {
            text = json.decimalValue().stripTrailingZeros().toPlainString();
        }
        if (text.length() > LENGTH_MAX) {
            throw new DateTimeException("too long");
        }
        return text.replace('\u00A0', ' ').replace('\u202F', ' ').strip().toUpperCase(Locale.ROOT);
    }

    private static Instant instant(String text, Unit unit) {
        BigDecimal seconds = seconds(text, unit);
        return Instant.ofEpochSecond(
                seconds.toBigInteger().longValueExact(),
                seconds.remainder(BigDecimal.ONE).movePointRight(9).longValueExact());
    }

    private static BigDecimal seconds(String text, Unit unit) {
        return number(text).movePointLeft(Objects.requireNonNull(FRACTION_DIGITS.get(unit)));
    }

    private static BigDecimal number(String text) {
        return new BigDecimal(text.replace(',', '.'));
    }

    private static int group(Matcher parts, int index) {
        return Integer.parseInt(parts.group(index));
    }

    private static AmbiguousValueException unlikely(String text, Unit unit) {
        return new AmbiguousValueException("'" + text + "' is unlikely in " + unit
                + ", which --time-unit sets for the whole input. Write it in that unit or in full ISO 8601");
    }

    private AmbiguousValueException unknownUnit(String text) {
        return ambiguous(text, "has no clear unit", "--time-unit seconds, millis, micros, nanos or spreadsheet");
    }

    private AmbiguousValueException ambiguous(String text, String reason, String option) {
        return new AmbiguousValueException("'" + text + "' " + reason + ". Write it in full ISO 8601"
                + (offersOptions ? ", or add " + option : ""));
    }
}
