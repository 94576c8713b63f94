package io.millrace.cli.input;

import com.google.common.base.CharMatcher;
import java.math.BigDecimal;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The meanings of a cell as a number. Each is null if the cell is no number with that decimal mark.
 *
 * @param isAmbiguous the cell has two meanings, as 1.200 has
 */
public record CsvNumber(
        @Nullable BigDecimal withPoint, @Nullable BigDecimal withComma, boolean isAmbiguous) {
    private static final CsvNumber NONE = new CsvNumber(null, null, false);
    private static final CharMatcher DIGIT = CharMatcher.inRange('0', '9');
    private static final CharMatcher UNIT = CharMatcher.forPredicate(
                    c -> c == '%' || Character.getType(c) == Character.CURRENCY_SYMBOL)
            .precomputed();

    /** Rules out most text without the cost of a pattern. */
    private static final CharMatcher NUMERIC = DIGIT.or(CharMatcher.anyOf("+-.,eE()' "))
            .or(CharMatcher.ascii().negate())
            .precomputed();

    private static final int NUMBER_LENGTH_MAX = 500;
    private static final Pattern PLAIN = Pattern.compile("[+-]?(\\d+\\.?\\d*|\\.\\d+)([eE][+-]?\\d{1,3})?");
    private static final Pattern GROUPED =
            Pattern.compile("[+-]?[1-9]\\d{0,2}([, '\u00A0\u202F])\\d{3}(\\1\\d{3})*(\\.\\d*)?");
    /** A thousand and more in some countries, and less than that in others. */
    private static final Pattern AMBIGUOUS = Pattern.compile("[+-]?[1-9]\\d{0,2}[.,]\\d{3}");

    /** Negative amounts in accounting: (9.25) and 9.25-. */
    private static final Pattern ACCOUNTING = Pattern.compile("^\\((.+)\\)$|^(.+)-$");

    /** @param text without space around it */
    public static CsvNumber of(String text) {
        if (text.isEmpty() || text.length() > NUMBER_LENGTH_MAX || !NUMERIC.matchesAllOf(text)) {
            return NONE;
        }
        if (DIGIT.matchesAllOf(text)) {
            var integer = new BigDecimal(text);
            return new CsvNumber(integer, integer, false);
        }
        int minus = text.indexOf('-', 1);
        if (minus > 0 && minus < text.length() - 1 && DIGIT.matches(text.charAt(minus - 1))) {
            return NONE; // a date
        }
        if (isPlainFraction(text)) {
            return new CsvNumber(new BigDecimal(text), null, false);
        }
        String signed = ACCOUNTING.matcher(ascii(text)).replaceFirst("-$1$2");
        String swapped = signed.replace(',', '\0').replace('.', ',').replace('\0', '.');
        return new CsvNumber(
                parse(signed), parse(swapped), AMBIGUOUS.matcher(signed).matches());
    }

    /** Recognizes the most common fractions without the cost of a pattern. Three decimal places could be a group of thousands. */
    private static boolean isPlainFraction(String text) {
        int point = DIGIT.negate().indexIn(text, text.charAt(0) == '-' ? 1 : 0);
        int places = text.length() - point - 1;
        return point >= 0
                && text.charAt(point) == '.'
                && places > 0
                && places != 3
                && DIGIT.negate().indexIn(text, point + 1) < 0;
    }

    /** Removes signs of currencies and of percent. */
    public static String withoutUnit(String text) {
        return UNIT.matchesAnyOf(text) ? CharMatcher.whitespace().trimFrom(UNIT.removeFrom(text)) : text;
    }

    public boolean isValid() {
        return withPoint != null || withComma != null;
    }

    public @Nullable BigDecimal with(char decimalMark) {
        return decimalMark == ',' ? withComma : withPoint;
    }

    /** Replaces the typographic minus and full-width characters. Unicode's normalization would also turn exponents into digits. */
    private static String ascii(String text) {
        char[] characters = text.replace('\u2212', '-').toCharArray();
        for (int i = 0; i < characters.length; i++) {
            if (characters[i] >= '\uFF01' && characters[i] <= '\uFF5E') {
                characters[i] = (char) (characters[i] - '\uFF01' + '!');
            }
        }
        return new String(characters);
    }

    private static @Nullable BigDecimal parse(String text) {
        if (PLAIN.matcher(text).matches()) {
            return new BigDecimal(text);
        }
        return GROUPED.matcher(text).matches() ? new BigDecimal(text.replaceAll("[^-\\d.]", "")) : null;
    }
}
