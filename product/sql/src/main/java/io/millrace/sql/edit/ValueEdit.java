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
 * @param updated the paths of all objects that {@code struct_update} changes for this column
 */
public record ValueEdit(@Nullable String field, List<String> path, Set<List<String>> updated) {
    private static final String VALUE = "value";

    /** @param table the alias of the topic */
    public static Optional<ValueEdit> of(JsonNode item, String table, boolean isWholeOutput) {
        Set<List<String>> updated = new HashSet<>();
        addUpdated(item, table, updated);
        if (item.path("relation_name").asText().equalsIgnoreCase(VALUE)) {
            return Optional.of(new ValueEdit(null, List.of(), updated));
        }
        String alias = item.path("alias").asText();
        JsonNode steps = item.path("column_names");
        String field = alias.isEmpty() ? steps.path(steps.size() - 1).asText() : alias;
        return source(item, table).map(path -> new ValueEdit(isWholeOutput ? null : field, path, updated));
    }

    private static Optional<List<String>> source(JsonNode node, String table) {
        if (node.path("function_name").asText().matches("struct_(update|insert)|list_(transform|apply|filter)")) {
            return source(node.at("/arguments/0/expression"), table);
        }
        if (node.has("case_checks")) {
            return Stream.concat(
                            node.path("case_checks").valueStream().map(check -> check.path("then_expr")),
                            Stream.of(node.path("else_expr")))
                    .flatMap(branch -> source(branch, table).stream())
                    .findFirst();
        }
        List<String> steps =
                node.path("column_names").valueStream().map(JsonNode::asText).toList();
        int start = !steps.isEmpty() && steps.getFirst().equalsIgnoreCase(table) ? 1 : 0;
        return steps.size() > start && steps.get(start).equalsIgnoreCase(VALUE)
                ? Optional.of(steps.subList(start + 1, steps.size()))
                : Optional.empty();
    }

    private static void addUpdated(JsonNode node, String table, Set<List<String>> updated) {
        if (node.path("function_name").asText().equals("struct_update")) {
            source(node, table).ifPresent(updated::add);
        }
        node.forEach(child -> addUpdated(child, table, updated));
    }
}
