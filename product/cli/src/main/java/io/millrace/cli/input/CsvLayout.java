package io.millrace.cli.input;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The form of a CSV file, as its first rows show it.
 *
 * @param skippedLines the number of lines that were consumed before the rows
 * @param isPadded whether a space follows each separator, which is then not part of the cells
 */
record CsvLayout(char separator, int skippedLines, boolean isPadded) {
    private static final int PEEKED_CHARACTERS_MAX = 1 << 20;
    private static final String EXCEL_HINT = "sep=";

    /** Leaves the reader at the first row. */
    static CsvLayout read(BufferedReader in, CsvSettings settings, int skippedLines) throws IOException {
        for (int i = 0; i < skippedLines; i++) {
            skipLine(in);
        }
        in.mark(PEEKED_CHARACTERS_MAX);
        String first = outline(in);
        if (first.startsWith(EXCEL_HINT) && first.length() == EXCEL_HINT.length() + 1) {
            char hinted = first.charAt(EXCEL_HINT.length());
            in.reset();
            int skipped = skippedLines + 1;
            for (; skipLine(in); skipped++) {
                // Blank lines stand before the hint.
            }
            return new CsvLayout(settings.separator() == null ? hinted : settings.separator(), skipped, false);
        }
        Character separator = settings.separator() == null ? mostFrequent(first) : settings.separator();
        if (separator == null) {
            // If the next row has several cells, the first one is a title. Its number of cells will then be an error.
            separator = settings.columns().isEmpty() ? mostFrequent(outline(in)) : null;
        }
        in.reset();
        char chosen = separator == null ? ',' : separator;
        List<String> cells = List.of(first.split("\\Q" + chosen + "\\E", -1));
        boolean isPadded = cells.size() > 1 && cells.stream().skip(1).allMatch(cell -> cell.startsWith(" "));
        return new CsvLayout(chosen, skippedLines, isPadded);
    }

    /** Returns whether the line was blank, and not the end of the input. */
    private static boolean skipLine(BufferedReader in) throws IOException {
        boolean isBlank = true;
        int c = in.read();
        for (; c >= 0 && c != '\n' && c != '\r'; c = in.read()) {
            isBlank &= Character.isWhitespace(c);
        }
        if (c == '\r') {
            in.mark(1);
            if (in.read() != '\n') {
                in.reset();
            }
        }
        return isBlank && c >= 0;
    }

    /** The next row that is not blank, without the text in quotes. Two of them fit into the mark. */
    private static String outline(BufferedReader in) throws IOException {
        var row = new StringBuilder();
        boolean isQuoted = false;
        for (int count = 0; count < PEEKED_CHARACTERS_MAX / 2 - 1; count++) {
            int c = in.read();
            boolean endsLine = !isQuoted && (c == '\n' || c == '\r');
            if (c < 0 || (endsLine && !row.isEmpty() && !row.toString().isBlank())) {
                break;
            }
            if (endsLine) {
                row.setLength(0);
            } else if (c == '"' || !isQuoted) {
                row.append((char) c);
            }
            isQuoted ^= c == '"';
        }
        return row.toString();
    }

    private static @Nullable Character mostFrequent(String row) {
        List<Character> ranked = Stream.of(',', ';', '\t', '|')
                .filter(candidate -> count(row, candidate) > 0)
                .sorted(Comparator.comparingLong(candidate -> -count(row, candidate)))
                .toList();
        if (ranked.size() > 1 && count(row, ranked.get(0)) == count(row, ranked.get(1))) {
            throw new RecordFormatException("its separator may be " + name(ranked.get(0)) + " or " + name(ranked.get(1))
                    + ". Name it with --separator");
        }
        return ranked.isEmpty() ? null : ranked.getFirst();
    }

    private static long count(String row, char separator) {
        return row.chars().filter(c -> c == separator).count();
    }

    static String name(char separator) {
        return separator == '\t' ? "tab" : "'" + separator + "'";
    }
}
