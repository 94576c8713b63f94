package io.millrace.sql.continuous;

import static io.millrace.sql.syntax.SyntaxNodes.alias;
import static io.millrace.sql.syntax.SyntaxNodes.isStar;
import static io.millrace.sql.syntax.SyntaxNodes.lower;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.sql.Engine;
import io.millrace.sql.Query;
import io.millrace.sql.QueryException;
import io.millrace.sql.ResultColumn;
import io.millrace.sql.TableUse;
import io.millrace.sql.edit.Origin;
import io.millrace.sql.edit.OriginScope;
import io.millrace.sql.syntax.SyntaxNodes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A query without windows, rewritten so that each row names its record. A key, a value or headers that are selected unchanged bypass DuckDB,
 * and so keep their bytes.
 *
 * @param copied the parts that bypass DuckDB. Computed parts are columns with {@link #PREFIX}
 * @param impliedFields the fields that {@code value.*}, {@code struct_update} and {@code struct_insert} need in order to bind, also for a record that has none
 * @param items the selected expressions. An {@link #END} follows each. If the query uses the value, {@link #BEFORE} has it unchanged
 */
record RecordPlan(
        Query query,
        Set<String> copied,
        Set<List<String>> impliedFields,
        boolean editsValue,
        List<JsonNode> items,
        OriginScope scope) {
    static final String PREFIX = "millrace:";

    /** A field that turns a tombstone or an empty object into a STRUCT. */
    static final String PLACEHOLDER = PREFIX + "none";

    static final String BEFORE = PREFIX + "before";

    /** The start of the name of a column that only ends those of an item. DuckDB chooses their names and their number. */
    static final String END = PREFIX + "end";

    static final Set<String> EDITS = Set.of("struct_update", "struct_insert");
    static final List<String> PARTS = List.of(RowEncoding.KEY, RowEncoding.VALUE, RowEncoding.HEADERS);

    static RecordPlan of(Engine engine, Query original) {
        String topic = original.topics().getFirst();
        JsonNode table = BatchIndependence.require(original.tree(), topic);
        String alias = alias(table).isEmpty() ? topic : alias(table);
        ObjectNode tree = original.tree().deepCopy();
        List<ObjectNode> items = tree.path("select_list")
                .valueStream()
                .flatMap(item -> expandStar((ObjectNode) item, alias, table.equals(tree.path("from_table"))))
                .toList();
        boolean hasFields = items.stream().anyMatch(item -> !PARTS.contains(name(item, alias)));
        OriginScope scope = OriginScope.of(tree, alias);
        Set<String> copied = new HashSet<>();
        Set<String> parts = new HashSet<>();
        List<JsonNode> selected = new ArrayList<>();
        for (ObjectNode item : items) {
            String name = name(item, alias);
            if (!PARTS.contains(name) || (hasFields && name.equals(RowEncoding.VALUE))) {
                selected.add(item);
            } else if (!parts.add(name)) {
                throw QueryException.invalid(
                        "The query selects " + name + " twice. To change it, write * REPLACE (... AS " + name + ").");
            } else if (name.equals(topicColumn(item, alias))) {
                copied.add(name);
            } else {
                selected.add(item.put("alias", PREFIX + name));
            }
        }
        ArrayNode columns = tree.putArray("select_list");
        for (JsonNode item : selected) {
            columns.add(item).add(column(alias, "partition").put("alias", END + columns.size()));
        }
        Stream.of("partition", "offset")
                .forEach(name -> columns.add(column(alias, name).put("alias", PREFIX + name)));
        // DuckDB has printed the names of files like those of topics.
        List<TableUse> tables = Query.parse(engine, Query.print(engine, tree)).tables().stream()
                .filter(use -> use.topic().equals(topic))
                .toList();
        if (tables.getFirst().uses(RowEncoding.VALUE)) { // added only now, so that it has only the used fields
            columns.add(column(alias, RowEncoding.VALUE).put("alias", BEFORE));
        }
        Query query = Query.parse(engine, Query.print(engine, tree));
        boolean editsValue = items.stream()
                .anyMatch(item -> alias(item).equals(PREFIX + RowEncoding.VALUE)
                        ? EDITS.contains(item.path("function_name").asText())
                        : item.path("relation_name").asText().equalsIgnoreCase(RowEncoding.VALUE)
                                && !item.path("replace_list").isEmpty());
        return new RecordPlan(
                new Query(query.text(), query.tree(), tables),
                copied,
                impliedFields(items),
                editsValue,
                selected,
                scope);
    }

    /** Returns the origins of the key, the value and the headers that the query computes, for the columns that it has with some types. */
    Map<String, Origin> origins(List<ResultColumn> columns) {
        Map<String, Origin> origins = new HashMap<>();
        List<JsonNode> fields = new ArrayList<>();
        List<List<ResultColumn>> fieldColumns = new ArrayList<>();
        Iterator<ResultColumn> rest = columns.iterator();
        for (JsonNode item : items) {
            List<ResultColumn> own = new ArrayList<>();
            for (ResultColumn next = rest.next(); !next.name().startsWith(END); next = rest.next()) {
                own.add(next);
            }
            if (!alias(item).startsWith(PREFIX)) {
                fields.add(item);
                fieldColumns.add(own);
            } else if (own.size() == 1
                    && (own.getFirst().isJson() || own.getFirst().isNumber())) {
                origins.put(alias(item).substring(PREFIX.length()), scope.originOf(item, own.getFirst()));
            }
        }
        origins.putIfAbsent(RowEncoding.VALUE, scope.originOfRow(fields, fieldColumns));
        origins.values().removeIf(Origin.UNKNOWN::equals);
        return origins;
    }

    /** A value that bypasses DuckDB keeps its schema, and needs none. */
    CopiedFields copiedFields() {
        return copied.contains(RowEncoding.VALUE) ? CopiedFields.NONE : CopiedFields.ofRow(items);
    }

    /** Returns the names of the selected casts. */
    Set<String> castFields() {
        return items.stream()
                .filter(item -> item.path("class").asText().equals("CAST"))
                .map(SyntaxNodes::alias)
                .collect(Collectors.toSet());
    }

    /** Returns true if the selected columns ask whether the record is a tombstone. */
    boolean testsForTombstone() {
        return items.stream().flatMap(RecordPlan::nullTests).anyMatch(name -> name.matches("(?i)value(Text)?"));
    }

    private static Stream<String> nullTests(JsonNode node) {
        JsonNode names = node.at("/children/0/column_names");
        Stream<String> own = node.path("type").asText().matches("OPERATOR_IS_(NOT_)?NULL")
                ? Stream.of(names.path(names.size() - 1).asText())
                : Stream.empty();
        return Stream.concat(own, node.valueStream().flatMap(RecordPlan::nullTests));
    }

    /** Returns false if a join or {@code unnest} can turn a record into several rows. */
    boolean hasOneRowPerRecord() {
        return !query.tree().at("/from_table/type").asText().equals("JOIN")
                && query.tree().findValuesAsText("function_name").stream()
                        .noneMatch(name -> name.matches("unnest|unlist|generate_subscripts|regexp_split_to_table"));
    }

    @Nullable
    String withoutPlaceholders(@Nullable String json) {
        return impliedFields.isEmpty() ? json : removePlaceholders(json);
    }

    static @Nullable String removePlaceholders(@Nullable String json) {
        String field = '"' + PLACEHOLDER + "\":null";
        return json == null || !json.contains(field)
                ? json
                : json.replace(field + ',', "").replace(',' + field, "").replace('{' + field, "{");
    }

    /** The star of the topic stands for the parts of a record. */
    private static Stream<ObjectNode> expandStar(ObjectNode item, String table, boolean isOnlyTable) {
        String relation = item.path("relation_name").asText();
        if (!isStar(item) || !(relation.isEmpty() || relation.equalsIgnoreCase(table))) {
            return Stream.of(item);
        }
        Map<String, ObjectNode> parts = new LinkedHashMap<>();
        PARTS.forEach(part -> parts.put(part, column(table, part)));
        boolean isPlain = (isOnlyTable || !relation.isEmpty())
                && !item.path("columns").asBoolean()
                && item.path("rename_list").isEmpty()
                && item.path("qualified_exclude_list").isEmpty();
        if (!isPlain || !changedNames(item).map(SyntaxNodes::lower).allMatch(PARTS::contains)) {
            throw QueryException.invalid(
                    "With --into, * stands for key, value and headers of the topic, and can EXCLUDE or REPLACE only"
                            + " these. Name the columns, or write value.* for the fields.");
        }
        item.path("exclude_list").forEach(name -> parts.remove(lower(name.asText())));
        for (JsonNode replacement : item.path("replace_list")) {
            String name = lower(replacement.path("key").asText());
            parts.put(name, ((ObjectNode) replacement.path("value")).put("alias", name));
        }
        return parts.values().stream();
    }

    static Set<List<String>> impliedFields(List<? extends JsonNode> items) {
        Set<List<String>> paths = new LinkedHashSet<>();
        for (JsonNode item : items) {
            addUpdatedFields(item, paths);
            String part = lower(item.path("relation_name").asText());
            if (isStar(item) && PARTS.contains(part)) {
                Stream.concat(changedNames(item), Stream.of(PLACEHOLDER))
                        .forEach(name -> paths.add(List.of(part, name)));
            }
        }
        return paths;
    }

    private static void addUpdatedFields(JsonNode node, Set<List<String>> paths) {
        String function = node.path("function_name").asText();
        if (EDITS.contains(function)) {
            List<String> struct = node.at("/arguments/0/expression/column_names")
                    .valueStream()
                    .map(JsonNode::asText)
                    .dropWhile(name -> !name.equals(RowEncoding.VALUE))
                    .toList();
            if (!struct.isEmpty()) {
                Stream<String> names = function.equals("struct_insert")
                        ? Stream.of(PLACEHOLDER)
                        : node.path("arguments")
                                .valueStream()
                                .skip(1)
                                .map(argument -> argument.path("name").asText());
                names.forEach(name -> paths.add(
                        Stream.concat(struct.stream(), Stream.of(name)).toList()));
            }
        }
        node.forEach(child -> addUpdatedFields(child, paths));
    }

    private static Stream<String> changedNames(JsonNode star) {
        return Stream.concat(
                        star.path("exclude_list").valueStream(),
                        star.path("replace_list").valueStream().map(each -> each.path("key")))
                .map(JsonNode::asText);
    }

    /** Empty for a field such as {@code value.key}, which is not the key of the output. */
    private static String name(JsonNode item, String table) {
        return alias(item).isEmpty() ? topicColumn(item, table) : lower(alias(item));
    }

    private static String topicColumn(JsonNode item, String table) {
        JsonNode names = item.path("column_names");
        boolean isColumn = names.size() == 1
                || (names.size() == 2 && names.path(0).asText().equalsIgnoreCase(table));
        return isColumn ? lower(names.path(names.size() - 1).asText()) : "";
    }

    private static ObjectNode column(String table, String name) {
        ObjectNode column =
                JsonNodeFactory.instance.objectNode().put("class", "COLUMN_REF").put("type", "COLUMN_REF");
        column.putArray("column_names").add(table).add(name);
        return column;
    }
}
