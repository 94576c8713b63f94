package io.millrace.cli.input;

import java.nio.charset.Charset;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options for reading CSV.
 *
 * @param separator null to find it in the first row
 * @param columns the names for a file without a header; otherwise empty
 * @param decimalMark null to reject numbers that depend on it
 * @param nullMarker cells that are equal to this are null
 */
public record CsvSettings(
        @Nullable Character separator,
        Charset encoding,
        int skippedLines,
        List<String> columns,
        @Nullable Character decimalMark,
        @Nullable String nullMarker,
        @Nullable String keyColumn,
        Totals totals) {
    /** The treatment of rows that look like the totals of others. */
    public enum Totals {
        refuse,
        skip,
        keep
    }

    public CsvSettings {
        columns = List.copyOf(columns);
    }

    public CsvSettings withTotals(Totals other) {
        return new CsvSettings(separator, encoding, skippedLines, columns, decimalMark, nullMarker, keyColumn, other);
    }
}
