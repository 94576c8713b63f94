package io.millrace.sql.edit;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.ImmutableMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A selected column that is a part of the input's value, possibly with changed fields.
 *
 * @param field its name in the output, or null if it is the whole output
 * @param path the fields that lead from the input's value to that part
 * @param updated the paths of the objects that {@code struct_update} changes in their places
 * @param assigned the names of all fields that the column sets, at any depth
 */
public record ValueEdit(@Nullable String field, List<String> path, Set<List<String>> updated, Set<String> assigned) {
    /** The step from a list to its items. */
    static final String ITEM = "[]";

    private static final String VALUE = "value";

    /** @param parameters the paths for which the parameters of the enclosing lambdas stand */
    private record Scope(String table, Map<String, List<String>> parameters) {
        Scope with(String parameter, List<String> path) {
            return new Scope(
                    table,
                    ImmutableMap.<String, List<String>>builder()
                            .putAll(parameters)
                            .put(parameter, path)
                            .buildKeepingLast());
        }

        Optional<List<String>> resolve(List<String> steps) {
            List<String> item = steps.isEmpty() ? null : parameters.get(steps.getFirst());
            if (item != null) {
                return Optional.of(concat(item, steps.stream().skip(1)));
            }
            int start = !steps.isEmpty() && steps.getFirst().equalsIgnoreCase(table) ? 1 : 0;
            return steps.size() > start && steps.get(start).equalsIgnoreCase(VALUE)
                    ? Optional.of(steps.subList(start + 1, steps.size()))
                    : Optional.empty();
        }
    }

    /** @param table the alias of the topic */
    public static Optional<ValueEdit> of(JsonNode item, String table, boolean isWholeOutput) {
        var scope = new Scope(table, Map.of());
        Set<List<String>> updated = new HashSet<>();
        Set<String> assigned = Set.copyOf(item.findValuesAsText("name"));
        if (item.path("relation_name").asText().equalsIgnoreCase(VALUE)) {
            item.path("replace_list")
                    .forEach(each -> addUpdated(
                            each.path("value"), List.of(each.path("key").asText()), scope, updated));
            return Optional.of(new ValueEdit(null, List.of(), updated, assigned));
        }
        Optional<List<String>> source = source(item, scope);
        source.ifPresent(path -> addUpdated(item, path, scope, updated));
        String alias = item.path("alias").asText();
        JsonNode steps = item.path("column_names");
        String field = alias.isEmpty() ? steps.path(steps.size() - 1).asText() : alias;
        return source.map(path -> new ValueEdit(isWholeOutput ? null : field, path, updated, assigned));
    }

    /** The result is empty unless the expression derives from the same part of the value in all cases. */
    private static Optional<List<String>> source(JsonNode node, Scope scope) {
        if (node.path("function_name").asText().matches("struct_(update|insert)|list_(transform|apply|filter)")) {
            return source(node.at("/arguments/0/expression"), scope);
        }
        if (node.has("case_checks")) {
            var sources = branches(node)
                    .map(branch -> source(branch, scope))
                    .distinct()
                    .toList();
            return sources.size() == 1 ? sources.getFirst() : Optional.empty();
        }
        if (node.path("type").asText().matches("(ARRAY|STRUCT)_EXTRACT")) {
            JsonNode index = node.at("/children/1/literal");
            String name = index.path("text").asText();
            // A number in quotes can also be the index of a list.
            return source(node.at("/children/0"), scope)
                    .filter(_ -> index.path("kind").asText().equals("STRING") && !name.matches("-?\\d*"))
                    .map(path -> concat(path, Stream.of(name)));
        }
        return scope.resolve(
                node.path("column_names").valueStream().map(JsonNode::asText).toList());
    }

    private static List<String> concat(List<String> path, Stream<String> steps) {
        return Stream.concat(path.stream(), steps).toList();
    }

    private static Stream<JsonNode> branches(JsonNode node) {
        return Stream.concat(
                        node.path("case_checks").valueStream().map(check -> check.path("then_expr")),
                        Stream.of(node.path("else_expr")))
                .filter(branch -> !branch.at("/literal/kind").asText().equals("NULL_LITERAL"));
    }

    /** @param place the path that gets the result of the expression */
    private static void addUpdated(JsonNode node, List<String> place, Scope scope, Set<List<String>> updated) {
        if (!source(node, scope).equals(Optional.of(place))) {
            return;
        }
        if (node.path("function_name").asText().equals("struct_update")) {
            updated.add(place);
        }
        if (node.has("case_checks")) {
            branches(node).forEach(branch -> addUpdated(branch, place, scope, updated));
        }
        for (JsonNode argument : node.path("arguments")) {
            Stream<String> name = Stream.of(argument.path("name").asText()).filter(text -> !text.isEmpty());
            addUpdated(argument.path("expression"), concat(place, name), scope, updated);
        }
        if (node.path("function_name").asText().matches("list_(transform|apply)")) {
            JsonNode lambda = node.at("/arguments/1/expression");
            String parameter =
                    lambda.path("lhs").findPath("column_names").path(0).asText();
            List<String> item = concat(place, Stream.of(ITEM));
            addUpdated(lambda.path("expr"), item, scope.with(parameter, item), updated);
        }
    }
}
