package io.millrace.sql;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;

/** Reports those guesses of DuckDB about the CSV files of a query that can change its result. */
public final class CsvGuesses {
    private static final String LAYOUT = """
            SELECT unnest(list_filter([
                CASE WHEN SkipRows > 0 THEN 'the first ' || SkipRows || ' line(s) are left out' END,
                CASE WHEN HasHeader AND regexp_full_match(Columns[-1].name, 'column\\d+') AND Columns[-1].type = 'VARCHAR'
                        AND NOT starts_with(Columns[1].name, 'column')
                    THEN 'the header is the line with ' || Columns[1].name || ', which may be a title' END,
                CASE WHEN NOT starts_with(DateFormat, '%Y') THEN 'dates are read as ' || DateFormat END,
                CASE WHEN NOT starts_with(TimestampFormat, '%Y') THEN 'times are read as ' || TimestampFormat END,
                CASE WHEN len(Columns) = 1 AND regexp_matches(Columns[1].name, '[,;\\t]')
                    THEN 'each line is one column, because the lines differ in their number of cells' END
            ], lambda guess: guess IS NOT NULL)) FROM sniff_csv($file)""";

    /** A point or comma tells amounts from codes such as 01234, which are meant as text. */
    private static final String NUMBERS_AS_TEXT = """
            SELECT 'the column ' || name || ' is compared and sorted as text, because not all its cells are plain numbers'
            FROM (SELECT typeof(COLUMNS(*)) = 'VARCHAR'
                    AND regexp_full_match(COLUMNS(*)::VARCHAR, '\\p{Sc}?-?\\d+[.,]\\d+') FROM $file LIMIT 1000)
                UNPIVOT (is_amount FOR name IN (*))
            GROUP BY name HAVING avg(is_amount::INT) >= 0.5 ORDER BY name""";

    private CsvGuesses() {}

    /** Examines only regular files, and no patterns of names. */
    public static List<String> warnings(Engine engine, Query query) {
        List<String> warnings = new ArrayList<>();
        for (String name : new LinkedHashSet<>(query.tree().findValuesAsText("table_name"))) {
            if (name.matches("(?i).*\\.[ct]sv(\\.gz|\\.zst)?")
                    && !query.topics().contains(name)
                    && Files.isRegularFile(Path.of(name))) {
                String file = SqlText.literal(name);
                for (String check : List.of(LAYOUT, NUMBERS_AS_TEXT)) {
                    engine.texts(check.replace("$file", file))
                            .forEach(guess ->
                                    warnings.add("In " + name + ", " + guess + ". If that is wrong, use read_csv("
                                            + file + ", ...) with dateformat, decimal_separator or skip."));
                }
            }
        }
        return warnings;
    }
}
