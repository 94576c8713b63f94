package io.millrace.cli.sql;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.common.base.Enums;
import io.millrace.cli.input.CsvSettings;
import io.millrace.sql.QueryException;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The options of {@code read_csv}, translated for the reader that {@code produce} uses. */
record CsvOptions(Map<String, JsonNode> given) {
    private static final List<String> KNOWN = List.of(
            "delim",
            "skip",
            "header",
            "names",
            "nullstr",
            "encoding",
            "decimal_separator",
            "dateformat",
            "timestampformat",
            "types",
            "all_varchar",
            "totals",
            "filename");

    /** The reader always examines all rows, accepts any line ends, and matches the columns of several files by name. */
    private static final List<String> IMPLIED = List.of("sample_size", "strict_mode", "union_by_name", "auto_detect");

    /** Pairs of advice for {@code produce} and for a query. Longer ones come first. */
    private static final List<Map.Entry<String, String>> ADVICE = List.of(
            Map.entry("--skip-lines N", "skip = N"),
            Map.entry("--skip-lines", "skip = N"),
            Map.entry("--totals skip", "totals = 'skip'"),
            Map.entry("--totals keep", "totals = 'keep'"),
            Map.entry("--columns", "names = ['a', 'b']"),
            Map.entry("--separator", "delim = ';'"),
            Map.entry("--encoding windows-1252", "encoding = 'windows-1252'"));

    CsvOptions {
        for (String name : given.keySet()) {
            if (!KNOWN.contains(name) && !IMPLIED.contains(name) && !name.equals("sep")) {
                throw QueryException.invalid(
                        "read_csv has no option '" + name + "' here. Use " + String.join(", ", KNOWN)
                                + ". For the other options of DuckDB, name all types, as in columns = {'id': 'INT'}, and add auto_detect = false.");
            }
        }
    }

    /** Replaces the options of {@code produce} in a message of the reader. */
    static String translate(String message, String file) {
        String translated = message;
        for (var advice : ADVICE) {
            translated = translated.replace(advice.getKey(), advice.getValue());
        }
        return translated.equals(message) ? message : translated + ". Options go into read_csv('" + file + "', ...)";
    }

    CsvSettings settings() {
        List<String> names = texts("names");
        if (names.isEmpty() && given.containsKey("header") && !isSet("header")) {
            throw QueryException.invalid("With header = false, name the columns, as in names = ['id', 'total'].");
        }
        int skipped = option("skip").asInt() + (!names.isEmpty() && isSet("header") ? 1 : 0);
        Character separator = character(given.containsKey("sep") ? "sep" : "delim");
        return new CsvSettings(separator, charset(), skipped, names, decimalMark(), null, null, totals());
    }

    private CsvSettings.Totals totals() {
        String action = option("totals").asText(CsvSettings.Totals.refuse.name());
        return Enums.getIfPresent(CsvSettings.Totals.class, action)
                .toJavaUtil()
                .orElseThrow(
                        () -> QueryException.invalid("totals must be 'skip' or 'keep', but it is '" + action + "'."));
    }

    @Nullable
    Character decimalMark() {
        Character mark = character("decimal_separator");
        if (mark != null && mark != '.' && mark != ',') {
            throw QueryException.invalid("decimal_separator must be '.' or ',', but it is '" + mark + "'.");
        }
        return mark;
    }

    /** The type that the user has chosen for a column. */
    Optional<String> type(String column, int index) {
        JsonNode types = option("types");
        String type = (types.isArray() ? types.path(index) : types.path(column))
                .asText(isSet("all_varchar") ? "VARCHAR" : "");
        if (!type.matches("[\\w ]*(\\([\\d, ]+\\))?")) {
            throw QueryException.invalid("'" + type + "' in types is not a type such as VARCHAR or DECIMAL(9,2).");
        }
        return Optional.of(type).filter(text -> !text.isEmpty());
    }

    /** @throws QueryException if {@code types} names another column */
    void requireTypesOf(List<String> columns) {
        option("types").fieldNames().forEachRemaining(name -> {
            if (!columns.contains(name)) {
                throw QueryException.invalid(
                        "types names '" + name + "', but the columns are " + String.join(", ", columns) + '.');
            }
        });
    }

    boolean isSet(String name) {
        return option(name).asBoolean();
    }

    /** The value of an option that takes one text or a list. */
    List<String> texts(String name) {
        JsonNode value = option(name);
        return (value.isValueNode() ? Stream.of(value) : value.valueStream())
                .map(JsonNode::asText)
                .toList();
    }

    private @Nullable Character character(String name) {
        String text = option(name).asText().replace("\\t", "\t");
        if (given.containsKey(name) && (text.length() != 1 || "\"\r\n".contains(text))) {
            throw QueryException.invalid(name + " must be one character other than a quote, but it is '" + text + "'.");
        }
        return text.isEmpty() ? null : text.charAt(0);
    }

    private Charset charset() {
        String name = option("encoding").asText("utf-8");
        try {
            // UTF-16 has a byte-order mark, and is converted before the reader gets it.
            return Charset.forName(name.replaceFirst("(?i)^latin-1$", "latin1").replaceFirst("(?i)^utf-16$", "utf-8"));
        } catch (IllegalArgumentException e) {
            throw new QueryException(
                    QueryException.Kind.INVALID,
                    "The encoding '" + name + "' is unknown. Use a name like windows-1252.",
                    e);
        }
    }

    private JsonNode option(String name) {
        return given.getOrDefault(name, MissingNode.getInstance());
    }
}
