package io.millrace.sql;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Suppliers;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.SyntaxNodes;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the conversions in the plan of a query that change a value without a cast in the query: rounded text and decimals, and times that lose their zone. */
final class ImplicitConversions {
    private static final int REMEMBERED_MAX = 256;
    private static final Pattern NUMBER = Pattern.compile("[+-]?(\\d+\\.?\\d*|\\.\\d+)([eE][+-]?\\d{1,4})?");
    private static final Pattern EXACT_TYPE = Pattern.compile("U?(TINY|SMALL|BIG|HUGE)INT|U?INTEGER|DECIMAL");

    /** The types and functions of a syntax tree that can convert text or a fraction to an integer without a cast. */
    private static final Pattern CONVERTING =
            Pattern.compile("COMPARE_(?!LESS|GREATER).*|JOIN|CASE_EXPR|nullif|lag|lead");

    /** These round a result that lies between two decimals to their scale. */
    static final Pattern INTERPOLATING = Pattern.compile("median|(quantile|percentile)_cont|mad");

    private static final Pattern FROM_EPOCH = Pattern.compile("epoch_ms|make_timestamp(_ms|_ns)?");

    /**
     * Text that DuckDB converts to compare it with a number, as in {@code key = value.id}. That is right if the text has no fractions.
     *
     * @param expression its node in the syntax tree
     */
    record ConvertedText(JsonNode expression, String type) {}

    private final Engine engine;
    private final boolean mayRoundText;
    private final boolean mayLoseZone;
    private final boolean readsFiles;
    private final boolean hasQuotedFraction;
    private final Supplier<String> withoutFiles;
    private final Supplier<JsonNode> tree;

    /** A continuous query runs with the same types for each batch. */
    private final Map<List<String>, List<ConvertedText>> textsByViews = new HashMap<>();

    ImplicitConversions(Engine engine, Query query) {
        this.engine = engine;
        this.readsFiles = query.readsFiles();
        this.withoutFiles = Suppliers.memoize(() -> FileTables.replaceWithEmptyTables(engine, query));
        this.tree = Suppliers.memoize(
                () -> Query.readTree(engine, "json_serialize_sql(" + SqlText.literal(withoutFiles.get()) + ')'));
        this.hasQuotedFraction = query.tree().findValues("literal").stream()
                .anyMatch(literal ->
                        literal.path("kind").asText().equals("STRING") && decimalPlaces(literal.path("text")) > 0);
        this.mayRoundText = hasQuotedFraction
                || Stream.of("type", "function_name")
                        .flatMap(name -> query.tree().findValuesAsText(name).stream())
                        .anyMatch(CONVERTING.asMatchPredicate());
        this.mayLoseZone =
                query.tree().findValuesAsText("function_name").stream().anyMatch(FROM_EPOCH.asMatchPredicate())
                        && !FunctionCatalog.isUtc(engine);
    }

    boolean hasQuotedFraction() {
        return hasQuotedFraction;
    }

    /**
     * Examines the plan for the current views. The result is empty if DuckDB gives no plan, as for a query that cannot be bound.
     *
     * @throws QueryException for a conversion that can change a value whatever the records have
     */
    Optional<List<ConvertedText>> check(List<TopicTable> tables) {
        List<String> views = tables.stream().map(TopicTable::viewText).toList();
        if (!mayRoundText
                && !mayLoseZone
                && !readsFiles
                && views.stream().noneMatch(view -> view.contains("DECIMAL("))) {
            return Optional.of(List.of());
        }
        if (textsByViews.size() > REMEMBERED_MAX) {
            textsByViews.clear();
        }
        return Optional.ofNullable(textsByViews.computeIfAbsent(views, _ -> examine(plan(tables))));
    }

    private @Nullable List<ConvertedText> examine(JsonNode plan) {
        if (!plan.has("plans")) {
            return null;
        }
        List<JsonNode> written = writtenCasts();
        plan.findParents("qname").forEach(call -> checkCall(call, written));
        List<JsonNode> compared = comparedOperands(plan).toList();
        List<ConvertedText> texts = new ArrayList<>();
        for (JsonNode cast : casts(plan).toList()) {
            JsonNode operand = cast.at("/children/0");
            String type = cast.at("/return_type/id").asText();
            JsonNode position = cast.path("query_location");
            // An implicit cast has the position of its operand, which can be a written cast.
            if (written.contains(position) && !position.equals(operand.path("query_location"))) {
                continue;
            }
            refuseLowerScale(operand.path("return_type"), cast.path("return_type"));
            if (EXACT_TYPE.matcher(type).matches()) {
                JsonNode constant = operand.at("/value/value");
                int scale = cast.at("/return_type/type_info/scale").asInt();
                refuseLowerScale(placesOfDecimal(operand.path("value")), scale);
                if (decimalPlaces(constant) > scale) {
                    throw mistyped("'" + constant.asText() + "' would be rounded to fit a " + type + ". Write "
                            + constant.asText().strip() + " without quotes.");
                }
                if (operand.at("/return_type/id").asText().equals("VARCHAR") && compared.contains(cast)) {
                    texts.add(new ConvertedText(source(operand), type));
                }
            }
        }
        return texts;
    }

    /** DuckDB gives up decimal places if the common type of two decimals would have over 38 digits. */
    private static void refuseLowerScale(JsonNode from, JsonNode to) {
        List<JsonNode> before = from.findValues("scale");
        List<JsonNode> after = to.findValues("scale");
        for (int i = 0; i < before.size() && before.size() == after.size(); i++) {
            refuseLowerScale(before.get(i).asInt(), after.get(i).asInt());
        }
    }

    private static void refuseLowerScale(int before, int after) {
        if (after < before) {
            throw mistyped("A DECIMAL with " + before + " decimal places would be rounded to " + after
                    + ", the type of the other values in its CASE, coalesce, lag, list or UNION. Cast them all with ::DECIMAL(38, "
                    + before + ") or ::DOUBLE.");
        }
    }

    /** Returns the decimal places that a constant of a plan needs, or 0 if it is no decimal. The plan has its digits as an integer. */
    private static int placesOfDecimal(JsonNode constant) {
        int scale = constant.at("/type/type_info/scale").asInt();
        JsonNode digits = constant.path("value");
        return digits.isIntegralNumber()
                ? new BigDecimal(digits.bigIntegerValue(), scale)
                        .stripTrailingZeros()
                        .scale()
                : digits.isObject() ? scale : 0;
    }

    private void checkCall(JsonNode call, List<JsonNode> written) {
        String function = call.at("/qname/path/2").asText();
        String type = call.at("/return_type/id").asText();
        if (INTERPOLATING.matcher(function).matches()
                && call.path("return_type").findValue("scale") != null
                && !written.contains(call.at("/children/0/query_location"))) {
            throw mistyped(
                    function + " would round its result to the decimal places of its DECIMAL. Cast the argument, as in "
                            + "median(value.price::DOUBLE).");
        }
        if (mayLoseZone
                && FROM_EPOCH.matcher(function).matches()
                && type.startsWith("TIMESTAMP")
                && call.path("children").size() == 1
                && !hasStatedZone(call.path("query_location"))) {
            throw QueryException.invalid(
                    function + " gives a time in UTC without a zone, which the query would take for local time. Write ("
                            + function + "(...) AT TIME ZONE 'UTC') for the instant, or " + function
                            + "(...)::TIMESTAMP for days and hours in UTC.");
        }
    }

    private boolean hasStatedZone(JsonNode position) {
        return SyntaxNodes.descendants(tree.get())
                .flatMap(node -> node.path("function_name").asText().equals("timezone")
                        ? SyntaxNodes.arguments(node).stream()
                        : Stream.of(node, node.path("child"))
                                .filter(_ -> node.at("/type_expr/type_name")
                                        .asText()
                                        .matches("(?i)TIMESTAMP(_.S)?|DATETIME")))
                .anyMatch(time -> time.path("query_location").equals(position));
    }

    private static QueryException mistyped(String message) {
        return new QueryException(QueryException.Kind.MISTYPED, message, null);
    }

    /** Returns the node of the syntax tree that an operand of the plan comes from. The columns of USING have only a name. */
    private JsonNode source(JsonNode operand) {
        ObjectNode column = JsonNodeFactory.instance.objectNode();
        column.putArray("column_names").add(operand.path("alias").asText());
        return SyntaxNodes.descendants(tree.get())
                .filter(node -> node.has("class")
                        && operand.path("query_location_length").asInt() > 0)
                .filter(node -> Stream.of("query_location", "query_location_length")
                        .allMatch(name -> node.path(name).equals(operand.path(name))))
                .findFirst()
                .orElse(column);
    }

    /** Returns the positions of the casts in the query, and of the uses of their aliases. */
    private List<JsonNode> writtenCasts() {
        List<JsonNode> aliases =
                casts(tree.get()).map(cast -> cast.path("alias")).toList();
        Stream<JsonNode> uses = tree.get().findParents("column_names").stream()
                .filter(column -> aliases.contains(column.at("/column_names/0")));
        return Stream.concat(casts(tree.get()), uses)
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
        return Stream.concat(operands, node.valueStream().flatMap(ImplicitConversions::comparedOperands));
    }

    private static Stream<JsonNode> casts(JsonNode tree) {
        return tree.findParents("query_location").stream()
                .filter(node -> node.path("type").asText().equals("OPERATOR_CAST"));
    }

    private static int decimalPlaces(JsonNode constant) {
        String text = constant.asText().strip().replace("_", "");
        return constant.isTextual() && NUMBER.matcher(text).matches()
                ? new BigDecimal(text).stripTrailingZeros().scale()
                : 0;
    }
}
