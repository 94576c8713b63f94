package io.millrace.sql.continuous;

import static io.millrace.sql.syntax.SyntaxNodes.alias;

import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Sets;
import io.millrace.sql.syntax.SyntaxNodes;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the names that a query masks, and the fields of its rows that it sets by name. A mask drops a field, or replaces it by a hash or a
 * constant. Paths are those of {@link JsonLeaf} in a row.
 */
final class FieldEdits {
    private static final Set<String> HASHES =
            Set.of("hash", "md5", "md5_number", "md5_number_lower", "md5_number_upper", "sha1", "sha256");

    /** Other calls without arguments, such as now(), are no constants. */
    private static final Set<String> EMPTY_CONSTANTS = Set.of("list_value", "map", "json_array", "json_object");

    private static final String PATCH = "json_merge_patch";
    private static final List<String> ROW = List.of(RowEncoding.VALUE);

    /** The step for a column without an alias, whose name DuckDB chooses. */
    private static final String ANY_NAME = "\0";

    /** DuckDB wraps the items of {@code [x FOR x IN l IF ...]} in an object with these fields, which no row has. */
    private static final Set<String> COMPREHENSION = Set.of("filter", "result");

    private final Set<String> dropped = new HashSet<>();
    private final Set<String> overwritten = new HashSet<>();

    /** The fields that an edit sets, with everything in them. */
    private final Set<List<String>> replaced = new HashSet<>();

    /** The selected columns and the fields of new objects. An object that is selected can still pass on fields without a name. */
    private final Set<List<String>> selected = new HashSet<>();

    FieldEdits(JsonNode query) {
        visit(query, ROW);
    }

    /** Returns the masked names as the query spells them. */
    Set<String> masks() {
        return Set.copyOf(Sets.union(dropped, overwritten));
    }

    /** Returns the masked names whose fields stay in the row, with a hash, a constant or NULL. */
    Set<String> overwritten() {
        return Set.copyOf(overwritten);
    }

    /** @param isSame compares a step of the query with one of the path */
    boolean names(List<String> path, BiPredicate<String, String> isSame) {
        return Stream.concat(replaced.stream(), selected.stream().filter(column -> column.size() == path.size()))
                .anyMatch(named -> named.size() <= path.size()
                        && IntStream.range(0, named.size())
                                .allMatch(
                                        i -> named.get(i).equals(ANY_NAME) || isSame.test(named.get(i), path.get(i))));
    }

    /** @param path the place of the node's result in a row */
    private void visit(JsonNode node, List<String> path) {
        String function = node.path("function_name").asText();
        List<JsonNode> arguments = SyntaxNodes.arguments(node);
        Map<String, JsonNode> fields = fieldsOf(node);
        if (node.has("select_list")) {
            node.path("select_list").forEach(this::addColumn);
            node.propertyStream()
                    .filter(part -> !part.getKey().equals("select_list"))
                    .forEach(part -> visit(part.getValue(), ROW));
        } else if (SyntaxNodes.isStar(node)) {
            addStar(node, path);
        } else if (RecordPlan.EDITS.contains(function) && !arguments.isEmpty()) {
            visit(arguments.getFirst(), path);
            namedArguments(node)
                    .forEach((name, value) -> addEdit(child(path, name), value, function.equals("struct_update")));
        } else if (function.equals(PATCH) && !arguments.isEmpty()) {
            visit(arguments.getFirst(), path);
            arguments.stream().skip(1).forEach(patch -> addPatch(patch, path));
        } else if (!fields.isEmpty() && !fields.keySet().equals(COMPREHENSION)) {
            fields.forEach((name, value) -> {
                selected.add(child(path, name));
                visit(value, child(path, name));
            });
        } else {
            node.forEach(child -> visit(child, path));
        }
    }

    private void addColumn(JsonNode item) {
        List<String> steps = SyntaxNodes.path(item);
        String name = alias(item).isEmpty() && !steps.isEmpty() ? steps.getLast() : alias(item);
        if (name.isEmpty()) {
            boolean hasColumns = SyntaxNodes.isStar(item)
                    || (item.path("function_name").asText().equals("unnest")
                            && SyntaxNodes.arguments(item).stream().anyMatch(FieldEdits::hasEdit));
            visit(item, hasColumns ? ROW : child(ROW, ANY_NAME));
            return;
        }
        List<String> path = name.startsWith(RecordPlan.PREFIX)
                ? List.of(name.substring(RecordPlan.PREFIX.length()))
                : alias(item).equalsIgnoreCase(RowEncoding.KEY) ? List.of(RowEncoding.KEY) : child(ROW, name);
        selected.add(path);
        visit(item, path);
    }

    /** The parts of a record are no fields, so {@code * EXCLUDE (key)} masks nothing. */
    private void addStar(JsonNode star, List<String> path) {
        boolean hasParts = star.path("relation_name").asText().isEmpty();
        SyntaxNodes.texts(star.path("exclude_list")).stream()
                .filter(name -> !hasParts || !isPart(name))
                .forEach(dropped::add);
        for (JsonNode replacement : star.path("replace_list")) {
            String name = replacement.path("key").asText();
            addEdit(child(path, name), replacement.path("value"), !hasParts || !isPart(name));
        }
    }

    private static boolean isPart(String name) {
        return RecordPlan.PARTS.contains(SyntaxNodes.lower(name));
    }

    private void addEdit(List<String> path, JsonNode value, boolean canMask) {
        if (hasEdit(value)) {
            visit(value, path);
            return;
        }
        replaced.add(path);
        if (canMask && isMask(value)) {
            overwritten.add(path.getLast());
        }
    }

    /** A patch is a STRUCT, a call of json_object, or JSON in text. Only its innermost fields replace something, and NULL drops a field. */
    private void addPatch(JsonNode patch, List<String> path) {
        JsonLeaf.forEachToken(patch.at("/literal/text").asText(), parser -> {
            if (parser.currentToken().isScalarValue()) {
                List<String> field = JsonLeaf.path(path, parser.getParsingContext());
                replaced.add(field);
                (parser.hasToken(JsonToken.VALUE_NULL) ? dropped : overwritten).add(field.getLast());
            }
        });
        Map<String, JsonNode> fields = fieldsOf(patch);
        fields.forEach((name, value) -> {
            if (value.at("/literal/kind").asText().equals("NULL_LITERAL")) {
                replaced.add(child(path, name));
                dropped.add(name);
            } else if (fieldsOf(value).isEmpty()) {
                addEdit(child(path, name), value, true);
            } else {
                addPatch(value, child(path, name));
            }
        });
        if (fields.isEmpty()) {
            patch.forEach(wrapped -> addPatch(wrapped, path));
        }
    }

    private static boolean hasEdit(JsonNode value) {
        return value.findValuesAsText("function_name").stream()
                .anyMatch(function -> RecordPlan.EDITS.contains(function) || function.equals(PATCH));
    }

    private static boolean isMask(JsonNode value) {
        if (value.findValuesAsText("function_name").stream().anyMatch(HASHES::contains)) {
            return true;
        }
        return value.has("case_checks")
                ? SyntaxNodes.branches(value).stream().allMatch(FieldEdits::isMask)
                : SyntaxNodes.descendants(value).noneMatch(FieldEdits::varies);
    }

    private static boolean varies(JsonNode node) {
        return node.has("column_names")
                || node.at("/qualified_name/path").size() > 2 // as in value.name.upper()
                || (node.has("function_name")
                        && SyntaxNodes.arguments(node).isEmpty()
                        && !EMPTY_CONSTANTS.contains(node.path("function_name").asText()));
    }

    /** Returns the fields of a new object, or none for another expression. */
    private static Map<String, JsonNode> fieldsOf(JsonNode node) {
        String function = node.path("function_name").asText();
        if (function.equals("struct_pack")) {
            return namedArguments(node);
        }
        Map<String, JsonNode> fields = new LinkedHashMap<>();
        List<JsonNode> arguments = function.equals("json_object") ? SyntaxNodes.arguments(node) : List.of();
        for (int i = 1; i < arguments.size(); i += 2) {
            fields.put(arguments.get(i - 1).at("/literal/text").asText(), arguments.get(i));
        }
        return fields;
    }

    private static Map<String, JsonNode> namedArguments(JsonNode call) {
        Map<String, JsonNode> fields = new LinkedHashMap<>();
        call.path("arguments")
                .forEach(argument -> fields.put(argument.path("name").asText(), argument.path("expression")));
        fields.remove("");
        return fields;
    }

    private static List<String> child(List<String> path, String name) {
        return Stream.concat(path.stream(), Stream.of(name)).toList();
    }
}
