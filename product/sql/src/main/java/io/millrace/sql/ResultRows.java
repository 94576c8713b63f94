package io.millrace.sql;

import io.millrace.sql.syntax.SqlText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads a table expression in the output formats. Each method evaluates it once.
 *
 * @param relation such as {@link Query#relation}
 */
public record ResultRows(Engine engine, String relation, List<ResultColumn> columns) {
    /** The start of a cell that spreadsheets evaluate. */
    static final String FORMULA = "^(\\s*[=+@-]|[\\t\\r])";

    /** Text that starts like a formula, but is only a negative number. */
    static final String NEGATIVE_NUMBER = "-\\d+([.,]\\d+)*([eE][+-]?\\d+)?";

    /** Binds the expression without reading records. */
    public static ResultRows of(Engine engine, String relation) {
        List<ResultColumn> columns = new ArrayList<>();
        engine.rows(
                "DESCRIBE FROM (FROM " + relation + ')',
                row -> columns.add(new ResultColumn(String.valueOf(row.get(0)), String.valueOf(row.get(1)))));
        return new ResultRows(engine, relation, List.copyOf(columns));
    }

    /** The expression for the text of a JSON object with these columns. */
    public static String jsonObject(List<ResultColumn> columns) {
        return columns.stream()
                .map(column -> SqlText.literal(column.name()) + ", " + column.forJson())
                .collect(Collectors.joining(", ", "json_object(", ")::VARCHAR"));
    }

    /** Passes on each row as a JSON object in one line. */
    public void json(Consumer<String> action) {
        select(List.of(jsonObject(columns)), row -> action.accept(String.valueOf(row.getFirst())));
    }

    /** Passes on the values of these expressions for each row. */
    public void select(List<String> expressions, Consumer<List<@Nullable String>> action) {
        engine.rows(statement(expressions), action);
    }

    /** Passes on the names and then each row, as lines of CSV. NULL is an empty cell, and empty text has quotes. */
    public void csv(boolean allowsFormulas, Consumer<String> action) {
        action.accept(columns.stream()
                .map(column -> cell(
                        allowsFormulas || column.name().matches(NEGATIVE_NUMBER)
                                ? column.name()
                                : column.name().replaceFirst(FORMULA, "'$0")))
                .collect(Collectors.joining(",")));
        select(
                columns.stream()
                        .map(column -> allowsFormulas ? column.asText() : column.asTextWithoutFormula())
                        .toList(),
                row -> action.accept(row.stream().map(ResultRows::cell).collect(Collectors.joining(","))));
    }

    /** Also quotes semicolons and tabs, at which some spreadsheets would start a new cell. */
    private static String cell(@Nullable String text) {
        if (text == null) {
            return "";
        }
        return text.isEmpty() || text.chars().anyMatch(c -> c < ' ' || c == '"' || c == ',' || c == ';')
                ? '"' + text.replace("\"", "\"\"") + '"'
                : text;
    }

    /** Limits the bytes of a row group, because the writer cannot spill it. */
    public void parquet(Path file) {
        List<String> expressions = columns.stream()
                .map(column -> column.forParquet() + " AS " + SqlText.identifier(column.name()))
                .toList();
        engine.execute("COPY (" + statement(expressions) + ") TO "
                + SqlText.literal(file.toAbsolutePath().toString())
                + " (FORMAT parquet, USE_TMP_FILE false, ROW_GROUP_SIZE_BYTES '16MB')");
    }

    private String statement(List<String> expressions) {
        return "SELECT " + String.join(", ", expressions) + " FROM (FROM " + relation + ')';
    }
}
