package io.millrace.cli.input;

import de.siegmar.fastcsv.reader.AbstractBaseCsvCallbackHandler;
import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the rows of CSV that have any text. Knows the line on which a row starts, also if the row is invalid. */
final class CsvRows {
    /** Stands for bytes that are not in the encoding. No text has this character. */
    static final String UNDECODABLE = "\uFFFF";

    /** As many as Excel has. */
    private static final int CELLS_MAX = 16_384;

    private final CsvLayout layout;
    private final int maxRowBytes;
    private final Collector collector = new Collector();
    private final Iterator<List<String>> rows;

    CsvRows(Reader in, CsvLayout layout, int maxRowBytes) {
        this.layout = layout;
        this.maxRowBytes = maxRowBytes;
        this.rows = CsvReader.builder()
                .fieldSeparator(layout.separator())
                .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
                .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
                .allowUnclosedQuote(false)
                .trimWhitespacesAroundQuotes(layout.isPadded())
                .build(collector, in)
                .iterator();
    }

    long line() {
        return layout.skippedLines() + collector.line;
    }

    @Nullable
    List<String> next() throws IOException {
        try {
            while (rows.hasNext()) {
                List<String> row = rows.next();
                if (!row.getFirst().isBlank() || !row.stream().allMatch(String::isBlank)) {
                    return row;
                }
            }
            return null;
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (CsvParseException e) {
            throw explain(e);
        }
    }

    private static RecordFormatException explain(CsvParseException failure) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        if (cause instanceof RecordFormatException invalid) {
            return invalid;
        }
        String reason = String.valueOf(cause.getMessage());
        if (reason.contains("buffer size")) {
            return new RecordFormatException(
                    "a cell has more than 16 million characters. Is a quote not closed? Close it");
        }
        if (reason.contains("after closing quote")) {
            return new RecordFormatException(
                    "text follows a closing quote. Inside quotes, write a quote twice: \"5\"\" disk\"");
        }
        return new RecordFormatException(
                reason.contains("Unclosed quote") ? "a quote is not closed" : "it is not valid CSV: " + reason);
    }

    private final class Collector extends AbstractBaseCsvCallbackHandler<List<String>> {
        private List<String> cells = new ArrayList<>();
        private long line = 1;
        private long characters;

        @Override
        protected void handleBegin(long startingLine) {
            line = startingLine;
            cells = new ArrayList<>();
            characters = 0;
        }

        @Override
        protected void handleField(int index, char[] buffer, int offset, int length, boolean isQuoted) {
            characters += length;
            if (characters > maxRowBytes) {
                throw RecordFormatException.tooLong(maxRowBytes);
            }
            if (index >= CELLS_MAX) {
                throw new RecordFormatException("it has more than " + CELLS_MAX + " cells");
            }
            String cell = new String(buffer, offset, length);
            if (cell.contains(UNDECODABLE) || cell.indexOf('\0') >= 0) {
                throw new RecordFormatException("it is not text in the expected encoding. Save the file as CSV in"
                        + " UTF-8, or name its encoding, as in --encoding windows-1252");
            }
            cells.add(layout.isPadded() && !isQuoted ? cell.strip() : cell);
        }

        @Override
        protected List<String> buildRecord() {
            return cells;
        }
    }
}
