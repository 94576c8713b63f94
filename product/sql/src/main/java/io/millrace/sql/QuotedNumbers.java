package io.millrace.sql;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Suppliers;
import com.google.common.collect.EvictingQueue;
import java.math.BigDecimal;
import java.util.List;
import java.util.Queue;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Refuses a number in quotes that DuckDB would round to the type of another operand, as in {@code value.count = '1.5'}. */
final class QuotedNumbers {
    private static final int REMEMBERED_MAX = 64;
    private static final Pattern NUMBER = Pattern.compile("[+-]?(\\d+\\.?\\d*|\\.\\d+)([eE][+-]?\\d{1,4})?");
    private static final Pattern EXACT_TYPE = Pattern.compile("U?(TINY|SMALL|BIG|HUGE)INT|U?INTEGER|DECIMAL");

    private final Engine engine;
    private final boolean hasFraction;
    private final Supplier<String> withoutFiles;

    /** A continuous query runs with the same types for each batch. */
    private final Queue<List<String>> exactViews = EvictingQueue.create(REMEMBERED_MAX);

    QuotedNumbers(Engine engine, Query query) {
        this.engine = engine;
        this.withoutFiles = Suppliers.memoize(() -> FileTables.replaceWithEmptyTables(engine, query));
        this.hasFraction = query.tree().findValues("literal").stream()
                .anyMatch(literal ->
                        literal.path("kind").asText().equals("STRING") && decimalPlaces(literal.path("text")) > 0);
    }

    /** Examines the plan for the current views. A query with a mistake has none, and fails when it runs. */
    void requireExact(List<TopicTable> tables) {
        if (!hasFraction) {
            return;
        }
        List<String> views = tables.stream().map(TopicTable::viewText).toList();
        if (exactViews.contains(views)) {
            return;
        }
        JsonNode plan = plan(tables);
        visit(plan);
        if (plan.has("plans")) {
            exactViews.add(views);
        }
    }

    /** DuckDB cannot print a plan that reads topics or files, so empty tables stand in for them. */
    private JsonNode plan(List<TopicTable> tables) {
        String text = SqlText.literal(withoutFiles.get());
        String columns = Stream.of(TopicRow.Column.values())
                .map(column -> "NULL::" + column.type + " AS " + column)
                .collect(Collectors.joining(", "));
        tables.forEach(
                table -> engine.execute("CREATE TEMP MACRO " + table.function() + "() AS TABLE SELECT " + columns));
        try {
            return Query.readTree(engine, "json_serialize_plan(" + text + ", optimize := false)");
        } finally {
            tables.forEach(table -> engine.execute("DROP MACRO TABLE temp." + table.function()));
        }
    }

    private static void visit(JsonNode node) {
        JsonNode operand = node.path("children").path(0);
        // A cast that the user has written has a position of its own.
        if (node.path("type").asText().equals("OPERATOR_CAST")
                && node.path("query_location").equals(operand.path("query_location"))) {
            JsonNode type = node.path("return_type");
            JsonNode constant = operand.path("value").path("value");
            if (EXACT_TYPE.matcher(type.path("id").asText()).matches()
                    && decimalPlaces(constant)
                            > type.path("type_info").path("scale").asInt()) {
                throw QueryException.invalid("Conversion Error: '" + constant.asText() + "' would be rounded to fit a "
                        + type.path("id").asText() + ". Write "
                        + constant.asText().strip() + " without quotes.");
            }
        }
        node.forEach(QuotedNumbers::visit);
    }

    private static int decimalPlaces(JsonNode constant) {
        String text = constant.asText().strip().replace("_", "");
        return constant.isTextual() && NUMBER.matcher(text).matches()
                ? new BigDecimal(text).stripTrailingZeros().scale()
                : 0;
    }
}
