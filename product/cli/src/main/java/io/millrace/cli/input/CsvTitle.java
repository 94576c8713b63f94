package io.millrace.cli.input;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds the lines above the header of a CSV file: a title, comments, or details of the export. In doubt, there are none. */
final class CsvTitle {
    /** Numbers, dates and times are no names of columns, but years are. */
    static final Pattern VALUE = Pattern.compile("(?!(19|20)\\d\\d$)-?\\d[-+\\d.,:/TZ ]*");

    private static final int LINES_MAX = 30;
    private static final int CHARACTERS_MAX = 1 << 16;

    private final BufferedReader in;
    private final String separators;
    private final @Nullable Predicate<String> isField;
    private final List<Row> rows = new ArrayList<>();
    private int lines;
    private int characters;
    private int last;

    /** A row that has text, with the numbers of lines before it and up to its end. */
    private record Row(List<String> cells, int start, int end) {
        long filled() {
            return cells.stream().filter(cell -> !cell.isEmpty()).count();
        }

        boolean hasValue() {
            return cells.stream().anyMatch(VALUE.asMatchPredicate());
        }

        boolean isComment() {
            return cells.getFirst().startsWith("#");
        }

        boolean hasOnlyNames() {
            return filled() > 1 && !hasValue() && cells.stream().limit(filled()).noneMatch(String::isEmpty);
        }
    }

    private CsvTitle(BufferedReader in, CsvSettings settings, @Nullable Predicate<String> isField) {
        this.in = in;
        this.separators =
                settings.separator() == null ? ",;\t|" : settings.separator().toString();
        this.isField = isField;
    }

    /**
     * Counts the lines without consuming them.
     *
     * @param isField tells whether a cell names a field of the schema; null without one
     */
    static int lines(BufferedReader in, CsvSettings settings, @Nullable Predicate<String> isField) throws IOException {
        in.mark(CHARACTERS_MAX + 1);
        int count = new CsvTitle(in, settings, isField).count();
        in.reset();
        return count;
    }

    private int count() throws IOException {
        if (hasRow(0) && startsWithTitleAsWideAsHeader()) {
            return rows.get(1).start();
        }
        if (!hasRow(0) || startsWithHeader()) {
            return 0;
        }
        for (int index = 1; hasRow(index); index++) {
            if (isHeader(index)) {
                return rows.get(index).start();
            }
        }
        return 0;
    }

    /** A title with a comma looks like a header. Without a schema, only its place and the values two rows below tell them apart. */
    private boolean startsWithTitleAsWideAsHeader() throws IOException {
        Row title = rows.getFirst();
        if (isField != null || !title.hasOnlyNames() || !hasRow(1)) {
            return false;
        }
        Row header = rows.get(1);
        return (title.cells().getFirst().startsWith("# ") || title.end() < header.start())
                && !header.isComment()
                && header.hasOnlyNames()
                && header.filled() == title.cells().size()
                && hasRow(2)
                && rows.get(2).start() == header.end()
                && rows.get(2).hasValue();
    }

    /** Decides from two rows, so that an ordinary stream is not delayed. */
    private boolean startsWithHeader() throws IOException {
        Row first = rows.getFirst();
        if (first.cells().getFirst().startsWith("sep=") || namesFields(first)) {
            return true;
        }
        boolean isPaddedPair = first.filled() == 2 && first.cells().size() > 2;
        return first.hasOnlyNames()
                && !isPaddedPair
                && (isField == null || first.cells().stream().anyMatch(isField))
                && hasRow(1)
                && rows.get(1).cells().size() == first.cells().size();
    }

    private boolean isHeader(int index) throws IOException {
        Row row = rows.get(index);
        List<Row> above =
                rows.stream().limit(index).filter(other -> !other.isComment()).toList();
        long widest = above.stream().mapToLong(Row::filled).max().orElse(0);
        boolean followsGap = rows.get(index - 1).end() < row.start();
        if (isField != null) {
            return namesFields(row) && (widest < row.filled() || followsGap || index == 1);
        }
        if (row.isComment() || !row.hasOnlyNames() || widest >= row.filled() || !hasRow(index + 1)) {
            return false;
        }
        Row next = rows.get(index + 1);
        if (next.cells().size() != row.cells().size()
                || next.filled() > row.filled()
                || 2 * row.filled() <= row.cells().size()) {
            return false;
        }
        // Without a value, or a gap after a short title, the rows may be text with separators in a single column.
        return (followsGap && (above.size() <= 2 || next.hasValue()))
                || above.isEmpty()
                || (2 * widest <= row.filled() && next.hasValue());
    }

    private boolean namesFields(Row row) {
        return isField != null && 2 * row.cells().stream().filter(isField).count() > row.filled();
    }

    private boolean hasRow(int index) throws IOException {
        while (rows.size() <= index && last >= 0 && lines < LINES_MAX && characters < CHARACTERS_MAX) {
            int start = lines;
            String text = readRow();
            List<String> cells = List.of();
            for (int i = 0; i < separators.length(); i++) {
                List<String> split = split(text, separators.charAt(i));
                cells = split.size() > cells.size() ? split : cells;
            }
            var row = new Row(cells, start, lines);
            if (row.filled() > 0) {
                rows.add(row);
            }
        }
        return index < rows.size();
    }

    private String readRow() throws IOException {
        var text = new StringBuilder();
        boolean isQuoted = false;
        while (characters++ < CHARACTERS_MAX) {
            int previous = last;
            last = in.read();
            boolean endsLine = last == '\r' || (last == '\n' && previous != '\r');
            lines += endsLine ? 1 : 0;
            if (last < 0 || (endsLine && !isQuoted)) {
                break;
            }
            isQuoted ^= last == '"';
            text.append((char) last);
        }
        return text.toString();
    }

    private static List<String> split(String text, char separator) {
        List<String> cells = new ArrayList<>();
        boolean isQuoted = false;
        int start = 0;
        for (int i = 0; i <= text.length(); i++) {
            if (i == text.length() || (!isQuoted && text.charAt(i) == separator)) {
                cells.add(text.substring(start, i).replace("\"", "").strip());
                start = i + 1;
            } else {
                isQuoted ^= text.charAt(i) == '"';
            }
        }
        return cells;
    }
}
