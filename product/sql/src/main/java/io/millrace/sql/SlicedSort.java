package io.millrace.sql;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.sql.syntax.SqlText;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs the final ORDER BY of a query whose rows are too wide for DuckDB, which holds 122,880 of them in memory while it merges. It stores the rows unsorted,
 * sorts only their keys, and then collects the rows in slices that fit. Each slice is one pass over the stored rows.
 */
public final class SlicedSort {
    private static final int SLICES_IN_MEMORY = 6;

    /** The bytes that a cell takes beside its text. */
    private static final int CELL_BYTES = 24;

    private static final String ORDERS = "/modifiers/0/orders";
    private static final String ROWS = "\"the unsorted rows\"";
    private static final String POSITIONS = "\"the positions\"";

    private final Engine engine;
    private final Query query;

    public SlicedSort(Engine engine, Query query) {
        this.engine = engine;
        this.query = query;
    }

    /** True if memory has run out, and the query ends with ORDER BY, without DISTINCT, LIMIT or a collation. */
    public boolean mayAvoid(QueryException failure) {
        JsonNode modifiers = query.tree().path("modifiers");
        return String.valueOf(failure.getMessage()).startsWith("Out of Memory")
                && query.tree().has("select_list")
                && modifiers.size() == 1
                && modifiers.path(0).has("orders")
                && !modifiers.findValuesAsText("class").contains("STAR")
                && !query.tree().findValuesAsText("class").contains("COLLATE");
    }

    /** Replaces this table with the result of the query. */
    public void store(String table) {
        List<String> names = engine.texts("DESCRIBE " + query.text());
        ObjectNode unsorted = query.tree().deepCopy();
        unsorted.putArray("modifiers");
        int width = names.size();
        List<String> keys = new ArrayList<>();
        for (JsonNode order : query.tree().at(ORDERS)) {
            int column = selectedColumn(order.path("expression"), names);
            if (column == 0) {
                unsorted.withArrayProperty("select_list").add(order.path("expression"));
                column = ++width;
            }
            keys.add("c" + column
                    + (order.path("type").asText().startsWith("DESC") ? " DESC" : "")
                    + (order.path("null_order").asText().endsWith("FIRST") ? " NULLS FIRST" : ""));
        }
        engine.execute("CREATE OR REPLACE TABLE %s AS FROM %s LIMIT 0".formatted(table, query.relation()));
        engine.execute("CREATE OR REPLACE TABLE %s AS FROM query(%s) AS q(%s)"
                .formatted(ROWS, SqlText.literal(Query.print(engine, unsorted)), columns(width)));
        engine.execute("""
                CREATE OR REPLACE TABLE %s AS
                SELECT id, (sum(bytes) OVER (ORDER BY %s ROWS UNBOUNDED PRECEDING))::BIGINT AS end_byte
                FROM (SELECT *, rowid AS id, strlen(r::VARCHAR) + %s AS bytes FROM %s r)""".formatted(POSITIONS, String.join(", ", keys), width * CELL_BYTES, ROWS));
        String slice = "end_byte // " + engine.memoryBytes() / SLICES_IN_MEMORY;
        for (String number : engine.texts("SELECT DISTINCT %s FROM %s ORDER BY 1".formatted(slice, POSITIONS))) {
            engine.execute("INSERT INTO %s SELECT %s FROM %s r JOIN %s ON r.rowid = id WHERE %s = %s ORDER BY end_byte"
                    .formatted(table, columns(names.size()), ROWS, POSITIONS, slice, number));
        }
        engine.execute("DROP TABLE " + ROWS + "; DROP TABLE " + POSITIONS);
    }

    /** Returns the column of the result that a key names, counted from 1, or 0 for another expression. */
    private int selectedColumn(JsonNode key, List<String> names) {
        JsonNode path = key.path("column_names");
        return switch (key.path("class").asText()) {
            case "CONSTANT" -> key.path("literal").path("text").asInt();
            case "POSITIONAL_REFERENCE" -> key.path("index").asInt();
            default -> path.size() == 1 ? namedColumn(key, path.path(0).asText(), names) : 0;
        };
    }

    /** A name can also mean a column of the input, as in {@code SELECT value.time ... ORDER BY time}. The plans show how DuckDB resolves it. */
    private int namedColumn(JsonNode key, String name, List<String> names) {
        int[] columns = IntStream.rangeClosed(1, names.size())
                .filter(column -> names.get(column - 1).equalsIgnoreCase(name))
                .toArray();
        if (columns.length > 1) {
            throw QueryException.invalid("Several columns have the name " + name
                    + ". Sort by the number of one, or allow more with --memory.");
        }
        if (columns.length == 0) {
            return 0;
        }
        JsonNode number = Query.parse(engine, "SELECT " + columns[0]).tree().at("/select_list/0");
        return planSortedBy(key).equals(planSortedBy(number)) ? columns[0] : 0;
    }

    private String planSortedBy(JsonNode key) {
        JsonNode tree = query.tree().deepCopy();
        tree.at(ORDERS).forEach(order -> ((ObjectNode) order).set("expression", key));
        var plan = new StringBuilder();
        engine.rows("EXPLAIN (FORMAT json) " + Query.print(engine, tree), plan::append);
        return plan.toString();
    }

    private static String columns(int count) {
        return IntStream.rangeClosed(1, count).mapToObj(i -> "c" + i).collect(Collectors.joining(", "));
    }
}
