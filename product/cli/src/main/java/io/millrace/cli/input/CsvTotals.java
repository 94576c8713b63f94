package io.millrace.cli.input;

import com.google.common.base.CharMatcher;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognizes rows of totals by adding up the rows above them. A label alone is not enough, because "Total" is also a name. */
final class CsvTotals {
    private static final Pattern LABEL = Pattern.compile(
            "(?iu)((grand|sub)[- ]?)?(totals?|sum):?"
                    + "|(gesamt|zwischen)?summe:?|gesamt:?|ergebnis|totaal:?|totale:?|totalt:?|somme:?|suma:?|summa:?|合計|合计|итого:?");

    /** Such as "Total North", but also "Total Recall". */
    private static final Pattern LABEL_WITH_NAME =
            Pattern.compile("(?iu)((grand|sub)[- ]?)?(totals?|sum) .{1,40}:?|.{1,40} totals?:?");

    /** Rules out ids and dates without the cost of a pattern. */
    private static final CharMatcher LETTER = CharMatcher.forPredicate(Character::isLetter);

    /** A smaller number often equals the sum of its column by chance. */
    private static final double TELLING_SUM_MIN = 100;

    /** A total is rounded to its own digits, and so is each cell that it sums. */
    private static final double TOLERANCE = 1e-3;

    private final Matcher label = LABEL.matcher("");
    private final Sums all = new Sums();
    private Sums section = new Sums();
    private boolean hasRowWithoutFirstCell;

    /** Has two sums for each column: with a decimal point, and with a decimal comma. */
    private static final class Sums {
        private final List<double[]> columns = new ArrayList<>();
        private long rows;

        void add(int index, double withPoint, double withComma) {
            while (columns.size() <= index) {
                columns.add(new double[2]);
            }
            columns.get(index)[0] += withPoint;
            columns.get(index)[1] += withComma;
        }

        boolean has(int index, String cell) {
            CsvNumber number = amount(cell);
            return index < columns.size()
                    && (isNear(columns.get(index)[0], approximate(number, '.'))
                            || isNear(columns.get(index)[1], approximate(number, ',')));
        }

        /** Returns true if all numbers of the row are sums, or one that is not below the minimum. */
        boolean areIn(List<String> row, double minimum) {
            int numbers = 0;
            int sums = 0;
            for (int i = 0; i < row.size(); i++) {
                CsvNumber number = amount(row.get(i));
                double size = Math.abs(approximate(number, number.withPoint() == null ? ',' : '.'));
                if (has(i, row.get(i))) {
                    if (size >= minimum) {
                        return true;
                    }
                    sums++;
                }
                numbers += size > 0 ? 1 : 0;
            }
            return sums > 0 && sums == numbers;
        }
    }

    /** Returns true for a row that has a label such as "Total", no other text, and a sum of all rows or of those since the last total. */
    boolean isLabelledTotal(List<String> row) {
        String first = "";
        for (int i = 0; i < row.size() && first.isEmpty(); i++) {
            first = row.get(i).strip();
        }
        if (!LETTER.matchesAnyOf(first)) {
            return false;
        }
        boolean isLabel = label.reset(first).matches();
        if (!(isLabel
                        || (first.indexOf(' ') > 0
                                && LABEL_WITH_NAME.matcher(first).matches()))
                || row.stream()
                                .filter(cell -> !cell.isBlank() && !amount(cell).isValid())
                                .count()
                        > 1) {
            return false;
        }
        double minimum = isLabel ? 0 : TELLING_SUM_MIN;
        boolean isTotal =
                all.rows > 1 && (all.areIn(row, minimum) || (section.rows > 0 && section.areIn(row, minimum)));
        if (isTotal) {
            section = new Sums();
        }
        return isTotal;
    }

    /** Returns true for the first row without a first cell, if it has nothing but sums. Only the last row of a file is such a total. */
    boolean hasOnlySums(List<String> row) {
        boolean result =
                all.rows > 2 && !hasRowWithoutFirstCell && row.getFirst().isBlank();
        for (int i = 1; result && i < row.size(); i++) {
            result = row.get(i).isBlank() || all.has(i, row.get(i));
        }
        return result;
    }

    void add(List<String> row) {
        hasRowWithoutFirstCell |= row.getFirst().isBlank();
        all.rows++;
        section.rows++;
        for (int i = 0; i < row.size(); i++) {
            String cell = row.get(i);
            if (cell.isEmpty() || Character.isLetter(cell.charAt(0))) {
                continue;
            }
            double plain = plainNumber(cell);
            if (!Double.isNaN(plain)) {
                add(i, plain, cell.indexOf('.') < 0 ? plain : Double.NaN);
                continue;
            }
            CsvNumber number = amount(cell);
            if (number.isValid()) {
                add(i, approximate(number, '.'), approximate(number, ','));
            }
        }
    }

    private void add(int column, double withPoint, double withComma) {
        all.add(column, withPoint, withComma);
        section.add(column, withPoint, withComma);
    }

    /** Reads digits with up to two decimal places, which most cells are, without an object. Returns NaN for all other text. */
    private static double plainNumber(String cell) {
        int point = cell.indexOf('.');
        int places = point < 0 ? 0 : cell.length() - point - 1;
        double digits = point == cell.length() - 1 || places > 2 ? Double.NaN : 0;
        for (int i = 0; i < cell.length() && !Double.isNaN(digits); i++) {
            char next = cell.charAt(i);
            if (i != point) {
                digits = next >= '0' && next <= '9' ? 10 * digits + (next - '0') : Double.NaN;
            }
        }
        return digits / Math.powExact(10, Math.min(places, 2));
    }

    private static CsvNumber amount(String cell) {
        return CsvNumber.of(CsvNumber.withoutUnit(cell.strip()));
    }

    private static double approximate(CsvNumber number, char mark) {
        BigDecimal value = number.with(mark);
        return value == null ? Double.NaN : value.doubleValue();
    }

    private static boolean isNear(double sum, double total) {
        return total != 0 && Math.abs(sum - total) <= TOLERANCE * Math.abs(total);
    }
}
