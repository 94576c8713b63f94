package io.millrace.sql.continuous;

import com.google.common.base.CharMatcher;
import io.millrace.formats.schema.SchemaJson;
import io.millrace.sql.QueryException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stops a row that passes on something that the query masks. It examines the fields, keys and headers that the query does not name, by two
 * rules: none may have a masked name, and none may contain a value that a mask overwrites. The values of dropped fields and those within an
 * object are not searched for, because ordinary queries drop such data exactly where other fields repeat it.
 */
final class MaskedValues {
    /** Shorter values are often within other texts by chance. */
    private static final int SEARCHED_LENGTH_MIN = 8;

    private static final String CASE_ADVICE =
            "Select only the fields that may be copied, because SQL cannot tell names apart by their case";

    private static final CharMatcher DIGIT = CharMatcher.inRange('0', '9');
    private static final Pattern ESCAPES = Pattern.compile("(?:%[0-9a-f]{2})++");

    private final FieldEdits edits;

    /** The masked names, by their {@link FieldSpellings#letters}. */
    private final Map<String, String> masks = new HashMap<>();

    /** The letters of the names whose values are searched for. */
    private final Set<String> overwritten = new HashSet<>();

    MaskedValues(FieldEdits edits) {
        this.edits = edits;
        edits.overwritten().forEach(name -> overwritten.add(FieldSpellings.letters(name)));
        edits.masks().forEach(name -> masks.put(FieldSpellings.letters(name), name));
    }

    boolean hasMasks() {
        return !masks.isEmpty();
    }

    /**
     * Returns the fields of a row that the query does not name.
     *
     * @throws QueryException if one of them has a masked name
     */
    List<JsonLeaf> passedOn(String part, @Nullable String json) {
        List<JsonLeaf> fields = JsonLeaf.allOf(part, json).stream()
                .filter(field -> !edits.names(field.path(), String::equals))
                .toList();
        fields.forEach(this::requireOtherName);
        return fields;
    }

    /**
     * @param value the value of a record
     * @param fields the result of {@link #passedOn} for its rows
     * @param copied the parts of the record that a star copies
     * @throws QueryException if one of these has a masked value, or a copied part has a masked name
     */
    void requireNoCopy(@Nullable String value, List<JsonLeaf> fields, List<JsonLeaf> copied) {
        List<JsonLeaf> masked = JsonLeaf.allOf(RowEncoding.VALUE, value).stream()
                .filter(field -> hasName(field, masks.keySet()))
                .toList();
        Map<String, JsonLeaf> searched = searched(masked);
        for (JsonLeaf part : copied) {
            requireOtherName(part);
            masked.stream()
                    .filter(secret ->
                            secret.kind() == JsonLeaf.Kind.TEXT && secret.text().equals(part.text()))
                    .findFirst()
                    .or(() -> find(searched, part))
                    .ifPresent(secret -> refuseCopy(secret, part));
        }
        fields.forEach(field -> find(searched, field).ifPresent(secret -> refuseCopy(secret, field)));
    }

    /** Returns the texts in the value of a record that contain a masked value, each with the masked field. */
    Map<String, JsonLeaf> copiesIn(@Nullable String value) {
        List<JsonLeaf> fields = JsonLeaf.allOf(RowEncoding.VALUE, value);
        Map<String, JsonLeaf> searched = searched(fields);
        Map<String, JsonLeaf> copies = new HashMap<>();
        fields.stream()
                .filter(field -> maskOf(field).isEmpty())
                .forEach(field -> find(searched, field).ifPresent(secret -> copies.put(field.text(), secret)));
        return copies;
    }

    /** @throws QueryException if one of the fields has a text from {@link #copiesIn} */
    void requireNoneOf(Map<String, JsonLeaf> copies, List<JsonLeaf> fields) {
        fields.forEach(
                field -> Optional.ofNullable(copies.get(field.text())).ifPresent(secret -> refuseCopy(secret, field)));
    }

    private void requireOtherName(JsonLeaf field) {
        maskOf(field).ifPresent(mask -> {
            String name = field.path().getLast();
            String given = unnumbered(name);
            boolean isRenamed = !given.equals(name) && given.equalsIgnoreCase(mask) && !given.equals(mask);
            throw refusal(
                    "The query masks '" + mask + "', but " + (isRenamed ? "'" + given + "'" : place(field))
                            + " has that name too",
                    isRenamed ? CASE_ADVICE : advice(field));
        });
    }

    /** Returns the masked name that the field has, or an object around it. */
    private Optional<String> maskOf(JsonLeaf field) {
        return field.kind() == JsonLeaf.Kind.NAME
                ? Optional.empty()
                : field.path().stream()
                        .skip(1)
                        .flatMap(MaskedValues::spellings)
                        .filter(masks::containsKey)
                        .findFirst()
                        .map(masks::get);
    }

    /** Ignores the names of the objects around the field. */
    private static boolean hasName(JsonLeaf field, Set<String> names) {
        return field.kind() != JsonLeaf.Kind.NAME
                && field.path().size() > 1
                && spellings(field.path().getLast()).anyMatch(names::contains);
    }

    private static Stream<String> spellings(String name) {
        return Stream.of(name, unnumbered(name)).map(FieldSpellings::letters);
    }

    /** SQL appends _1 to a name that differs from another only in case. */
    private static String unnumbered(String name) {
        String start = DIGIT.trimTrailingFrom(name);
        return start.endsWith("_") ? start.substring(0, start.length() - 1) : name;
    }

    /** A form has + for a space, so the search does not tell them apart. */
    private Map<String, JsonLeaf> searched(List<JsonLeaf> fields) {
        Map<String, JsonLeaf> searched = new LinkedHashMap<>();
        fields.stream()
                .filter(field -> field.text().length() >= SEARCHED_LENGTH_MIN && hasName(field, overwritten))
                .forEach(secret -> searched.putIfAbsent(secret.text().replace('+', ' '), secret));
        return searched;
    }

    /** Decodes twice, because a URL can be the parameter of another. */
    private static Optional<JsonLeaf> find(Map<String, JsonLeaf> searched, JsonLeaf field) {
        String text = field.text();
        if (searched.isEmpty() || text.length() < SEARCHED_LENGTH_MIN) {
            return Optional.empty();
        }
        String readings =
                (text.indexOf('%') < 0 ? text : text + '\n' + percentDecoded(percentDecoded(text))).replace('+', ' ');
        return searched.keySet().stream().filter(readings::contains).findFirst().map(searched::get);
    }

    private static String percentDecoded(String text) {
        return ESCAPES.matcher(text)
                .replaceAll(run -> Matcher.quoteReplacement(URLDecoder.decode(run.group(), StandardCharsets.UTF_8)))
                .toLowerCase(Locale.ROOT);
    }

    private void refuseCopy(JsonLeaf secret, JsonLeaf field) {
        throw refusal(
                "The query masks " + place(secret) + ", but " + place(field) + " has the same value", advice(field));
    }

    /** The name of a field is left out if that name has the masked value. */
    private static String place(JsonLeaf field) {
        List<String> path = field.path();
        return field.kind() == JsonLeaf.Kind.NAME
                ? "a name in " + SchemaJson.excerpt(String.join(".", path.subList(0, path.size() - 1)))
                : SchemaJson.excerpt(String.join(".", path));
    }

    private static QueryException refusal(String problem, String advice) {
        return new QueryException(QueryException.Kind.BAD_VALUE, problem + " and would stay as it is. " + advice, null);
    }

    private String advice(JsonLeaf field) {
        if (field.kind() == JsonLeaf.Kind.COPIED) {
            return "Instead of *, select key, value and headers by their names, and only those that may be copied";
        }
        return edits.names(field.path(), String::equalsIgnoreCase)
                ? CASE_ADVICE
                : "Select only the fields that may be copied, or mask that field too, by its whole path and in the outermost"
                        + " SELECT. To keep it, name it or the object or list that has it, as in"
                        + " struct_update(value, a := value.a) or value.* REPLACE (value.a AS a)";
    }
}
