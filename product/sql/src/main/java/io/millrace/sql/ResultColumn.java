package io.millrace.sql;

import io.millrace.sql.syntax.SqlText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A column of a result, with the expressions that convert it for each output format.
 *
 * @param type as DESCRIBE prints it
 */
public record ResultColumn(String name, String type) {
    private static final Pattern FIELD = Pattern.compile("(?s)(\"(?:[^\"]|\"\")*+\"|\\w+) (?!WITH TIME ZONE$)(.+)");

    /** The value for {@code to_json}, which by itself writes NaN without quotes, and times and bytes in notations of its own. */
    public String forJson() {
        return convert(SqlText.identifier(name), type, ResultColumn::forJson);
    }

    private static String forJson(String value, String type) {
        if (type.equals("DOUBLE") || type.equals("FLOAT")) {
            return "CASE WHEN isfinite(%1$s) THEN to_json(%1$s) ELSE to_json(to_json(%1$s)::VARCHAR || '') END"
                    .formatted(value);
        }
        String others = SqlText.identifier(Shape.OTHER_FIELDS);
        if (type.startsWith("STRUCT(") && arguments(type).contains(others + " JSON")) {
            // A null in the patch removes its field. That hides the field for the others, and named fields without
            // values.
            return "CASE WHEN %1$s IS NOT NULL THEN json_merge_patch((%1$s).%2$s, to_json(struct_update(%1$s, %2$s := NULL))) END"
                    .formatted(value, others);
        }
        return readable(value, type);
    }

    /** The value as text: nested values in JSON, times in ISO 8601, and bytes in base64. */
    public String asText() {
        return (isNested() ? "to_json(" + forJson() + ')' : readable(SqlText.identifier(name), type)) + "::VARCHAR";
    }

    /** As {@link #asText}, with an apostrophe before text that a spreadsheet would evaluate. */
    String asTextWithoutFormula() {
        return isNumber()
                ? asText()
                : "CASE WHEN regexp_full_match(%1$s, %2$s) THEN %1$s ELSE regexp_replace(%1$s, %3$s, '''\\0') END"
                        .formatted(
                                asText(),
                                SqlText.literal(ResultRows.NEGATIVE_NUMBER),
                                SqlText.literal(ResultRows.FORMULA));
    }

    /** DuckDB would write a sum of integers to Parquet as a DOUBLE. */
    String forParquet() {
        return convert(
                SqlText.identifier(name),
                type,
                (value, scalar) -> scalar.endsWith("HUGEINT") ? value + "::DECIMAL(38,0)" : value);
    }

    public boolean isNumber() {
        return type.matches("U?(TINY|SMALL|BIG|HUGE)INT|U?INTEGER|BIGNUM|FLOAT|DOUBLE|DECIMAL\\([\\d,]+\\)");
    }

    /** Returns true if {@link #asText} is a JSON object or array, or has the type JSON. */
    public boolean isJson() {
        return isNested() || type.equals("JSON");
    }

    private boolean isNested() {
        return isList() || type.startsWith("STRUCT(") || type.startsWith("MAP(");
    }

    public boolean isList() {
        return type.endsWith("]");
    }

    /** The elements of a list, or the values of a MAP. */
    public Optional<ResultColumn> element() {
        if (isList()) {
            return Optional.of(new ResultColumn(name, type.substring(0, type.lastIndexOf('['))));
        }
        return type.startsWith("MAP(")
                ? Optional.of(new ResultColumn(name, arguments(type).getLast()))
                : Optional.empty();
    }

    /** The named fields of a STRUCT. Other types have none. */
    public List<ResultColumn> fields() {
        if (isList() || !type.startsWith("STRUCT(")) {
            return List.of();
        }
        return arguments(type).stream()
                .map(FIELD::matcher)
                .filter(Matcher::matches)
                .map(field -> new ResultColumn(
                        field.group(1).replaceAll("^\"|\"\\z", "").replace("\"\"", "\""), field.group(2)))
                .toList();
    }

    private static String readable(String value, String type) {
        if (type.startsWith("TIMESTAMP")) {
            return "regexp_replace(replace(%s::VARCHAR, ' ', 'T'), '[+-]\\d\\d$', '\\0:00').replace('+00:00', 'Z')"
                    .formatted(value);
        }
        return type.equals("BLOB") ? "base64(" + value + ')' : value;
    }

    /** @param scalars takes the expression and the type of each scalar and STRUCT within the value, and returns its replacement */
    private static String convert(String value, String type, BinaryOperator<String> scalars) {
        String item = "item" + type.length(); // differs at each depth
        if (type.endsWith("]")) {
            String converted = convert(item, type.substring(0, type.lastIndexOf('[')), scalars);
            return converted.equals(item)
                    ? value
                    : "list_transform(" + value + ", lambda " + item + ": " + converted + ')';
        }
        if (type.startsWith("MAP(")) {
            String values = "map_values(" + value + ')';
            String converted = convert(values, arguments(type).getLast() + "[]", scalars);
            return converted.equals(values) ? value : "map(map_keys(" + value + "), " + converted + ')';
        }
        return scalars.apply(type.startsWith("STRUCT(") ? convertFields(value, type, scalars) : value, type);
    }

    private static String convertFields(String value, String type, BinaryOperator<String> scalars) {
        List<String> changes = new ArrayList<>();
        for (String argument : arguments(type)) {
            Matcher field = FIELD.matcher(argument);
            if (field.matches()) {
                String original = '(' + value + ")." + field.group(1);
                String converted = convert(original, field.group(2), scalars);
                if (!converted.equals(original)) {
                    changes.add(field.group(1) + " := " + converted);
                }
            }
        }
        return changes.isEmpty()
                ? value
                : "CASE WHEN " + value + " IS NOT NULL THEN struct_update(" + value + ", " + String.join(", ", changes)
                        + ") END";
    }

    /** Splits the text within the outer parentheses at its own commas. */
    private static List<String> arguments(String type) {
        List<String> arguments = new ArrayList<>();
        int start = type.indexOf('(') + 1;
        int depth = 0;
        int next = start;
        while (next < type.length()) {
            char c = type.charAt(next++);
            if (c == '"' || c == '\'') {
                next = Math.max(next, type.indexOf(c, next) + 1);
            } else if (depth == 0 && (c == ',' || c == ')')) {
                arguments.add(type.substring(start, next - 1).strip());
                start = next;
            } else if (c == '(' || c == ')') {
                depth += c == '(' ? 1 : -1;
            }
        }
        return arguments;
    }
}
