package io.millrace.sql.syntax;

import static io.millrace.sql.syntax.SyntaxNodes.lower;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the fields whose values an expression passes on: through aliases, lambdas, {@code unnest}, CASE and functions such as {@code max}. An element
 * of a list has the name of its list. A {@link TextLookup} counts as a field, with its text as the name. All names are in lower case.
 */
final class FieldOrigins {
    private static final Set<String> PARTS = Set.of("key", "value");

    private static final Set<String> RECORD_COLUMNS = Set.of("time", "partition", "offset");

    /** These tidy a number or a time in text, but leave it text. */
    private static final Set<String> TIDYING = Set.of("trim", "ltrim", "rtrim", "replace");

    private final Signatures signatures;
    private final boolean givesPaths;
    private final Set<String> tables;
    private final boolean hasNestedQuery;
    private final ListMultimap<String, JsonNode> aliases = ArrayListMultimap.create();

    private FieldOrigins(JsonNode tree, Signatures signatures, boolean givesPaths) {
        this.signatures = signatures;
        this.givesPaths = givesPaths;
        this.tables = SyntaxNodes.tableNames(tree);
        this.hasNestedQuery = tree.findValue("subquery") != null || tree.findValue("query_node") != null;
        addAliases(tree);
    }

    static FieldOrigins byName(JsonNode tree, Signatures signatures) {
        return new FieldOrigins(tree, signatures, false);
    }

    /** Gives as much of the end of each path as the query shows, such as {@code value.items.price} or {@code price}. Also follows {@link #TIDYING}. */
    static FieldOrigins byPath(JsonNode tree, Signatures signatures) {
        return new FieldOrigins(tree, signatures, true);
    }

    private void addAliases(JsonNode node) {
        List<JsonNode> arguments = SyntaxNodes.arguments(node);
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
        if (givesPaths) {
            node.path("replace_list")
                    .forEach(entry -> aliases.put(lower(entry.path("key").asText()), entry.path("value")));
        }
        addColumns(SyntaxNodes.texts(node.path("aliases")), node.path("query_node"));
        addColumns(SyntaxNodes.texts(node.path("column_name_alias")), node.at("/subquery/node"));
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
            for (int i = 0; i < names.size() && items.has(i) && !SyntaxNodes.isStar(items.path(i)); i++) {
                aliases.put(lower(names.get(i)), items.path(i));
            }
        });
    }

    private static String columnName(JsonNode item) {
        String alias = item.path("alias").asText();
        return alias.isEmpty() && item.has("column_names")
                ? SyntaxNodes.path(item).getLast()
                : alias;
    }

    /** Returns the selected columns of a query, or of each part of a UNION that matches them by position. */
    static Stream<JsonNode> selectLists(JsonNode query) {
        if (query.path("setop_type").asText().matches("UNION|EXCEPT|INTERSECT")) {
            return query.path("children").valueStream().flatMap(FieldOrigins::selectLists);
        }
        return query.has("select_list") ? Stream.of(query.path("select_list")) : Stream.empty();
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

    private void collect(List<String> path, Set<String> followed, Set<String> names) {
        String name = lower(path.getLast());
        boolean isField = path.stream().anyMatch(step -> PARTS.contains(lower(step)));
        boolean isNested = givesPaths
                && path.size() > 1
                && aliases.containsKey(lower(path.getFirst()))
                && !tables.contains(lower(path.getFirst()));
        if (!isField && !isNested && aliases.containsKey(name) && followed.add(name)) {
            aliases.get(name).forEach(aliased -> collect(aliased, followed, names));
        } else if (givesPaths) {
            collectPath(path.stream().map(SyntaxNodes::lower).toList(), followed, names);
        } else {
            names.add(name);
        }
    }

    private void collectPath(List<String> written, Set<String> followed, Set<String> names) {
        boolean hasTable =
                written.size() > 1 && tables.contains(written.getFirst()) && !PARTS.contains(written.getFirst());
        List<String> path = hasTable ? written.subList(1, written.size()) : written;
        String first = path.getFirst();
        if (path.size() > 1 && !PARTS.contains(first) && aliases.containsKey(first) && followed.add(first)) {
            collectNested(aliases.get(first), String.join(".", path.subList(1, path.size())), followed, names);
        } else if (hasNestedQuery || path.size() > 1 || !RECORD_COLUMNS.contains(first)) {
            names.add(String.join(".", path));
        }
    }

    private void collectNested(List<JsonNode> parents, String rest, Set<String> followed, Set<String> names) {
        Set<String> starts = new HashSet<>();
        parents.forEach(parent -> collect(parent, followed, starts));
        starts.forEach(start -> names.add(start + '.' + rest));
        if (starts.isEmpty()) {
            names.add(rest);
        }
    }

    private void collect(JsonNode node, Set<String> followed, Set<String> names) {
        List<JsonNode> arguments = SyntaxNodes.arguments(node);
        Optional<TextLookup> lookup = TextLookup.of(node);
        if (node.has("column_names")) {
            collect(SyntaxNodes.path(node), followed, names);
        } else if (lookup.isPresent()) {
            names.add(lower(lookup.get().text()));
        } else if (SyntaxNodes.isExtraction(node) && SyntaxNodes.isText(arguments.getLast())) {
            String name = lower(arguments.getLast().at("/literal/text").asText());
            collectNested(givesPaths ? arguments.subList(0, 1) : List.of(), name, followed, names);
        } else {
            passedOn(node, arguments).forEach(inner -> collect(inner, followed, names));
        }
    }

    private List<JsonNode> passedOn(JsonNode node, List<JsonNode> arguments) {
        String function = node.path("function_name").asText();
        if (arguments.isEmpty()) {
            return switch (node.path("class").asText()) {
                case "CASE" -> SyntaxNodes.branches(node);
                case "SUBQUERY" -> List.of(node.at("/subquery/node/select_list/0"));
                default -> List.of();
            };
        }
        if (node.path("type").asText().equals("OPERATOR_COALESCE") || function.matches("greatest|least")) {
            return arguments;
        }
        if (SyntaxNodes.isTransform(node)) {
            return List.of(arguments.getLast().path("expr"));
        }
        boolean keepsType = SyntaxNodes.isExtraction(node)
                || function.equals("unnest")
                || (givesPaths && TIDYING.contains(function))
                || signatures.resultTypes(node).stream().anyMatch(Signatures::isGeneric);
        return keepsType ? arguments.subList(0, 1) : List.of();
    }
}
