package io.millrace.sql;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.SyntaxNodes;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A table of a query that consists of CSV files. DuckDB would guess their layout and types, so the query reads a view instead.
 *
 * @param view the name of the view, which the caller creates. No topic can have it
 * @param patterns names of files, with or without wildcards
 * @param options those of {@code read_csv}, by their names in lower case
 */
public record CsvReference(Query query, String view, List<String> patterns, Map<String, JsonNode> options) {
    static final String VIEW_PREFIX = "the CSV file ";

    private static final Pattern FILE = Pattern.compile("(?i).*\\.[ct]sv(\\.(gz|zst))?");

    /** The parts of a query that can compute with a column without naming it. */
    private static final Pattern UNNAMED_USE = Pattern.compile(
            "(?is)\\b(columns\\s*\\(|summarize|natural|(un)?pivot|union|intersect|except)|\\border\\s+by\\b.*\\b(all|\\d+)\\b|#\\d");

    /** Returns the query with views in place of its CSV files. A {@code read_csv} with {@code auto_detect = false} guesses nothing, and stays. */
    public static Query replaceAll(Engine engine, Query query, Consumer<CsvReference> references) {
        JsonNode tree = query.tree().deepCopy();
        int count = 0;
        for (ObjectNode file : FileTables.find(tree, query.topics()).toList()) {
            CsvReference reference = of(engine, query, file, VIEW_PREFIX + count);
            if (!reference.patterns().isEmpty()) {
                count++;
                references.accept(reference);
                JsonNode view = Query.parse(
                                engine,
                                "FROM " + SqlText.identifier(reference.view()) + " AS "
                                        + SqlText.identifier(FileTables.alias(file)))
                        .tree()
                        .path("from_table");
                file.retain("column_name_alias", "sample");
                view.forEachEntry(file::putIfAbsent);
            }
        }
        if (count == 0) {
            return query;
        }
        // DuckDB prints the names of other files like those of topics, so the tables stay those of the original.
        Query printed = Query.parse(engine, Query.print(engine, tree));
        return new Query(printed.text(), printed.tree(), query.tables());
    }

    /** Has no patterns if DuckDB reads the table itself. */
    private static CsvReference of(Engine engine, Query query, JsonNode table, String view) {
        String name = table.path("table_name").asText();
        if (!table.at("/function/function_name").asText().matches("(?i)read_csv(_auto)?")) {
            return new CsvReference(query, view, FILE.matcher(name).matches() ? List.of(name) : List.of(), Map.of());
        }
        List<JsonNode> arguments = table.at("/function/arguments").valueStream().toList();
        Map<String, JsonNode> options = new HashMap<>();
        for (JsonNode argument : arguments.stream().skip(1).toList()) {
            JsonNode value = argument.path("expression");
            String option = argument.path("name").asText();
            if (option.isEmpty()) { // written with = and not with :=
                option = value.at("/left/column_names/0").asText();
                value = value.path("right");
            }
            if (value.isMissingNode()) {
                throw QueryException.invalid(
                        "read_csv takes a file and then options with names, as in read_csv('prices.csv', delim = ';').");
            }
            options.put(option.toLowerCase(Locale.ROOT), evaluate(engine, value));
        }
        if (arguments.isEmpty()
                || (options.containsKey("auto_detect")
                        && !options.get("auto_detect").asBoolean())) {
            return new CsvReference(query, view, List.of(), options);
        }
        JsonNode files = evaluate(engine, arguments.getFirst().path("expression"));
        Stream<JsonNode> patterns = files.isArray() ? files.valueStream() : Stream.of(files);
        return new CsvReference(query, view, patterns.map(JsonNode::asText).toList(), options);
    }

    /** DuckDB also takes an identifier as text. */
    private static JsonNode evaluate(Engine engine, JsonNode argument) {
        return argument.has("column_names") ? argument.at("/column_names/0") : FileTables.evaluate(engine, argument);
    }

    /** Returns true if the query has a function that would round decimals, and no sum of this column. */
    public boolean prefersDouble(String column) {
        return !query.summedFields().test(column)
                && query.tree().findValuesAsText("function_name").stream()
                        .anyMatch(ImplicitConversions.INTERPOLATING.asMatchPredicate());
    }

    /** Returns true if the query has the name of this column. */
    public boolean names(String column) {
        return Stream.of("column_names", "using_columns")
                .flatMap(field -> query.tree().findValues(field).stream())
                .flatMap(JsonNode::valueStream)
                .anyMatch(name -> name.asText().equalsIgnoreCase(column));
    }

    /** Returns false if the result cannot depend on the cells of this column. */
    public boolean mayRead(String column) {
        return mayUse(column)
                || query.expandsFields()
                || UNNAMED_USE.matcher(query.text()).find()
                || SyntaxNodes.tableNames(query.tree()).stream().anyMatch(this::namesAlone);
    }

    /** The name of a table alone stands for its whole row. */
    private boolean namesAlone(String table) {
        return query.tree().findValues("column_names").stream()
                .anyMatch(path -> path.path(path.size() - 1).asText().equalsIgnoreCase(table));
    }

    /** Returns false if the query at most passes the column on, through a star. */
    public boolean mayUse(String column) {
        return names(column)
                || query.tree().findValues("column_name_alias").stream().anyMatch(aliases -> !aliases.isEmpty())
                || (query.expandsFields()
                        && UNNAMED_USE
                                .matcher(query.text().replaceAll("(?i)\\blimit\\s+\\d+", ""))
                                .find());
    }
}
