package io.millrace.sql.edit;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashSet;
import java.util.List;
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
 */
public record ValueEdit(@Nullable String field, List<String> path, Set<List<String>> updated) {
    private static final String VALUE = "value";

    /** @param table the alias of the topic */
    public static Optional<ValueEdit> of(JsonNode item, String table, boolean isWholeOutput) {
        Set<List<String>> updated = new HashSet<>();
        if (item.path("relation_name").asText().equalsIgnoreCase(VALUE)) {
            item.path("replace_list")
                    .forEach(each -> addUpdated(
                            each.path("value"), List.of(each.path("key").asText()), table, updated));
            return Optional.of(new ValueEdit(null, List.of(), updated));
        }
        Optional<List<String>> source = source(item, table);
        source.ifPresent(path -> addUpdated(item, path, table, updated));
        String alias = item.path("alias").asText();
        JsonNode steps = item.path("column_names");
        String field = alias.isEmpty() ? steps.path(steps.size() - 1).asText() : alias;
        return source.map(path -> new ValueEdit(isWholeOutput ? null : field, path, updated));
    }

    /** The result is empty unless the expression derives from the same part of the value in all cases. */
    private static Optional<List<String>> source(JsonNode node, String table) {
        if (node.path("function_name").asText().matches("struct_(update|insert)|list_(transform|apply|filter)")) {
            return source(node.at("/arguments/0/expression"), table);
        }
        if (node.has("case_checks")) {
            var sources = branches(node)
                    .map(branch -> source(branch, table))
                    .distinct()
                    .toList();
            return sources.size() == 1 ? sources.getFirst() : Optional.empty();
        }
        List<String> steps =
                node.path("column_names").valueStream().map(JsonNode::asText).toList();
        int start = !steps.isEmpty() && steps.getFirst().equalsIgnoreCase(table) ? 1 : 0;
        return steps.size() > start && steps.get(start).equalsIgnoreCase(VALUE)
                ? Optional.of(steps.subList(start + 1, steps.size()))
                : Optional.empty();
    }

    private static Stream<JsonNode> branches(JsonNode node) {
        return Stream.concat(
                        node.path("case_checks").valueStream().map(check -> check.path("then_expr")),
                        Stream.of(node.path("else_expr")))
                .filter(branch -> !branch.at("/literal/kind").asText().equals("NULL_LITERAL"));
    }

    /** @param place the path that gets the result of the expression */
    private static void addUpdated(JsonNode node, List<String> place, String table, Set<List<String>> updated) {
        if (!source(node, table).equals(Optional.of(place))) {
            return;
        }
        if (node.path("function_name").asText().equals("struct_update")) {
            updated.add(place);
        }
        if (node.has("case_checks")) {
            branches(node).forEach(branch -> addUpdated(branch, place, table, updated));
        }
        for (JsonNode argument : node.path("arguments")) {
            Stream<String> name = Stream.of(argument.path("name").asText()).filter(text -> !text.isEmpty());
            addUpdated(
                    argument.path("expression"),
                    Stream.concat(place.stream(), name).toList(),
                    table,
                    updated);
        }
    }
}
