package io.millrace.sql;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** Finds keys of ORDER BY and DISTINCT ON that look like a selected field, but mean a column of the topic: {@code SELECT value.time ... ORDER BY time}. */
final class AmbiguousSortKeys {
    private static final Set<String> COLUMNS = Set.of("key", "value", "headers", "time", "partition", "offset");

    private AmbiguousSortKeys() {}

    static Stream<String> problems(Query query, List<TopicTable> tables) {
        boolean hasTopicColumn = query.tables().stream().anyMatch(TableUse::isPattern);
        return query.tree().findParents("select_list").stream()
                .flatMap(select -> select.path("modifiers").findValues("column_names").stream()
                        .filter(path -> path.size() == 1)
                        .map(path -> lower(path.path(0)))
                        .filter(name -> COLUMNS.contains(name) || (hasTopicColumn && name.equals("topic")))
                        .filter(name -> namesOnlyField(name, select.path("select_list"), tables))
                        .map(name -> "In ORDER BY and DISTINCT ON, " + name + " means the record's " + name
                                + ", not the selected field. Write the field's path, such as value." + name
                                + ", or TOPIC." + name + " for the record's."));
    }

    private static boolean namesOnlyField(String name, JsonNode selected, List<TopicTable> tables) {
        boolean namesField = false;
        for (JsonNode item : selected) {
            List<String> path = item.path("column_names")
                    .valueStream()
                    .map(AmbiguousSortKeys::lower)
                    .toList();
            String alias = lower(item.path("alias"));
            if (alias.equals(name) || path.equals(List.of(name))) {
                return false;
            }
            if (path.isEmpty()) {
                namesField |=
                        tables.stream().anyMatch(table -> table.hasField(lower(item.path("relation_name")), name));
            } else if (alias.isEmpty() && path.getLast().equals(name)) {
                List<String> parents = path.subList(0, path.size() - 1);
                namesField |= parents.contains("value") || parents.contains("key");
            }
        }
        return namesField;
    }

    private static String lower(JsonNode name) {
        return name.asText().toLowerCase(Locale.ROOT);
    }
}
