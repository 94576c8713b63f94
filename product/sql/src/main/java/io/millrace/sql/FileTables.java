package io.millrace.sql;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.sql.syntax.SqlText;
import java.io.File;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Examines the tables of a query that are local files. */
final class FileTables {
    /** The columns of a file that {@code *} leaves out. */
    private static final List<String> HIDDEN_COLUMNS = List.of("filename", "file_index", "file_row_number");

    private FileTables() {}

    /** Each binding of a query reads the start of its files, which would remove these rows from a pipe. */
    static void refusePipes(Engine engine, Query query) {
        find(query.tree(), query.topics())
                .flatMap(table -> names(engine, table))
                .map(File::new)
                .filter(file -> file.exists() && !file.isFile() && !file.isDirectory())
                .findFirst()
                .ifPresent(pipe -> {
                    throw QueryException.invalid(
                            pipe
                                    + " is a pipe or device, but a query reads its files more than once. Save the data to a file first.");
                });
    }

    /** A name can be text, an identifier or computed. */
    private static Stream<String> names(Engine engine, JsonNode table) {
        JsonNode argument = table.at("/function/arguments/0/expression");
        List<JsonNode> names = Stream.of("table_name", "text", "column_names")
                .flatMap(field -> table.findValues(field).stream())
                .toList();
        if (argument.has("function_name") && argument.findValue("column_names") == null) {
            names = List.of(evaluate(engine, argument));
        }
        return names.stream()
                .flatMap(name -> name.isArray() ? name.valueStream() : Stream.of(name))
                .map(JsonNode::asText);
    }

    /** Returns the value of a constant expression. */
    static JsonNode evaluate(Engine engine, JsonNode expression) {
        JsonNode select = Query.parse(engine, "SELECT 1").tree();
        select.withArrayProperty("select_list").set(0, expression);
        return Query.readTree(engine, "json_array((" + Query.print(engine, select) + "))")
                .path(0);
    }

    /** Creates an empty table with the columns of each file, and returns a text of the query that reads these instead. */
    static String replaceWithEmptyTables(Engine engine, Query query) {
        JsonNode tree = query.tree().deepCopy();
        List<ObjectNode> files = find(tree, query.topics()).toList();
        String hidden = HIDDEN_COLUMNS.stream()
                .filter(query.text().toLowerCase(Locale.ROOT)::contains)
                .map(column -> ", NULL AS " + column)
                .collect(Collectors.joining());
        for (int i = 0; i < files.size(); i++) {
            ObjectNode file = files.get(i);
            String name = SqlText.identifier("the file " + i);
            var select = (ObjectNode) Query.parse(
                            engine,
                            "SELECT *" + hidden + " FROM " + name + " AS " + SqlText.identifier(alias(file))
                                    + " LIMIT 0")
                    .tree();
            var replacement = (ObjectNode) select.replace("from_table", file);
            engine.execute("CREATE OR REPLACE TABLE " + name + " AS " + Query.print(engine, select));
            file.removeAll().setAll(replacement);
        }
        return files.isEmpty() ? query.text() : Query.print(engine, tree);
    }

    /** Without an alias, DuckDB names a table after its function, or after its file without directory and extensions. */
    static String alias(JsonNode file) {
        String alias = file.path("alias").asText();
        String baseName = file.path("table_name").asText().replaceFirst("^(?:.*/)?\\.*([^.]+).*", "$1");
        return alias.isEmpty() ? file.path("function").path("function_name").asText(baseName) : alias;
    }

    static Stream<ObjectNode> find(JsonNode node, List<String> topics) {
        String name = node.path("table_name").asText();
        boolean isFile = node.path("function").path("function_name").asText().matches("read_.*|parquet_scan")
                || (TableFinder.FILE.matcher(name).matches() && !topics.contains(name));
        return isFile ? Stream.of((ObjectNode) node) : node.valueStream().flatMap(child -> find(child, topics));
    }
}
