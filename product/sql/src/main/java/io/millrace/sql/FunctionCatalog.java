package io.millrace.sql;

import com.google.common.base.Splitter;
import com.google.common.base.Strings;
import io.millrace.sql.syntax.Signatures;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.SyntaxNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads the signatures of the functions that a query calls, and replaces the few overloads of DuckDB that give wrong results. */
final class FunctionCatalog {
    /**
     * Rounds down in the local time. Up to an hour, it subtracts the rest from the instant, because a local hour occurs twice when the clocks go back.
     * DuckDB's date_trunc merges these two hours, and its time_bucket counts in UTC. Overloads by type would fail for an aggregate as the argument.
     */
    private static final String LOCAL_ROUNDING = """
            ($given) AS CASE WHEN $hasZone OR typeof(system.main.$f($given)) <> 'TIMESTAMP WITH TIME ZONE'
                THEN system.main.$f($given)
                ELSE cast_to_type(CASE WHEN $short AND isfinite($instant)
                    THEN make_timestamptz(epoch_us($instant) - epoch_us($local) + epoch_us($rounded))
                    ELSE ($rounded)::TIMESTAMPTZ END, system.main.$f($given)) END""";

    /** The third argument of time_bucket is an offset or an origin here. Both branches have to bind for each type. */
    private static final String SHIFTED_BUCKET = """
            CASE WHEN typeof($third) = 'INTERVAL' THEN system.main.time_bucket($unit, $local, TRY_CAST($third AS INTERVAL))
                ELSE system.main.time_bucket($unit, $local, TRY_CAST($third AS TIMESTAMP)) END""";

    private static final String SHORT_PART = "hour(system.main.date_trunc(part, TIMESTAMP '2000-01-01 23:00:00')) = 23";
    private static final String SHORT_WIDTH = "bucket_width::INTERVAL <= INTERVAL 1 HOUR";

    private FunctionCatalog() {}

    static void correctOverloads(Engine engine, Query query) {
        for (String function : functions(query)) {
            switch (function) {
                case "repeat" -> define(engine, repeat(parameter(query, function, "string|blob|list|value")));
                case "date_trunc", "datetrunc" ->
                    defineUnlessUtc(engine, function + rounding(function, "part", SHORT_PART, null));
                case "time_bucket" -> {
                    String third = parameter(query, function, "origin|offset|timezone");
                    defineUnlessUtc(
                            engine,
                            function + rounding(function, "bucket_width", SHORT_WIDTH, null) + ", "
                                    + rounding(function, "bucket_width", SHORT_WIDTH, third));
                }
                case "median", "mad" -> interpolateAsDouble(engine, query, function, "");
                case "quantile_cont" -> interpolateAsDouble(engine, query, function, ", pos");
                default -> {}
            }
        }
    }

    /**
     * DuckDB rounds a result between two decimals to their scale. A macro takes no DISTINCT, FILTER or WITHIN GROUP, so a query with one of these
     * keeps the function, and {@link ImplicitConversions} checks its type.
     */
    private static void interpolateAsDouble(Engine engine, Query query, String function, String furtherParameters) {
        boolean fitsMacro = SyntaxNodes.descendants(query.tree())
                .filter(call -> call.path("function_name").asText().equals(function))
                .noneMatch(call -> call.path("distinct").asBoolean()
                        || call.path("filter").isObject()
                        || !call.at("/order_bys/orders").isEmpty());
        if (fitsMacro) {
            define(engine, "millrace_inexact(x) AS x, (x DECIMAL) AS x::DOUBLE");
            define(
                    engine,
                    "%1$s(x%2$s) AS system.main.%1$s(millrace_inexact(x)%2$s)".formatted(function, furtherParameters));
        } else {
            engine.execute("DROP MACRO IF EXISTS temp.main." + function);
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

    private static String signaturesSql(String names) {
        return """
                SELECT function_name, coalesce(return_type, 'T'), array_to_string([coalesce(p, 'T') FOR p IN parameter_types], ';')
                FROM duckdb_functions() WHERE database_name = 'system' AND function_type <> 'table' AND function_name IN (%s)""".formatted(names);
    }

    /** The parameters have DuckDB's names. A plain cast would fail for a constant INTERVAL or TIME, although its branch does not run. */
    private static String rounding(String function, String unit, String isShort, @Nullable String third) {
        return LOCAL_ROUNDING
                .replace("$given", third == null ? "$unit, $t" : "$unit, $t, $third")
                .replace("$hasZone", third == null ? "false" : "typeof($third) = 'VARCHAR'")
                .replace("$rounded", third == null ? "system.main.$f($unit, $local)" : SHIFTED_BUCKET)
                .replace("$third", String.valueOf(third))
                .replace("$f", function)
                .replace("$unit", unit)
                .replace("$short", isShort)
                .replace("$instant", "TRY_CAST($t AS TIMESTAMPTZ)")
                .replace("$local", "TRY_CAST($t AS TIMESTAMP)")
                .replace("$t", "\"timestamp\"");
    }

    /** Returns the name under which the query passes an argument whose name differs between DuckDB's overloads. */
    private static String parameter(Query query, String function, String names) {
        return SqlText.identifier(SyntaxNodes.descendants(query.tree())
                .filter(call -> call.path("function_name").asText().equals(function))
                .flatMap(call -> call.path("arguments").valueStream())
                .map(argument -> argument.path("name").asText())
                .filter(name -> name.matches("(?i)" + names))
                .findFirst()
                .orElse("argument"));
    }

    static boolean isUtc(Engine engine) {
        return engine.texts("SELECT current_setting('TimeZone')").getFirst().endsWith("UTC");
    }

    private static void defineUnlessUtc(Engine engine, String macro) {
        if (!isUtc(engine)) {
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
