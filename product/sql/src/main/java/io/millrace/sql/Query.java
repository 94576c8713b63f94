package io.millrace.sql;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.formats.schema.JsonProblems;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.SyntaxNodes;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * One SELECT statement, as DuckDB has parsed it.
 *
 * @param tree the statement's {@code node} in the result of {@code json_serialize_sql}
 * @param tables each once, however often the statement names it
 */
public record Query(String text, JsonNode tree, List<TableUse> tables) {
    /** @throws QueryException if the text is not exactly one SELECT statement */
    public static Query parse(Engine engine, String text) {
        JsonNode parsed = readTree(engine, "json_serialize_sql(" + SqlText.literal(text) + ')');
        if (parsed.path("error_type").asText().equals("parser")) {
            throw QueryException.invalid(
                    "Invalid query: " + parsed.path("error_message").asText() + '.' + quotingAdvice(text));
        }
        if (parsed.path("error").asBoolean() && text.matches("(?is).*\\bpivot\\b.*")) {
            throw QueryException.invalid(
                    "The query must be one SELECT statement, and PIVOT needs a list of its columns, as in ON level IN ('WARN', 'ERROR').");
        }
        if (parsed.path("statements").size() != 1) {
            throw QueryException.invalid(
                    "The query must be exactly one SELECT, DESCRIBE or SUMMARIZE statement. --output writes its result to a file.");
        }
        JsonNode tree = parsed.path("statements").path(0).path("node");
        var query = new Query(text, tree, TableFinder.find(text, tree));
        FileTables.refusePipes(engine, query);
        return query;
    }

    /** Evaluates an expression that gives a syntax tree or a plan. */
    static JsonNode readTree(Engine engine, String expression) {
        try {
            return new JsonMapper()
                    .readTree(engine.texts("SELECT " + expression + "::VARCHAR").getFirst());
        } catch (JsonProcessingException e) {
            throw new QueryException(
                    QueryException.Kind.INVALID, "The query is too complex: " + JsonProblems.describe(e), e);
        }
    }

    /** Turns a changed {@link #tree} into a statement. */
    public static String print(Engine engine, JsonNode tree) {
        String statement = "{\"error\":false,\"statements\":[{\"node\":" + tree + "}]}";
        return engine.texts("SELECT json_deserialize_sql(" + SqlText.literal(statement) + ')')
                .getFirst();
    }

    private static String quotingAdvice(String text) {
        Matcher name = Pattern.compile(
                        "(?i)\\b(?:from|join)\\s+(?:latest\\.)?([\\w.]+-[\\w.-]+)|(?<![\\w.\"])(offset)\\b(?!\\s+\\d)")
                .matcher(text);
        return name.find()
                ? " Write " + SqlText.identifier(Objects.requireNonNullElse(name.group(1), "offset"))
                        + " with double quotes."
                : "";
    }

    /** Returns this query with DOUBLE for the fractions whose field it does not name. Then fewer records differ in their types. */
    public Query withDecimalsOnlyWhereNamed() {
        String words = SyntaxNodes.lower(text);
        return new Query(
                text,
                tree,
                tables.stream()
                        .map(use -> new TableUse(
                                use.topic(),
                                use.latest(),
                                use.paths(),
                                name -> words.contains(SyntaxNodes.lower(name))))
                        .toList());
    }

    public List<String> topics() {
        return tables.stream().map(TableUse::topic).distinct().toList();
    }

    /** The names after {@code iceberg.}, whose views the caller creates. */
    public List<String> icebergTables() {
        return SyntaxNodes.descendants(tree)
                .filter(node -> node.path("type").asText().equals("BASE_TABLE"))
                .map(node -> node.at("/qualified_name/path"))
                .filter(path -> path.size() == 2 && path.path(0).asText().equalsIgnoreCase(TableUse.ICEBERG_SCHEMA))
                .map(path -> path.path(1).asText())
                .distinct()
                .toList();
    }

    /** The result as a table expression, for the FROM clause of another statement. */
    public String relation() {
        return "query(" + SqlText.literal(text) + ')';
    }

    /** The result consists of types, so DuckDB reads no records for it. */
    boolean describesTypes() {
        return tree.findValue("show_type") != null
                || tree.findValuesAsText("function_name").contains("typeof");
    }

    /** Returns the names of columns and fields within a part of a syntax tree, as they are written. */
    static Set<String> columnNames(JsonNode node) {
        return node.findValues("column_names").stream()
                .flatMap(JsonNode::valueStream)
                .map(JsonNode::asText)
                .collect(Collectors.toSet());
    }

    /** Tests the name of a field that may reach a sum. Such a field needs decimals, because a sum of DOUBLE has rounding errors. */
    Predicate<String> summedFields() {
        List<JsonNode> sums = SyntaxNodes.descendants(tree)
                .filter(node -> node.path("function_name").asText().endsWith("sum"))
                .toList();
        Set<String> summed = sums.stream()
                .flatMap(sum -> columnNames(sum).stream())
                .map(SyntaxNodes::lower)
                .collect(Collectors.toSet());
        boolean mayBeRenamed = tree.path("select_list")
                        .valueStream()
                        .filter(item -> !sums.contains(item))
                        .anyMatch(item -> summed.contains(
                                SyntaxNodes.lower(item.path("alias").asText())))
                || tree.findValues("select_list").size() > 1
                || tree.findValues("column_name_alias").stream().anyMatch(aliases -> !aliases.isEmpty())
                || expandsFields()
                || sums.stream().anyMatch(sum -> SyntaxNodes.descendants(sum).anyMatch(SyntaxNodes::isExtraction));
        return name -> !sums.isEmpty() && (mayBeRenamed || summed.contains(SyntaxNodes.lower(name)));
    }

    public boolean readsFiles() {
        return FileTables.find(tree, topics()).findAny().isPresent()
                || tree.findValuesAsText("table_name").stream()
                        .anyMatch(name -> name.startsWith(CsvReference.VIEW_PREFIX));
    }

    /** The query names a topic or a common table more than once. */
    boolean repeatsTable() {
        List<String> names = tree.findValuesAsText("table_name");
        return names.stream().distinct().count() < names.size();
    }

    /** Fields can become columns, so an unknown column may be a field of a later record. */
    boolean expandsFields() {
        return tree.findValuesAsText("class").contains("STAR")
                || tree.findValuesAsText("function_name").contains("unnest");
    }
}
