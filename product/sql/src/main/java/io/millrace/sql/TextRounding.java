package io.millrace.sql;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Suppliers;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds text that DuckDB would round to the type of another operand. It refuses a constant, as in {@code value.count = '1.5'}. It only warns of other
 * text, as in {@code key = value.id}, because the plan does not show whether that has fractions.
 */
final class TextRounding {
    private static final int REMEMBERED_MAX = 256;
    private static final Pattern NUMBER = Pattern.compile("[+-]?(\\d+\\.?\\d*|\\.\\d+)([eE][+-]?\\d{1,4})?");
    private static final Pattern EXACT_TYPE = Pattern.compile("U?(TINY|SMALL|BIG|HUGE)INT|U?INTEGER|DECIMAL");

    /** The types and functions of a syntax tree that can convert text to a number without a cast. */
    private static final Pattern CONVERTING = Pattern.compile("COMPARE_(?!LESS|GREATER).*|JOIN|CASE_EXPR|nullif");

    private static final String UNCHECKED =
            "Cannot check whether this query compares text with integers, which rounds fractions in the text."
                    + " If it does, write numbers without quotes, and cast text with ::DOUBLE.";

    private final Engine engine;
    private final boolean mayRound;
    private final Supplier<String> withoutFiles;
    private final Supplier<List<JsonNode>> writtenCasts = Suppliers.memoize(this::findWrittenCasts);

    /** A continuous query runs with the same types for each batch. */
    private final Map<List<String>, List<String>> warningsByViews = new HashMap<>();

    TextRounding(Engine engine, Query query) {
        this.engine = engine;
        this.withoutFiles = Suppliers.memoize(() -> FileTables.replaceWithEmptyTables(engine, query));
        this.mayRound = Stream.of("type", "function_name")
                        .flatMap(name -> query.tree().findValuesAsText(name).stream())
                        .anyMatch(CONVERTING.asMatchPredicate())
                || query.tree().findValues("literal").stream()
                        .anyMatch(literal -> literal.path("kind").asText().equals("STRING")
                                && decimalPlaces(literal.path("text")) > 0);
    }

    /**
     * Examines the plan for the current views, runs the work, and returns warnings. A missing plan is remembered only if the work succeeds,
     * because a query that cannot be bound gets a plan once its absent fields are declared.
     */
    List<String> check(List<TopicTable> tables, Runnable work) {
        if (!mayRound) {
            work.run();
            return List.of();
        }
        if (warningsByViews.size() > REMEMBERED_MAX) {
            warningsByViews.clear();
        }
        List<String> views = tables.stream()
                .map(table -> table.viewText(true) + table.isComplete())
                .toList();
        warningsByViews.computeIfAbsent(views, _ -> examineKnownTypes(tables));
        work.run();
        return warningsByViews.computeIfAbsent(views, _ -> List.of(UNCHECKED));
    }

    /** A field without values is text until all records are read, which is no cause for a warning. */
    private @Nullable List<String> examineKnownTypes(List<TopicTable> tables) {
        List<String> warnings = examine(tables);
        List<TopicTable> sampled =
                tables.stream().filter(table -> !table.isComplete()).toList();
        if (warnings == null || warnings.isEmpty() || sampled.isEmpty()) {
            return warnings;
        }
        sampled.forEach(table -> engine.execute(table.viewText(true)));
        try {
            return Objects.requireNonNullElse(examine(tables), warnings);
        } finally {
            sampled.forEach(table -> engine.execute(table.viewText()));
        }
    }

    private @Nullable List<String> examine(List<TopicTable> tables) {
        JsonNode plan = plan(tables);
        if (!plan.has("plans")) {
            return null;
        }
        List<JsonNode> written = writtenCasts.get();
        List<JsonNode> compared = comparedOperands(plan).toList();
        List<String> warnings = new ArrayList<>();
        for (JsonNode cast : casts(plan).toList()) {
            JsonNode operand = cast.at("/children/0");
            String type = cast.at("/return_type/id").asText();
            JsonNode position = cast.path("query_location");
            // An implicit cast has the position of its operand, which can be a written cast.
            if (!EXACT_TYPE.matcher(type).matches()
                    || (written.contains(position) && !position.equals(operand.path("query_location")))) {
                continue;
            }
            JsonNode constant = operand.at("/value/value");
            if (decimalPlaces(constant)
                    > cast.at("/return_type/type_info/scale").asInt()) {
                throw new QueryException(
                        QueryException.Kind.MISTYPED,
                        "Conversion Error: '" + constant.asText() + "' would be rounded to fit a " + type + ". Write "
                                + constant.asText().strip() + " without quotes.",
                        null);
            }
            if (operand.at("/return_type/id").asText().equals("VARCHAR") && compared.contains(cast)) {
                warnings.add("The query compares text" + name(operand)
                        + " with a number, so fractions in the text are rounded to fit " + type
                        + ". Cast the text with ::DOUBLE, or with ::BIGINT if it has only integers.");
            }
        }
        return warnings;
    }

    /** Returns the positions of the casts in the query, and of the uses of their aliases. */
    private List<JsonNode> findWrittenCasts() {
        JsonNode tree = Query.readTree(engine, "json_serialize_sql(" + SqlText.literal(withoutFiles.get()) + ')');
        List<JsonNode> aliases = casts(tree).map(cast -> cast.path("alias")).toList();
        Stream<JsonNode> uses = tree.findParents("column_names").stream()
                .filter(column -> aliases.contains(column.at("/column_names/0")));
        return Stream.concat(casts(tree), uses)
                .map(node -> node.path("query_location"))
                .toList();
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

    private static Stream<JsonNode> comparedOperands(JsonNode node) {
        Stream<JsonNode> operands = node.path("type").asText().startsWith("COMPARE_")
                ? node.path("children").valueStream()
                : Stream.of("left", "right").filter(node::has).map(node::path);
        return Stream.concat(operands, node.valueStream().flatMap(TextRounding::comparedOperands));
    }

    private static Stream<JsonNode> casts(JsonNode tree) {
        return tree.findParents("query_location").stream()
                .filter(node -> node.path("type").asText().equals("OPERATOR_CAST"));
    }

    /** Returns the name of a field or column in parentheses, and nothing for another expression. */
    private static String name(JsonNode operand) {
        boolean isField = operand.at("/qname/path/2").asText().equals("struct_extract");
        String name = operand.at(isField ? "/children/1/value/value" : "/alias").asText();
        return name.isEmpty() ? "" : " (" + name + ')';
    }

    private static int decimalPlaces(JsonNode constant) {
        String text = constant.asText().strip().replace("_", "");
        return constant.isTextual() && NUMBER.matcher(text).matches()
                ? new BigDecimal(text).stripTrailingZeros().scale()
                : 0;
    }
}
