package io.millrace.sql;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Splitter;
import com.google.common.base.Strings;
import io.millrace.sql.syntax.Signatures;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the signatures of the functions that a query calls, and replaces the few overloads of DuckDB that give wrong results. */
final class FunctionCatalog {
    /**
     * Rounds down in the local time. Up to an hour, it subtracts the rest from the instant, because a local hour occurs twice when the clocks go back.
     * DuckDB's date_trunc merges these two hours, and its time_bucket counts in UTC. Overloads by type would fail for an aggregate as the argument.
     */
    private static final String LOCAL_ROUNDING = """
            $f($unit, $t) AS CASE WHEN typeof($t) <> 'TIMESTAMP WITH TIME ZONE' THEN system.main.$f($unit, $t)
                ELSE cast_to_type(CASE WHEN $short AND isfinite($instant)
                    THEN make_timestamptz(epoch_us($instant) - epoch_us($local) + epoch_us(system.main.$f($unit, $local)))
                    ELSE system.main.$f($unit, $local)::TIMESTAMPTZ END, system.main.$f($unit, $t)) END""";

    private static final String SHORT_PART = "hour(system.main.date_trunc(part, TIMESTAMP '2000-01-01 23:00:00')) = 23";
    private static final String SHORT_WIDTH = "bucket_width::INTERVAL <= INTERVAL 1 HOUR";

    private FunctionCatalog() {}

    static void correctOverloads(Engine engine, Query query) {
        for (String function : functions(query)) {
            switch (function) {
                case "repeat" -> define(engine, repeat(parameter(query, function, "string|blob|list|value")));
                case "date_trunc", "datetrunc" -> defineUnlessUtc(engine, rounding(function, "part", SHORT_PART));
                case "time_bucket" ->
                    defineUnlessUtc(
                            engine,
                            rounding(function, "bucket_width", SHORT_WIDTH)
                                    + bucketWithThirdArgument(parameter(query, function, "origin|offset|timezone")));
                default -> {}
            }
        }
    }

    /**
     * Of the functions of text, only repeat takes an untyped argument for a BLOB, which would turn the text beside it into bytes. The constant fits
     * a list, and makes an untyped argument text.
     */
    private static String repeat(String parameter) {
        return "repeat(%1$s, count) AS system.main.repeat(CASE WHEN true THEN %1$s ELSE '[]' END, count)"
                .formatted(parameter);
    }

    private static String bucketWithThirdArgument(String parameter) {
        return ", (bucket_width, \"timestamp\", %1$s) AS system.main.time_bucket(bucket_width, \"timestamp\", %1$s)"
                .formatted(parameter);
    }

    private static String signaturesSql(String names) {
        return """
                SELECT function_name, coalesce(return_type, 'T'), array_to_string([coalesce(p, 'T') FOR p IN parameter_types], ';')
                FROM duckdb_functions() WHERE database_name = 'system' AND function_type <> 'table' AND function_name IN (%s)""".formatted(names);
    }

    /** The parameters have DuckDB's names. A plain cast would fail for a constant INTERVAL or TIME, although its branch does not run. */
    private static String rounding(String function, String unit, String isShort) {
        return LOCAL_ROUNDING
                .replace("$f", function)
                .replace("$unit", unit)
                .replace("$short", isShort)
                .replace("$instant", "TRY_CAST($t AS TIMESTAMPTZ)")
                .replace("$local", "TRY_CAST($t AS TIMESTAMP)")
                .replace("$t", "\"timestamp\"");
    }

    /** Returns the name under which the query passes an argument whose name differs between DuckDB's overloads. */
    private static String parameter(Query query, String function, String names) {
        return SqlText.identifier(calls(query.tree(), function)
                .flatMap(call -> call.path("arguments").valueStream())
                .map(argument -> argument.path("name").asText())
                .filter(name -> name.matches("(?i)" + names))
                .findFirst()
                .orElse("argument"));
    }

    private static Stream<JsonNode> calls(JsonNode node, String function) {
        return Stream.concat(
                Stream.of(node)
                        .filter(call -> call.path("function_name").asText().equals(function)),
                node.valueStream().flatMap(child -> calls(child, function)));
    }

    private static void defineUnlessUtc(Engine engine, String macro) {
        if (!engine.texts("SELECT current_setting('TimeZone')").getFirst().endsWith("UTC")) {
            define(engine, macro);
        }
    }

    private static void define(Engine engine, String macro) {
        engine.execute("CREATE OR REPLACE TEMP MACRO " + macro);
    }

    /** Takes about 0.1 s. */
    static Signatures signatures(Engine engine, Query query) {
        List<Signatures.Overload> overloads = new ArrayList<>();
        String names = functions(query).stream().map(SqlText::literal).collect(Collectors.joining(", "));
        if (!names.isEmpty()) {
            engine.rows(
                    signaturesSql(names),
                    row -> overloads.add(new Signatures.Overload(
                            String.valueOf(row.get(0)),
                            String.valueOf(row.get(1)),
                            Splitter.on(';').omitEmptyStrings().splitToList(Strings.nullToEmpty(row.get(2))))));
        }
        return new Signatures(overloads);
    }

    private static Set<String> functions(Query query) {
        return Set.copyOf(query.tree().findValuesAsText("function_name"));
    }
}
