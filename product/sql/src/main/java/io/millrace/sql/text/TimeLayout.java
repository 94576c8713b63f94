package io.millrace.sql.text;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The layout of a date or time in ISO 8601.
 *
 * @param start the text up to the fraction or zone, with zeros for its digits
 * @param significantDigits those of the fraction, without its trailing zeros
 * @param zone empty if the text has none
 */
record TimeLayout(String start, int fractionDigits, int significantDigits, String zone) {
    static final String DATE = "0000-00-00";
    private static final Pattern ZONE = Pattern.compile(" ?([+-][\\d:]+|[A-Z]{1,4})( [A-Z]{3,4}|\\[.*])?");
    private static final Pattern OFFSET = Pattern.compile(" ?[+-](?!00(:?00)?$).*");

    static Optional<TimeLayout> of(String text) {
        if (text.length() < DATE.length() || text.charAt(4) != '-' || text.charAt(7) != '-') {
            return Optional.empty();
        }
        int end = Math.min(text.length(), DATE.length() + 1);
        while (end < text.length() && (isDigit(text, end) || text.charAt(end) == ':')) {
            end++;
        }
        String start = TextContents.numberLayout(text.substring(0, end));
        if (!start.equals(DATE) && !start.startsWith(DATE + "T00:00") && !start.startsWith(DATE + " 00:00")) {
            return Optional.empty();
        }
        int digits = 0;
        int significant = 0;
        if (text.startsWith(".", end) || text.startsWith(",", end)) {
            for (end++; isDigit(text, end); end++) {
                digits++;
                significant = text.charAt(end) == '0' ? significant : digits;
            }
        }
        String zone = text.substring(end);
        boolean isTime =
                zone.isEmpty() || zone.equals("Z") || ZONE.matcher(zone).matches();
        return isTime ? Optional.of(new TimeLayout(start, digits, significant, zone)) : Optional.empty();
    }

    private static boolean isDigit(String text, int index) {
        return index < text.length() && Character.isDigit(text.charAt(index));
    }

    /** @param text has this layout */
    boolean isMidnight(String text) {
        return significantDigits == 0
                && start.regionMatches(DATE.length(), text, DATE.length(), start.length() - DATE.length());
    }

    /** Returns true if texts of the two layouts are equal exactly if their times are. */
    boolean matches(TimeLayout other) {
        boolean mayBePadded = fractionDigits != other.fractionDigits
                && Math.max(significantDigits, other.significantDigits)
                        <= Math.min(fractionDigits, other.fractionDigits);
        return start.equals(other.start) && zone.equals(other.zone) && !mayBePadded;
    }

    /** A letter after a shorter fraction counts as more than the digit of a longer one. */
    boolean sortsWith(TimeLayout other) {
        return matches(other) && (fractionDigits == other.fractionDigits || !zone.startsWith("Z"));
    }

    /** Returns true if the text is the start of such a time, as a day is, and no offset shifts the time against it. */
    boolean startsWith(String text) {
        return start.startsWith(TextContents.numberLayout(text))
                && !OFFSET.matcher(zone).matches();
    }
}
