package io.millrace.sql.continuous;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.sql.QueryException;
import java.util.Collections;
import java.util.Set;

/** Refuses a query without windows unless each of its rows comes from one record. Its result would depend on the batches of records. */
final class BatchIndependence {
    private static final Set<String> KEEPS_LEFT_ROWS = Set.of("INNER", "LEFT", "SEMI", "ANTI");
    private static final Set<String> KEEPS_RIGHT_ROWS = Set.of("INNER", "RIGHT");
    private static final Set<String> PLAIN_JOINS = Set.of("REGULAR", "NATURAL", "CROSS");

    private BatchIndependence() {}

    /** Returns the node of the topic in the FROM clause. Aggregates look like other functions here: DuckDB finds them when it binds the query. */
    static JsonNode require(JsonNode query, String topic) {
        refuseIf(!type(query).equals("SELECT_NODE"), "UNION, INTERSECT or EXCEPT");
        refuseIf(
                !query.path("group_sets").isEmpty()
                        || query.hasNonNull("having")
                        || !query.path("aggregate_handling").asText().equals("STANDARD_HANDLING"),
                "GROUP BY");
        refuseIf(!query.path("modifiers").isEmpty(), "DISTINCT, ORDER BY or LIMIT");
        refuseIf(query.hasNonNull("qualify") || hasWindowFunction(query.path("select_list")), "A function with OVER");
        refuseIf(query.findValues("sample").stream().anyMatch(sample -> !sample.isNull()), "A sample");
        refuseIf(mentions(query, topic) > 1, "A second use of the topic");
        refuseIf(
                !Collections.disjoint(query.findValuesAsText("function_name"), Set.of("query", "query_table")),
                "A query in a string");
        JsonNode table = query.path("from_table");
        while (type(table).equals("JOIN")) {
            boolean isLeft = mentions(table.path("left"), topic) > 0;
            String kind = table.path("ref_type").asText();
            refuseIf(
                    !(isLeft ? KEEPS_LEFT_ROWS : KEEPS_RIGHT_ROWS)
                                    .contains(table.path("join_type").asText())
                            || !(PLAIN_JOINS.contains(kind) || (isLeft && kind.equals("ASOF"))),
                    "This kind of join");
            table = table.path(isLeft ? "left" : "right");
        }
        if (!isTopic(table, topic) || !table.path("column_name_alias").isEmpty()) {
            throw QueryException.invalid(
                    "Without --window, the outermost FROM clause must name the topic itself, and not a subquery on it.");
        }
        return table;
    }

    static QueryException refusal(String feature) {
        return QueryException.invalid(
                feature + " needs more than one record, but a continuous query sees each record alone."
                        + " Add --window, such as --window 1m, or run the query once without --into."
                        + " A table has no windows: let 'millrace sql QUERY --into TOPIC' write them to a topic, and create the table from that.");
    }

    private static void refuseIf(boolean isUsed, String feature) {
        if (isUsed) {
            throw refusal(feature);
        }
    }

    private static boolean hasWindowFunction(JsonNode node) {
        return node.path("class").asText().equals("WINDOW")
                || node.valueStream().anyMatch(BatchIndependence::hasWindowFunction);
    }

    private static int mentions(JsonNode node, String topic) {
        return isTopic(node, topic)
                ? 1
                : node.valueStream().mapToInt(child -> mentions(child, topic)).sum();
    }

    private static boolean isTopic(JsonNode node, String topic) {
        return type(node).equals("BASE_TABLE")
                && node.path("table_name").asText().equalsIgnoreCase(topic);
    }

    private static String type(JsonNode node) {
        return node.path("type").asText();
    }
}
