package io.millrace.sql.syntax;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Finds the places where a query sorts, groups or compares its fields. It does not change after its construction. */
public final class Comparisons {
    private static final Pattern ORDERS_FIRST =
            Pattern.compile("(list_|array_)?(min|max|median|quantile(_disc)?|(reverse_)?sort)");
    private static final Pattern ORDERS_SECOND = Pattern.compile("arg_?(min|max).*|(min|max)_by");

    private final FieldOrigins origins;
    private final List<Comparison> all = new ArrayList<>();
    private final Set<String> castOrExcluded = new HashSet<>();
    private boolean expandsNestedFields;

    public Comparisons(JsonNode tree, Signatures signatures) {
        origins = FieldOrigins.byPath(tree, signatures);
        SyntaxNodes.descendants(tree).forEach(this::visit);
    }

    /** Returns a test that holds at least for the names of the fields whose text matters. It needs no signatures, which are slow to read. */
    public static Predicate<String> mayDependOnText(JsonNode tree) {
        List<String> paths = new Comparisons(tree, Signatures.generic(tree))
                .all.stream()
                        .filter(comparison -> !comparison.meansText())
                        .flatMap(comparison -> comparison.operands().stream())
                        .flatMap(Set::stream)
                        .toList();
        return name -> paths.contains(Comparison.EVERY_FIELD) || paths.stream().anyMatch(path -> endsWith(path, name));
    }

    /** Compares whole steps of two paths, in any case. */
    public static boolean endsWith(String path, String end) {
        return SyntaxNodes.lower('.' + path).endsWith(SyntaxNodes.lower('.' + end));
    }

    public List<Comparison> all() {
        return List.copyOf(all);
    }

    /** Returns the ends of the paths of the fields that an expression passes on. */
    public Set<String> fields(JsonNode expression) {
        return origins.of(expression);
    }

    /** Returns true if a star may leave out this field, or stand for a cast of it. */
    public boolean isCastOrExcluded(String path) {
        return castOrExcluded.stream().anyMatch(end -> endsWith(path, end));
    }

    /** Returns true if a field at any depth can become a column. */
    public boolean expandsNestedFields() {
        return expandsNestedFields;
    }

    private void visit(JsonNode node) {
        String type = node.path("type").asText();
        if (node.has("subquery") && node.has("child")) {
            String operator = node.path("comparison_type").asText();
            compare(operator, List.of(node.path("child"), node.at("/subquery/node/select_list/0")));
        } else if (type.startsWith("COMPARE_")) {
            compare(type, SyntaxNodes.operands(node));
        } else if (type.equals("OPERATOR_CAST")) {
            castOrExcluded.addAll(origins.of(node.path("child")));
        } else if (node.has("function_name")) {
            call(node, SyntaxNodes.arguments(node));
        } else if (node.has("select_list") || node.has("setop_type")) {
            select(node);
        } else if (node.path("show_type").asText().equals("SUMMARY")) {
            FieldOrigins.selectLists(node.path("query")).forEach(items -> items.forEach(item -> add(item, true)));
        }
        node.path("orders")
                .valueStream()
                .map(order -> order.path("expression"))
                .filter(key -> !SyntaxNodes.isStar(key))
                .forEach(key -> add(key, true));
        node.path("exclude_list").forEach(name -> castOrExcluded.add(name.asText()));
        node.path("using_columns")
                .forEach(name ->
                        all.add(new Comparison(List.of(origins.of(List.of(name.asText()))), false, List.of(), false)));
        expandsNestedFields |= node.path("function_name").asText().equals("unnest")
                || !node.path("relation_name").asText().matches("(?i)|key|value");
    }

    private void compare(String type, List<JsonNode> operands) {
        boolean isBound = !operands.isEmpty()
                && type.matches(
                        SyntaxNodes.isText(operands.getFirst())
                                ? ".*_(LESSTHANOREQUALTO|GREATERTHAN)"
                                : ".*_(GREATERTHANOREQUALTO|LESSTHAN)");
        add(operands, type.matches(".*(THAN|BETWEEN).*"), isBound);
    }

    private void call(JsonNode call, List<JsonNode> arguments) {
        String function = call.path("function_name").asText();
        if (function.matches("greatest|least|nullif")) {
            add(arguments, !function.equals("nullif"), false);
        } else if (ORDERS_FIRST.matcher(function).matches() && !arguments.isEmpty()) {
            add(arguments.getFirst(), true);
        } else if (ORDERS_SECOND.matcher(function).matches() && arguments.size() > 1) {
            add(arguments.get(1), true);
        }
        if (call.path("distinct").asBoolean()) {
            arguments.forEach(argument -> add(argument, false));
        }
    }

    /** Resolves the keys that stand for selected columns: numbers, ALL and DISTINCT. */
    private void select(JsonNode select) {
        List<JsonNode> lists = FieldOrigins.selectLists(select).toList();
        select.path("group_expressions").forEach(key -> addKey(key, lists, false));
        boolean matchesItems = select.path("aggregate_handling").asText().equals("FORCE_AGGREGATES");
        for (JsonNode modifier : select.path("modifiers")) {
            matchesItems |= modifier.path("type").asText().equals("DISTINCT_MODIFIER");
            modifier.path("orders").forEach(order -> addKey(order.path("expression"), lists, true));
        }
        if (matchesItems) {
            lists.stream()
                    .flatMap(JsonNode::valueStream)
                    .filter(item -> !SyntaxNodes.isStar(item))
                    .filter(item ->
                            !item.has("function_name") || TextLookup.of(item).isPresent()) // no aggregates
                    .forEach(item -> add(item, false));
        }
    }

    /** @param lists those of all parts of a UNION, whose values meet in one column */
    private void addKey(JsonNode key, List<JsonNode> lists, boolean isOrdered) {
        boolean isPosition = key.at("/literal/kind").asText().equals("INTEGER");
        if (!isPosition && !SyntaxNodes.isStar(key)) {
            add(key, isOrdered);
            return;
        }
        int widest = lists.stream().mapToInt(JsonNode::size).max().orElse(0);
        int columns = isPosition ? key.at("/literal/text").asInt() : widest;
        for (int i = 0; i < Math.min(columns, widest); i++) {
            Set<String> fields = new HashSet<>();
            for (JsonNode items : lists) {
                if (!isPosition || i == columns - 1 || SyntaxNodes.isStar(items.path(i))) {
                    fields.addAll(operand(items.path(i)));
                }
            }
            all.add(new Comparison(List.of(fields), isOrdered, List.of(), false));
        }
    }

    private void add(JsonNode key, boolean isOrdered) {
        add(List.of(key), isOrdered, false);
    }

    /** A cast of one operand to text holds for the others too. */
    private void add(List<JsonNode> operands, boolean isOrdered, boolean isBound) {
        if (operands.stream()
                .anyMatch(operand -> operand.at("/type_expr/type_name").asText().matches("(?i)VARCHAR|TEXT|STRING"))) {
            return;
        }
        all.add(new Comparison(
                operands.stream()
                        .filter(operand -> !SyntaxNodes.isText(operand))
                        .map(this::operand)
                        .toList(),
                isOrdered,
                operands.stream()
                        .filter(SyntaxNodes::isText)
                        .map(text -> text.at("/literal/text").asText())
                        .toList(),
                isBound));
    }

    private Set<String> operand(JsonNode expression) {
        return SyntaxNodes.isStar(expression) ? Set.of(Comparison.EVERY_FIELD) : origins.of(expression);
    }
}
