package io.millrace.sql.syntax;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the fields whose values an expression passes on: through aliases, lambdas, {@code unnest}, CASE and functions such as {@code max}. An element
 * of a list has the name of its list. All names are in lower case.
 */
final class FieldOrigins {
    private static final Set<String> PARTS = Set.of("key", "value");

    /** These return the results of their lambda, and not the elements of their list. */
    private static final Set<String> TRANSFORMS =
            Set.of("list_transform", "list_apply", "array_transform", "array_apply", "apply");

    private final Signatures signatures;
    private final Set<String> transparent;
    private final ListMultimap<String, JsonNode> aliases = ArrayListMultimap.create();

    /** @param transparent further functions that count as passing on their first argument */
    FieldOrigins(JsonNode tree, Signatures signatures, Set<String> transparent) {
        this.signatures = signatures;
        this.transparent = transparent;
        addAliases(tree);
    }

    private void addAliases(JsonNode node) {
        List<JsonNode> arguments = Signatures.arguments(node);
        if (node.has("class") && !node.path("alias").asText().isEmpty()) {
            aliases.put(lower(node.path("alias").asText()), node);
        }
        if (node.path("type").asText().equals("TABLE_FUNCTION")) {
            JsonNode function = node.path("function");
            String column = node.at("/column_name_alias/0")
                    .asText(function.path("function_name").asText());
            aliases.put(lower(column), function);
        }
        for (JsonNode argument : arguments) {
            argument.path("lhs")
                    .findValues("column_names")
                    .forEach(parameter -> aliases.put(lower(parameter.path(0).asText()), arguments.getFirst()));
        }
        addColumns(node.path("aliases").valueStream().map(JsonNode::asText).toList(), node.path("query_node"));
        addColumns(
                node.path("column_name_alias")
                        .valueStream()
                        .map(JsonNode::asText)
                        .toList(),
                node.at("/subquery/node"));
        if (node.has("setop_type")) {
            selectLists(node)
                    .findFirst()
                    .ifPresent(first -> addColumns(
                            first.valueStream().map(FieldOrigins::columnName).toList(), node));
        }
        node.forEach(this::addAliases);
    }

    /** Notes names that stand for the columns of a query by their positions. */
    private void addColumns(List<String> names, JsonNode query) {
        selectLists(query).forEach(items -> {
            for (int i = 0; i < names.size() && items.has(i) && !isStar(items.path(i)); i++) {
                aliases.put(lower(names.get(i)), items.path(i));
            }
        });
    }

    private static String columnName(JsonNode item) {
        String alias = item.path("alias").asText();
        return alias.isEmpty() && item.has("column_names") ? path(item).getLast() : alias;
    }

    /** Returns the selected columns of a query, or of each part of a UNION that matches them by position. */
    static Stream<JsonNode> selectLists(JsonNode query) {
        if (query.path("setop_type").asText().matches("UNION|EXCEPT|INTERSECT")) {
            return query.path("children").valueStream().flatMap(FieldOrigins::selectLists);
        }
        return query.has("select_list") ? Stream.of(query.path("select_list")) : Stream.empty();
    }

    static boolean isStar(JsonNode node) {
        return node.path("class").asText().equals("STAR");
    }

    Set<String> of(JsonNode expression) {
        Set<String> names = new HashSet<>();
        collect(expression, new HashSet<>(), names);
        return names;
    }

    /** Returns the fields that the steps of a column, such as {@code item.price}, stand for. */
    Set<String> of(List<String> path) {
        Set<String> names = new HashSet<>();
        collect(path, new HashSet<>(), names);
        return names;
    }

    static List<String> path(JsonNode column) {
        return column.path("column_names").valueStream().map(JsonNode::asText).toList();
    }

    static boolean isExtraction(JsonNode node) {
        return node.path("type").asText().matches("(STRUCT|ARRAY)_EXTRACT|ARRAY_SLICE")
                || node.path("function_name").asText().equals("struct_extract");
    }

    static String lower(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    private void collect(List<String> path, Set<String> followed, Set<String> names) {
        String name = lower(path.getLast());
        boolean isField = path.stream().anyMatch(step -> PARTS.contains(lower(step)));
        if (!isField && aliases.containsKey(name) && followed.add(name)) {
            aliases.get(name).forEach(aliased -> collect(aliased, followed, names));
        } else {
            names.add(name);
        }
    }

    private void collect(JsonNode node, Set<String> followed, Set<String> names) {
        List<JsonNode> arguments = Signatures.arguments(node);
        if (node.has("column_names")) {
            collect(path(node), followed, names);
        } else if (isExtraction(node) && Signatures.isText(arguments.getLast())) {
            names.add(lower(arguments.getLast().at("/literal/text").asText()));
        } else {
            passedOn(node, arguments).forEach(inner -> collect(inner, followed, names));
        }
    }

    private List<JsonNode> passedOn(JsonNode node, List<JsonNode> arguments) {
        String function = node.path("function_name").asText();
        if (arguments.isEmpty()) {
            return switch (node.path("class").asText()) {
                case "CASE" -> branches(node);
                case "SUBQUERY" -> List.of(node.at("/subquery/node/select_list/0"));
                default -> List.of();
            };
        }
        if (node.path("type").asText().equals("OPERATOR_COALESCE") || function.matches("greatest|least")) {
            return arguments;
        }
        if (TRANSFORMS.contains(function)) {
            return List.of(arguments.getLast().path("expr"));
        }
        boolean keepsType = isExtraction(node)
                || function.equals("unnest")
                || transparent.contains(function)
                || signatures.resultTypes(node).stream().anyMatch(Signatures::isGeneric);
        return keepsType ? arguments.subList(0, 1) : List.of();
    }

    static List<JsonNode> branches(JsonNode caseExpression) {
        return Stream.concat(
                        caseExpression.path("case_checks").valueStream().map(check -> check.path("then_expr")),
                        Stream.of(caseExpression.path("else_expr")))
                .toList();
    }
}
