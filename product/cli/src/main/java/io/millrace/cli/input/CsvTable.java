package io.millrace.cli.input;

import io.millrace.formats.schema.SchemaJson;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.CodingErrorAction;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the header and the rows of CSV, for {@code produce} and for {@code sql}. It passes over a title, empty rows and rules. */
public final class CsvTable {
    static final String HEADER_ADVICE = ". If lines stand above the header, add --skip-lines N";

    /** The line that a report has below its header. */
    private static final Pattern RULE = Pattern.compile("\\s*(-{3,}|={3,})[-=+\\s]*");

    private final BufferedReader in;
    private final CsvSettings settings;
    private final @Nullable Predicate<String> isField;
    private final int maxRowBytes;
    private final Matcher rule = RULE.matcher("");
    private final CsvTotals totals = new CsvTotals();
    private @Nullable CsvRows rows;
    private List<String> names = List.of();
    private char separator = ',';
    private int titleLines;
    private long shortRows;
    private long firstShortLine;
    private long totalRows;
    private long firstTotalLine;

    /** The row after one that looked like a total. */
    private @Nullable List<String> peeked;

    private long lineBeforePeeked;

    /** @param isField tells whether a cell names a field of the schema; null without one */
    public CsvTable(InputStream in, CsvSettings settings, @Nullable Predicate<String> isField, int maxRowBytes) {
        // A decoder that throws would do so while reading ahead, at the wrong line.
        this.in = new BufferedReader(new InputStreamReader(
                in,
                settings.encoding()
                        .newDecoder()
                        .onMalformedInput(CodingErrorAction.REPLACE)
                        .onUnmappableCharacter(CodingErrorAction.REPLACE)
                        .replaceWith(CsvRows.UNDECODABLE)));
        this.settings = settings;
        this.isField = isField;
        this.maxRowBytes = maxRowBytes;
    }

    /** The line of the row that was last returned or rejected. */
    public long line() {
        if (rows == null) {
            return settings.skippedLines() + 1L + titleLines;
        }
        return peeked == null ? rows.line() : lineBeforePeeked;
    }

    public char separator() {
        return separator;
    }

    /** Sentences about the lines that were no complete rows. */
    public List<String> notes() {
        List<String> notes = new ArrayList<>();
        if (titleLines > 0) {
            notes.add("Line " + (titleLines + 1) + " is the header. The text above it was skipped.");
        }
        if (totalRows > 0) {
            notes.add("Rows with the totals of other rows were skipped: " + totalRows + ", first in line "
                    + firstTotalLine + '.');
        }
        if (shortRows > 0) {
            notes.add("Rows with fewer cells than the header: " + shortRows + ", first in line " + firstShortLine
                    + ". Their last columns have no value.");
        }
        return notes;
    }

    /**
     * Returns the names of the columns, of which some may be empty. Empty input has none.
     *
     * @throws RecordFormatException if the first row cannot be a header
     */
    public List<String> header() throws IOException {
        if (rows == null) {
            if (settings.skippedLines() == 0 && settings.columns().isEmpty()) {
                titleLines = CsvTitle.lines(in, settings, isField);
            }
            CsvLayout layout = CsvLayout.read(in, settings, settings.skippedLines() + titleLines);
            separator = layout.separator();
            rows = new CsvRows(in, layout, maxRowBytes);
            List<String> cells = settings.columns().isEmpty() ? rows.next() : settings.columns();
            names = cells == null ? List.of() : names(cells);
        }
        return names;
    }

    private List<String> names(List<String> cells) {
        List<String> found = new ArrayList<>();
        for (String cell : cells) {
            String name = cell.strip();
            if (settings.columns().isEmpty()
                    && CsvTitle.VALUE.matcher(name).matches()
                    && (isField == null || !isField.test(name))) {
                throw new RecordFormatException("it should be the header, but has the value '"
                        + SchemaJson.excerpt(name) + "'. If there is no header, name the columns with --columns"
                        + HEADER_ADVICE);
            }
            found.add(name);
        }
        while (!found.isEmpty() && found.getLast().isEmpty()) {
            found.removeLast();
        }
        requireDistinct(found);
        return found;
    }

    static void requireDistinct(List<String> names) {
        Set<String> seen = new HashSet<>();
        for (String name : names) {
            if (!name.isEmpty() && !seen.add(name)) {
                throw new RecordFormatException("as the header, it has the column '" + SchemaJson.excerpt(name)
                        + "' twice. Rename one, or name the columns of a file without a header with --columns");
            }
        }
    }

    /**
     * Returns the next row after {@link #header}, or null at the end. It may have fewer cells than the header.
     *
     * @throws RecordFormatException if the row is invalid
     */
    public @Nullable List<String> next() throws IOException {
        for (List<String> row = read(); row != null; row = read()) {
            if (names.size() > 1
                    && rule.reset(row.getFirst()).matches()
                    && row.stream().allMatch(RULE.asMatchPredicate())) {
                continue;
            }
            checkShape(row);
            long line = line();
            if (isTotal(row, line)) {
                firstTotalLine = totalRows++ == 0 ? line : firstTotalLine;
                continue;
            }
            if (row.size() < names.size() && shortRows++ == 0) {
                firstShortLine = line;
            }
            return row;
        }
        return null;
    }

    /** Sums cannot prove that a row is no data, so the user decides. */
    private boolean isTotal(List<String> row, long line) throws IOException {
        if (settings.totals() == CsvSettings.Totals.keep) {
            return false;
        }
        if (!totals.isLabelledTotal(row) && !(totals.hasOnlySums(row) && isLast(line))) {
            totals.add(row);
            return false;
        }
        if (settings.totals() == CsvSettings.Totals.refuse) {
            throw new RecordFormatException("it looks like the totals of the rows above it. Add --totals skip to leave"
                    + " out such rows, or --totals keep to read them as data");
        }
        return true;
    }

    private boolean isLast(long line) throws IOException {
        peeked = read();
        lineBeforePeeked = line;
        return peeked == null;
    }

    private @Nullable List<String> read() throws IOException {
        List<String> row = peeked;
        peeked = null;
        return row != null || rows == null ? row : rows.next();
    }

    /** A row may end early. One without any separator is rather a footer, or has another separator. */
    private void checkShape(List<String> row) {
        int columns = names.size();
        if (row.size() < Math.min(2, columns)
                || (row.size() > columns && !row.stream().skip(columns).allMatch(String::isBlank))) {
            String mark = CsvLayout.name(separator);
            String advice = row.size() < columns
                    ? "If it is a row, end it with the separator " + mark
                    : "A cell that contains the separator " + mark + " needs quotes";
            throw new RecordFormatException("it has " + row.size() + (row.size() == 1 ? " cell" : " cells")
                    + ", but the header names " + columns + ". " + advice + HEADER_ADVICE);
        }
        // The header of a second file starts with its byte-order mark.
        if (columns > 1
                && row.size() >= columns
                && row.getFirst().replace("\uFEFF", "").equals(names.getFirst())
                && row.subList(1, columns).stream().map(String::strip).toList().equals(names.subList(1, columns))) {
            throw new RecordFormatException("it repeats the header. Remove it, or skip it with --skip-lines");
        }
    }
}
