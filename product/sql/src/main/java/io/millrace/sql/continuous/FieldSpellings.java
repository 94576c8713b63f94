package io.millrace.sql.continuous;

import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.CharMatcher;
import io.millrace.formats.schema.SchemaJson;
import io.millrace.sql.QueryException;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stops a query that has one spelling of a field where its first records have another. A mask would leave that field readable, and a filter
 * would pass over its records for good.
 */
final class FieldSpellings {
    private static final CharMatcher SEPARATOR = CharMatcher.anyOf("_-. ");
    private static final CharMatcher DIGIT = CharMatcher.inRange('0', '9');

    /** Shorter names are often one letter apart, as are min and max. */
    private static final int TYPO_LENGTH_MIN = 5;

    private final Set<String> masks;

    /** The names that the query has. Its author knows these fields. */
    private final Set<String> known = new HashSet<>();

    private final Set<String> read = new HashSet<>();

    /** @param paths the fields that the query reads */
    FieldSpellings(JsonNode query, Set<List<String>> paths, Set<String> masks) {
        this.masks = masks;
        paths.stream()
                .filter(path -> path.getFirst().equals(RowEncoding.VALUE))
                .forEach(path -> read.addAll(path.subList(1, path.size())));
        known.addAll(read);
        known.addAll(masks);
        known.addAll(query.findValuesAsText("alias"));
        known.addAll(query.findValuesAsText("name"));
        query.findValues("column_names").forEach(names -> names.forEach(name -> known.add(name.asText())));
    }

    /**
     * Examines the first records, of which none needs to have an optional field.
     *
     * @param values their values as JSON
     * @throws QueryException if they lack a field of the query, but have one with nearly its name
     */
    void requireNoTypos(Stream<@Nullable String> values) {
        Set<String> present = new HashSet<>();
        values.forEach(value -> JsonLeaf.forEachToken(value, parser -> {
            if (parser.hasToken(JsonToken.FIELD_NAME)) {
                present.add(parser.currentName());
            }
        }));
        Stream.concat(read.stream(), masks.stream())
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

    /** Another case alone is left to {@link MaskedValues} for a mask, because EXCLUDE ignores case. */
    private boolean isTypo(String absent, String present) {
        if (absent.equalsIgnoreCase(present)) {
            return read.contains(absent) && !masks.contains(absent);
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
}
