package io.millrace.system;

import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads times and sizes that have a unit. */
public final class Quantities {
    private static final Pattern TIME = Pattern.compile("(\\d{1,18})(ms|s|m|h|d)");
    private static final Pattern SIZE = Pattern.compile("(\\d{1,15})(?:\\h?(?:([KMGT])I?B?|B))?");
    private static final int KIB_BITS = 10;

    private Quantities() {}

    /** Reads 0, 500ms, 30s, 15m, 2h or 7d. Empty for other text. */
    public static Optional<Long> millis(String text) {
        Matcher time = TIME.matcher(text.equals("0") ? "0s" : text);
        if (!time.matches()) {
            return Optional.empty();
        }
        TimeUnit unit = switch (time.group(2)) {
            case "ms" -> TimeUnit.MILLISECONDS;
            case "s" -> TimeUnit.SECONDS;
            case "m" -> TimeUnit.MINUTES;
            case "h" -> TimeUnit.HOURS;
            default -> TimeUnit.DAYS;
        };
        return Optional.of(unit.toMillis(Long.parseLong(time.group(1))));
    }

    /** Reads a number that may end in K, M, G or T. These are multiples of 1,024, also if written KB, Ki or KiB. Empty for other text, and for a size that no long holds. */
    public static Optional<Long> bytes(String text) {
        Matcher size = SIZE.matcher(text.toUpperCase(Locale.ROOT));
        if (!size.matches()) {
            return Optional.empty();
        }
        long number = Long.parseLong(size.group(1));
        int bits = size.group(2) == null ? 0 : KIB_BITS * (1 + "KMGT".indexOf(size.group(2)));
        return number > Long.MAX_VALUE >> bits ? Optional.empty() : Optional.of(number << bits);
    }
}
