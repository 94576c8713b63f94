package io.millrace.sql;

import static io.millrace.sql.syntax.SyntaxNodes.lower;
import static io.millrace.sql.syntax.SyntaxNodes.texts;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.sql.syntax.SqlText;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds the topics in the syntax tree of a query, and the fields that it uses of each. In doubt, it counts the whole key and value as used. */
final class TableFinder {
    private static final Set<String> DECODED = Set.of("key", "value", "keytext", "valuetext");
    private static final Pattern TOPIC = Pattern.compile("[\\w.*-]+");
    static final Pattern FILE = Pattern.compile("(?i).*\\.(csv|tsv|parquet|json|jsonl|ndjson)(\\.(gz|zst))?");

    private final byte[] text;
    private final Map<String, TableUse> tables = new LinkedHashMap<>();

    /** @param direct false for a subquery that passes on the key or value of the topic */
    private record Source(String alias, TableUse table, boolean direct) {}

    /** The names that one query node can see. */
    private record Scope(@Nullable Scope outer, Map<String, List<TableUse>> commonTables, List<Source> sources) {}

    private TableFinder(String text) {
        this.text = text.getBytes(StandardCharsets.UTF_8);
    }

    static List<TableUse> find(String text, JsonNode tree) {
        var finder = new TableFinder(text);
        finder.query(tree, new Scope(null, Map.of(), List.of()));
        return List.copyOf(finder.tables.values());
    }

    /** Returns the topics whose key or value the node passes on. */
    private List<TableUse> query(JsonNode node, Scope outer) {
        var scope = new Scope(outer, new HashMap<>(outer.commonTables()), new ArrayList<>());
        for (JsonNode common : node.path("cte_map").path("map")) {
            scope.commonTables()
                    .put(
                            lower(common.path("key").asText()),
                            query(common.path("value").path("query_node"), scope));
        }
        if (node.has("cte_name")) {
            visit(node.path("left"), scope); // the first part of a recursive query cannot see its own name
            scope.commonTables().put(lower(node.path("cte_name").asText()), List.of());
        }
        visit(node.path("from_table"), scope);
        List<TableUse> passed = new ArrayList<>();
        node.forEachEntry((name, child) -> {
            if (name.equals("children")) {
                child.forEach(operand -> passed.addAll(query(operand, scope)));
            } else if (name.equals("left") || name.equals("right")) {
                passed.addAll(query(child, scope));
            } else if (!name.equals("cte_map") && !name.equals("from_table")) {
                visit(child, scope);
            }
        });
        if (node.path("select_list").valueStream().anyMatch(TableFinder::passesOnRecords)) {
            scope.sources().forEach(source -> passed.add(source.table()));
        }
        return passed;
    }

    private static boolean passesOnRecords(JsonNode selected) {
        List<String> path = path(selected);
        return path.isEmpty()
                ? selected.path("class").asText().equals("STAR")
                : path.size() == 1
                        && DECODED.contains(lower(path.getFirst()))
                        && selected.path("alias").asText().isEmpty();
    }

    private void visit(JsonNode node, Scope scope) {
        String type = node.path("type").asText();
        if (node.has("class")) {
            expression(node, scope);
        } else if (node.has("cte_map")) {
            query(node, scope);
        } else if (type.equals("BASE_TABLE")) {
            table(node, scope);
        } else if (type.equals("SUBQUERY")) {
            query(node.path("subquery").path("node"), scope)
                    .forEach(table ->
                            scope.sources().add(new Source(node.path("alias").asText(), table, false)));
        } else {
            node.forEach(child -> visit(child, scope));
            node.path("using_columns").forEach(column -> use(List.of(column.asText()), scope));
            if (type.equals("PIVOT") || node.path("ref_type").asText().equals("NATURAL")) {
                scope.sources().forEach(TableFinder::useAll);
            }
        }
    }

    private void table(JsonNode node, Scope scope) {
        List<String> path = texts(node.path("qualified_name").path("path"));
        String name = path.getLast();
        String alias = node.path("alias").asText().isEmpty()
                ? name
                : node.path("alias").asText();
        List<TableUse> common = path.size() == 1 ? scope.commonTables().get(lower(name)) : null;
        if (common != null) {
            common.forEach(table -> scope.sources().add(new Source(alias, table, false)));
            return;
        }
        if (path.size() == 2 && path.getFirst().equalsIgnoreCase(TableUse.ICEBERG_SCHEMA)) {
            return;
        }
        boolean latest = path.size() == 2 && path.getFirst().equalsIgnoreCase(TableUse.LATEST_SCHEMA);
        if (path.size() > 1 && !latest) {
            String whole = String.join(".", path);
            throw QueryException.invalid("The name " + whole + " needs quotes. Write " + SqlText.identifier(whole)
                    + " for a topic, or " + SqlText.literal(whole) + " for a file.");
        }
        if (isFile(name, node.path("query_location"))) {
            return;
        }
        var found = new TableUse(name, latest, new LinkedHashSet<>());
        TableUse table = tables.computeIfAbsent(lower(found.viewName()), _ -> found);
        if (!table.topic().equals(name)) {
            throw QueryException.invalid(
                    "One query cannot read both '" + table.topic() + "' and '" + name
                            + "', because SQL ignores the case of table names. Write one of them to a file with --output first.");
        }
        var source = new Source(alias, table, true);
        scope.sources().add(source);
        if (!node.path("column_name_alias").isEmpty()) {
            useAll(source);
        }
    }

    private boolean isFile(String name, JsonNode location) {
        boolean mayBeString = !location.canConvertToInt() || text[location.intValue()] == '\'';
        return !TOPIC.matcher(name).matches()
                || ((mayBeString || name.contains("*")) && FILE.matcher(name).matches());
    }

    private void expression(JsonNode node, Scope scope) {
        List<String> path = path(node);
        if (!path.isEmpty()) {
            use(path, scope);
            if (!path.contains(TableUse.ELEMENT)) {
                return;
            }
        }
        String kind = node.path("class").asText();
        if (kind.equals("FUNCTION")) {
            List<String> name = texts(node.path("qualified_name").path("path"));
            if (name.size() > 1) {
                use(name.subList(0, name.size() - 1), scope); // as in value.name.upper()
            }
        } else if (!node.path("relation_name").asText().isEmpty()) {
            use(List.of(node.path("relation_name").asText()), scope);
            use(List.of(node.path("relation_name").asText(), TableUse.ALL_FIELDS), scope);
        } else if (kind.equals("STAR") || kind.equals("POSITIONAL_REFERENCE")) {
            scope.sources().forEach(TableFinder::useAll);
        }
        node.forEach(child -> visit(child, scope));
    }

    /** The steps of an expression such as {@code o.value['items'][1].price}. Empty for other expressions. */
    private static List<String> path(JsonNode node) {
        String type = node.path("type").asText();
        if (!type.equals("ARRAY_EXTRACT") && !type.equals("STRUCT_EXTRACT")) {
            return texts(node.path("column_names"));
        }
        List<String> path = new ArrayList<>(path(node.path("children").path(0)));
        JsonNode index = node.path("children").path(1).path("literal");
        if (!path.isEmpty()) {
            path.add(
                    index.path("kind").asText().equals("STRING")
                            ? index.path("text").asText()
                            : TableUse.ELEMENT);
        }
        return path;
    }

    private static void use(List<String> path, Scope scope) {
        boolean isResolved = false;
        for (Source source : scope.sources()) {
            if (source.alias().equalsIgnoreCase(path.getFirst())) {
                isResolved = true;
                if (path.size() == 1) {
                    useAll(source);
                } else {
                    add(source, path.subList(1, path.size()));
                }
            } else if (add(source, path)) {
                isResolved = true;
            }
        }
        if (!isResolved && scope.outer() != null) {
            use(path, scope.outer());
        }
    }

    /** Returns false if the path does not start with a decoded column that the source has. */
    private static boolean add(Source source, List<String> path) {
        List<String> steps = new ArrayList<>(path);
        steps.set(0, lower(path.getFirst()));
        boolean isPassedOn = source.direct()
                || steps.getFirst().endsWith("text")
                || source.table().paths().contains(steps.subList(0, 1));
        if (!DECODED.contains(steps.getFirst()) || !isPassedOn) {
            return false;
        }
        while (steps.getLast().equals(TableUse.ELEMENT)) {
            steps.removeLast(); // text and maps have indexes too
        }
        source.table().paths().add(List.copyOf(steps));
        return true;
    }

    private static void useAll(Source source) {
        add(source, List.of("key"));
        add(source, List.of("value"));
    }
}
