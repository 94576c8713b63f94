package io.millrace.cli.input;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Recognizes rows of totals by adding up the rows above them. A label alone is not enough, because "Total" is also a name. */
final class CsvTotals {
    private static final Pattern LABEL = Pattern.compile(
            "(?iu)((grand|sub)[- ]?)?(totals?|sum)( .{1,40})?:?|.{1,40} totals?:?"
                    + "|(gesamt|zwischen)?summe:?|gesamt:?|ergebnis|totaal:?|totale:?|totalt:?|somme:?|suma:?|summa:?|合計|合计|итого:?");

    /** A total is rounded to its own digits, and so is each cell that it sums. */
    private static final double TOLERANCE = 1e-3;

    private final Sums all = new Sums();
    private Sums section = new Sums();
    private boolean hasRowWithoutFirstCell;

    /** Has two sums for each column: with a decimal point, and with a decimal comma. */
    private static final class Sums {
        private final List<double[]> columns = new ArrayList<>();
        private long rows;

        void add(int index, CsvNumber number) {
            while (columns.size() <= index) {
                columns.add(new double[2]);
            }
            columns.get(index)[0] += approximate(number, '.');
            columns.get(index)[1] += approximate(number, ',');
        }

        boolean has(int index, String cell) {
            CsvNumber number = amount(cell);
            return index < columns.size()
                    && (isNear(columns.get(index)[0], approximate(number, '.'))
                            || isNear(columns.get(index)[1], approximate(number, ',')));
        }

        boolean areIn(List<String> row) {
            for (int i = 0; i < row.size(); i++) {
                if (has(i, row.get(i))) {
                    return true;
                }
            }
            return false;
        }
    }

    /** Returns true for a row that has a label such as "Total", no other text, and a sum of all rows or of those since the last total. */
    boolean isLabelledTotal(List<String> row) {
        String first = row.stream().filter(cell -> !cell.isBlank()).findFirst().orElse("");
        if (!LABEL.matcher(first.strip()).matches()
                || row.stream()
                                .filter(cell -> !cell.isBlank() && !amount(cell).isValid())
                                .count()
                        > 1) {
            return false;
        }
        boolean isTotal = (all.rows > 1 && all.areIn(row)) || (section.rows > 0 && all.rows > 1 && section.areIn(row));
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
            CsvNumber number = amount(row.get(i));
            if (number.isValid()) {
                all.add(i, number);
                section.add(i, number);
            }
        }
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
