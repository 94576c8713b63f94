package io.millrace.sql.continuous;

import static io.millrace.sql.syntax.SyntaxNodes.alias;
import static io.millrace.sql.syntax.SyntaxNodes.isStar;
import static io.millrace.sql.syntax.SyntaxNodes.lower;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.sql.syntax.SyntaxNodes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The fields that a query certainly copies from the input's value, so that the input's schema describes them. An
 * {@link io.millrace.sql.edit.Origin} is only a hint, and also covers expressions that may give something else.
 *
 * @param source the steps from the input's value to the copied part. Empty if the result is computed, or built from {@code fields} alone
 * @param fields those that the query adds to that part, replaces or removes
 */
public record CopiedFields(Optional<List<String>> source, Map<String, CopiedFields> fields) {
    public static final CopiedFields NONE = new CopiedFields(Optional.empty(), Map.of());

    /** @param items the selected expressions of a {@link RecordPlan} */
    static CopiedFields ofRow(List<JsonNode> items) {
        Map<String, CopiedFields> fields = new LinkedHashMap<>();
        List<JsonNode> stars = items.stream().filter(SyntaxNodes::isStar).toList();
        for (JsonNode item : items) {
            List<String> path = SyntaxNodes.path(item);
            String name = alias(item).isEmpty() && !path.isEmpty() ? path.getLast() : alias(item);
            if (name.equals(RecordPlan.PREFIX + RowEncoding.VALUE)) {
                return of(item);
            }
            if (!name.isEmpty() && !name.startsWith(RecordPlan.PREFIX)) {
                fields.putIfAbsent(name, stars.isEmpty() ? of(item) : NONE); // a star may have taken the name
            }
        }
        if (stars.isEmpty()) {
            return new CopiedFields(Optional.empty(), fields);
        }
        return stars.size() == 1 ? of(stars.getFirst()).with(fields) : NONE;
    }

    private static CopiedFields of(JsonNode node) {
        Map<String, CopiedFields> changed = new LinkedHashMap<>();
        if (isStar(node)) {
            node.path("exclude_list").forEach(name -> changed.put(name.asText(), NONE));
            node.path("replace_list")
                    .forEach(each -> changed.put(each.path("key").asText(), of(each.path("value"))));
            boolean isPlain = !node.path("columns").asBoolean()
                    && node.path("rename_list").isEmpty()
                    && node.path("qualified_exclude_list").isEmpty();
            return isPlain ? at(List.of(node.path("relation_name").asText())).with(changed) : NONE;
        }
        if (RecordPlan.EDITS.contains(node.path("function_name").asText())) {
            node.path("arguments")
                    .valueStream()
                    .skip(1)
                    .forEach(each -> changed.put(each.path("name").asText(), of(each.path("expression"))));
            return changed.containsKey("")
                    ? NONE
                    : of(node.at("/arguments/0/expression")).with(changed);
        }
        return at(SyntaxNodes.path(node));
    }

    private static CopiedFields at(List<String> column) {
        return !column.isEmpty() && lower(column.getFirst()).equals(RowEncoding.VALUE)
                ? new CopiedFields(Optional.of(column.subList(1, column.size())), Map.of())
                : NONE;
    }

    private CopiedFields with(Map<String, CopiedFields> changed) {
        Map<String, CopiedFields> all = new LinkedHashMap<>(fields);
        all.putAll(changed);
        return new CopiedFields(source, all);
    }
}
