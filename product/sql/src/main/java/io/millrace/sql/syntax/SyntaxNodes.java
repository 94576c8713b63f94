package io.millrace.sql.syntax;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the nodes of DuckDB's syntax trees. */
public final class SyntaxNodes {
    private SyntaxNodes() {}

    /** Returns the arguments of a function, also of one with OVER. In {@code value.paid.year()}, the field is the first. */
    public static List<JsonNode> arguments(JsonNode call) {
        List<JsonNode> arguments = new ArrayList<>();
        JsonNode name = call.at("/qualified_name/path");
        if (call.has("function_name") && name.size() > 2) {
            ObjectNode column = JsonNodeFactory.instance.objectNode();
            name.valueStream().limit(name.size() - 1L).forEach(column.putArray("column_names")::add);
            arguments.add(column);
        }
        call.path("arguments").forEach(argument -> arguments.add(argument.path("expression")));
        call.path("children").forEach(arguments::add);
        return arguments;
    }

    public static List<JsonNode> operands(JsonNode comparison) {
        if (comparison.has("children")) {
            return arguments(comparison);
        }
        return comparison.has("input")
                ? List.of(comparison.path("input"), comparison.path("lower"), comparison.path("upper"))
                : List.of(comparison.path("left"), comparison.path("right"));
    }

    /** Returns the names or aliases of all tables and subqueries in FROM clauses, in lower case. */
    public static Set<String> tableNames(JsonNode tree) {
        return descendants(tree)
                .filter(node -> node.has("table_name") || (node.has("subquery") && !node.has("class")))
                .map(table ->
                        lower(alias(table).isEmpty() ? table.path("table_name").asText() : alias(table)))
                .collect(Collectors.toSet());
    }

    /** Returns the steps of a column, such as {@code item.price}. Empty for other nodes. */
    public static List<String> path(JsonNode column) {
        return texts(column.path("column_names"));
    }

    public static List<String> texts(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).toList();
    }

    public static List<JsonNode> branches(JsonNode caseExpression) {
        return Stream.concat(
                        caseExpression.path("case_checks").valueStream().map(check -> check.path("then_expr")),
                        Stream.of(caseExpression.path("else_expr")))
                .toList();
    }

    /** Returns the node and all nodes within it. */
    public static Stream<JsonNode> descendants(JsonNode node) {
        return Stream.concat(Stream.of(node), node.valueStream().flatMap(SyntaxNodes::descendants));
    }

    public static String alias(JsonNode node) {
        return node.path("alias").asText();
    }

    public static boolean isText(JsonNode node) {
        return node.at("/literal/kind").asText().equals("STRING");
    }

    public static boolean isStar(JsonNode node) {
        return node.path("class").asText().equals("STAR");
    }

    /** Returns true for a field, an index or a slice. */
    public static boolean isExtraction(JsonNode node) {
        return node.path("type").asText().matches("(STRUCT|ARRAY)_EXTRACT|ARRAY_SLICE")
                || node.path("function_name").asText().equals("struct_extract");
    }

    /** Returns true for a function whose list has the results of its lambda. */
    public static boolean isTransform(JsonNode node) {
        return node.path("function_name").asText().matches("(list|array)_(transform|apply)|apply");
    }

    public static String lower(String name) {
        return name.toLowerCase(Locale.ROOT);
    }
}
