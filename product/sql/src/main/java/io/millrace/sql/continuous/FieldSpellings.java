package io.millrace.sql.continuous;

import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.CharMatcher;
import io.millrace.formats.schema.SchemaJson;
import io.millrace.sql.QueryException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.ObjIntConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stops a query that has one spelling of a field where its records have another. A mask would leave that field readable, and a filter would
 * pass over its records for good. A field counts as masked if the query replaces or excludes it.
 */
final class FieldSpellings {
    private static final CharMatcher SEPARATOR = CharMatcher.anyOf("_-. ");
    private static final CharMatcher DIGIT = CharMatcher.inRange('0', '9');

    /** Shorter names are often one letter apart, as are min and max. */
    private static final int TYPO_LENGTH_MIN = 5;

    /** SQL numbers the names that differ only in case. */
    private static final Pattern NUMBERED = Pattern.compile("_\\d+$");

    /** The functions that give a number or a time another unit. They hide nothing. */
    private static final Set<String> CALCULATIONS =
            Set.of("+", "-", "*", "/", "//", "to_timestamp", "epoch_ms", "make_timestamp");

    /** These may be part of a calculation. Rounding alone can be a mask, as for a salary. */
    private static final Set<String> ROUNDINGS = Set.of("round", "floor", "ceil");

    /** The masked names without the calculated ones, as {@link #letters}. */
    private final Set<String> hidden = new HashSet<>();

    /** The masked names, by their {@link #letters}. */
    private final Map<String, String> masks = new HashMap<>();

    /** The names that the query has. Its author knows these fields. */
    private final Set<String> known = new HashSet<>();

    private final Set<String> read = new HashSet<>();

    /** The masked names that the query expects directly in the value. A constant in struct_update may be meant as a new field. */
    private final Set<String> outerMasks = new HashSet<>();

    /** @param paths the fields that the query reads */
    FieldSpellings(JsonNode query, Set<List<String>> paths) {
        addMasks(query);
        paths.stream()
                .filter(path -> path.getFirst().equals(RowEncoding.VALUE))
                .forEach(path -> read.addAll(path.subList(1, path.size())));
        known.addAll(read);
        masks.values().stream()
                .filter(name -> paths.contains(List.of(RowEncoding.VALUE, name)))
                .forEach(outerMasks::add);
        paths.stream().filter(path -> path.size() > 2).map(List::getLast).forEach(outerMasks::remove);
        known.addAll(query.findValuesAsText("alias"));
        known.addAll(query.findValuesAsText("name"));
        query.findValues("column_names").forEach(names -> names.forEach(name -> known.add(name.asText())));
    }

    private void addMasks(JsonNode node) {
        Stream<JsonNode> edits = node.path("arguments").valueStream().skip(1);
        Stream<String> names = switch (node.path("function_name").asText()) {
            case "struct_update" -> edits.map(edit -> edit.path("name").asText());
            case "json_merge_patch" -> edits.flatMap(FieldSpellings::patchedNames);
            default ->
                RecordPlan.changedNames(node)
                        .filter(name -> !node.path("relation_name").asText().isEmpty()
                                || !RecordPlan.PARTS.contains(letters(name)));
        };
        Set<String> calculated = Stream.concat(
                        node.path("arguments").valueStream(),
                        node.path("replace_list").valueStream())
                .filter(FieldSpellings::isCalculation)
                .map(edit -> edit.path(edit.has("key") ? "key" : "name").asText())
                .collect(Collectors.toSet());
        names.filter(name -> !name.isEmpty()).forEach(name -> {
            if (!calculated.contains(name)) {
                hidden.add(letters(name));
            }
            masks.put(letters(name), name);
            known.add(name);
        });
        if (node.path("relation_name").asText().equalsIgnoreCase(RowEncoding.VALUE)) {
            RecordPlan.changedNames(node).forEach(outerMasks::add);
        }
        node.forEach(this::addMasks);
    }

    private static boolean isCalculation(JsonNode edit) {
        Set<String> functions = new HashSet<>(edit.findValuesAsText("function_name"));
        functions.removeAll(ROUNDINGS);
        return !functions.isEmpty() && CALCULATIONS.containsAll(functions) && edit.findValue("column_names") != null;
    }

    /** A patch is a STRUCT, a call of json_object, or JSON in text. */
    private static Stream<String> patchedNames(JsonNode patch) {
        Set<String> names = new HashSet<>(patch.findValuesAsText("name"));
        for (String text : patch.findValuesAsText("text")) {
            names.add(text);
            forEachName(text, (name, _) -> names.add(name));
        }
        return names.stream();
    }

    /** Returns the names whose values must not stay in a row, as {@link #letters}. */
    Set<String> masks() {
        return Set.copyOf(hidden);
    }

    boolean hasMasks() {
        return !masks.isEmpty();
    }

    /** @throws QueryException if the key or value of a row has another spelling of a masked field, at any depth */
    void requireMasked(@Nullable String json) {
        if (hasMasks()) {
            forEachName(json, (name, _) -> {
                if (!known.contains(name)) {
                    String base =
                            DIGIT.matchesAnyOf(name) ? NUMBERED.matcher(name).replaceFirst("") : name;
                    String mask = masks.getOrDefault(letters(name), masks.get(letters(base)));
                    if (mask != null) {
                        boolean differsInCase = base.equalsIgnoreCase(mask) && !base.equals(mask);
                        throw new QueryException(
                                QueryException.Kind.BAD_VALUE,
                                "The query masks or changes '" + mask + "', but the field '"
                                        + SchemaJson.excerpt(differsInCase ? base : name)
                                        + "' would stay as it is. Select only the fields that may be copied"
                                        + (differsInCase ? "" : ", or name that field too"),
                                null);
                    }
                }
            });
        }
    }

    /**
     * Examines the first records, of which none needs to have an optional field.
     *
     * @param values their values as JSON
     * @throws QueryException if they lack a field of the query, but have one with nearly its name, or have a masked field at another depth
     */
    void requireNoTypos(Stream<@Nullable String> values) {
        Set<String> present = new HashSet<>();
        Set<String> outer = new HashSet<>();
        values.forEach(value -> forEachName(value, (name, depth) -> {
            present.add(name);
            if (depth == 1) {
                outer.add(letters(name));
            }
        }));
        for (String mask : outerMasks) {
            if (present.contains(mask) && !outer.contains(letters(mask))) {
                throw QueryException.failed(
                        "The query masks or changes value." + mask + ", but the first records have '" + mask
                                + "' only within another field, where it would stay as it is. Write its whole path, as in"
                                + " struct_update(value, a := struct_update(value.a, " + mask + " := ...)).",
                        null);
            }
        }
        Stream.concat(read.stream(), masks.values().stream())
                .filter(name -> !present.contains(name))
                .forEach(absent -> present.stream()
                        .filter(name -> !known.contains(name) && isTypo(absent, name))
                        .findAny()
                        .ifPresent(name -> {
                            throw QueryException.failed(
                                    "The query has the field '" + absent + "', but the first records have '"
                                            + SchemaJson.excerpt(name)
                                            + "' instead. Correct the name, or name both if both exist."
                                            + " Then start the query again with the same --group.",
                                    null);
                        }));
    }

    /** Another case alone is left to {@link #requireMasked} for a mask, because EXCLUDE ignores case. */
    private boolean isTypo(String absent, String present) {
        if (absent.equalsIgnoreCase(present)) {
            return read.contains(absent) && !masks.containsValue(absent);
        }
        String one = letters(absent);
        String other = letters(present);
        return one.equals(other)
                || (Math.max(one.length(), other.length()) >= TYPO_LENGTH_MIN
                        && !DIGIT.removeFrom(one).equals(DIGIT.removeFrom(other))
                        && isOneSlip(one, other));
    }

    /** Returns true if a letter is missing, added or replaced, or two neighbours are swapped. */
    private static boolean isOneSlip(String one, String other) {
        int shorter = Math.min(one.length(), other.length());
        int start = 0;
        while (start < shorter && one.charAt(start) == other.charAt(start)) {
            start++;
        }
        int end = 0;
        while (start + end < shorter && one.charAt(one.length() - 1 - end) == other.charAt(other.length() - 1 - end)) {
            end++;
        }
        String from = one.substring(start, one.length() - end);
        String to = other.substring(start, other.length() - end);
        return (from.length() <= 1 && to.length() <= 1)
                || (from.length() == 2 && to.contentEquals(new StringBuilder(from).reverse()));
    }

    /** Returns a name without its case and its separators. */
    static String letters(String name) {
        return SEPARATOR.removeFrom(name).toLowerCase(Locale.ROOT);
    }

    /** Passes on each name with its depth. Text that is no JSON has none. */
    private static void forEachName(@Nullable String json, ObjIntConsumer<String> action) {
        JsonLeaf.forEachToken(json, parser -> {
            if (parser.hasToken(JsonToken.FIELD_NAME)) {
                action.accept(parser.currentName(), parser.getParsingContext().getNestingDepth());
            }
        });
    }
}
