package io.millrace.sql.continuous;

import com.google.common.base.CharMatcher;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import io.millrace.formats.schema.SchemaJson;
import io.millrace.sql.QueryException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stops a row that still has the value of a masked field, in a field that the query passes on without naming it. Short values such as 1 and DE
 * are equal by chance, so they do not count.
 */
final class MaskedValues {
    private static final int WORD_LENGTH_MIN = 3;
    private static final int NUMBER_LENGTH_MIN = 6;
    private static final int IDENTIFYING_LENGTH_MIN = 8;

    /** Limits the masked values of one record that are also searched within other texts, and the masked fields for one value. */
    private static final int SEARCHED_MAX = 100;

    private static final CharMatcher LETTER = CharMatcher.forPredicate(Character::isLetter);
    private static final Pattern DATE = Pattern.compile("\\d{4}-\\d\\d-\\d\\d");
    private static final Pattern FULL_NAME = Pattern.compile("\\p{L}{2,} \\p{L}{2,}");

    /** Matches the number of a card, a phone or an account, but no time since 1970 and no round amount. */
    private static final Pattern LONG_NUMBER = Pattern.compile("(?!1(?:\\d{3}){3,6}$)\\d{9,}(?<!0000)");

    private static final Pattern ESCAPES = Pattern.compile("(?:%[0-9a-f]{2})++");

    /** These words say nothing about a person, and often fill several fields of a record. */
    private static final Set<String> PLACEHOLDERS = Set.of("none", "null", "n/a", "unknown", "true", "false", "yes");

    /** A field of the input that has the value of a masked one, or another address under its name. */
    record Copy(JsonLeaf masked, JsonLeaf field) {}

    private final Set<String> masks;
    private final Set<List<String>> named;

    /** The masks of lambdas and patches have no known path, so they stand for their name at any depth. */
    private final Set<String> masksWithoutPath;

    /** @param named the paths that the query has */
    MaskedValues(Set<String> masks, Stream<List<String>> named) {
        this.masks = masks;
        this.named =
                named.filter(path -> path.getFirst().equals(RowEncoding.VALUE)).collect(Collectors.toSet());
        this.masksWithoutPath = new HashSet<>(masks);
        this.named.forEach(path -> masksWithoutPath.remove(FieldSpellings.letters(path.getLast())));
    }

    /**
     * Returns the copies in one record, by their text.
     *
     * @param passed the key and the headers, if a star copies them
     */
    SetMultimap<String, Copy> copiesIn(@Nullable String value, List<JsonLeaf> passed) {
        List<JsonLeaf> fields = new ArrayList<>(JsonLeaf.allOf(value));
        SetMultimap<String, JsonLeaf> masked = LinkedHashMultimap.create();
        fields.stream().filter(field -> isMasked(field.path())).forEach(field -> masked.put(field.text(), field));
        List<JsonLeaf> searched = Stream.concat(
                        masked.values().stream()
                                .filter(MaskedValues::isIdentifying)
                                .limit(SEARCHED_MAX),
                        inMaskedObjects(fields).stream())
                .toList();
        SetMultimap<String, Copy> copies = otherAddresses(fields, masked.values());
        fields.addAll(passed);
        if (!searched.isEmpty()) {
            fields.addAll(JsonLeaf.namesOf(value));
        }
        for (JsonLeaf field : fields) {
            for (String text : readings(field.text())) {
                Stream.concat(masked.get(text).stream().limit(SEARCHED_MAX), searched.stream())
                        .filter(secret ->
                                has(field, text, secret) && reveals(field, secret) && !named.contains(field.path()))
                        .forEach(secret -> copies.put(field.text(), new Copy(secret, field)));
            }
        }
        return copies;
    }

    /** Returns the addresses that have a masked name at another path. Other values may mean something else there, as product.name does. */
    private SetMultimap<String, Copy> otherAddresses(List<JsonLeaf> fields, Collection<JsonLeaf> masked) {
        SetMultimap<String, Copy> addresses = LinkedHashMultimap.create();
        for (JsonLeaf field : fields) {
            if (isAddress(field) && masks.contains(field.name()) && !named.contains(field.path())) {
                Stream.concat(masked.stream(), named.stream().map(path -> new JsonLeaf(path, "", true)))
                        .filter(mask ->
                                mask.name().equals(field.name()) && !mask.path().equals(field.path()))
                        .findFirst()
                        .ifPresent(mask -> addresses.put(field.text(), new Copy(mask, field)));
            }
        }
        return addresses;
    }

    private static boolean isAddress(JsonLeaf field) {
        return field.text().indexOf('@') > 0;
    }

    /** Leaves out a field that also occurs outside these objects, as do those of the old row in a change event. */
    private List<JsonLeaf> inMaskedObjects(List<JsonLeaf> fields) {
        List<JsonLeaf> inside = new ArrayList<>();
        List<JsonLeaf> outside = new ArrayList<>();
        for (JsonLeaf field : fields) {
            List<String> path = field.path();
            boolean isInside = IntStream.range(2, path.size()).anyMatch(end -> isMasked(path.subList(0, end)));
            (isInside ? inside : outside).add(field);
        }
        return inside.stream()
                .filter(MaskedValues::isIdentifying)
                .limit(SEARCHED_MAX)
                .filter(secret -> outside.stream()
                        .noneMatch(other -> other.text().contains(secret.text())
                                && other.name().equals(secret.name())))
                .toList();
    }

    private boolean isMasked(List<String> path) {
        String name = FieldSpellings.letters(path.getLast());
        return masks.contains(name) && (masksWithoutPath.contains(name) || named.contains(path));
    }

    /** Returns the text, and what it means in a URL or a form, also in a URL that is the parameter of another. */
    private static Set<String> readings(String text) {
        if (text.indexOf('%') < 0 && text.indexOf('+') < 0) {
            return Set.of(text);
        }
        String once = percentDecoded(text);
        return Stream.of(text, once, percentDecoded(once))
                .flatMap(each -> Stream.of(each, each.replace('+', ' ')))
                .collect(Collectors.toSet());
    }

    private static String percentDecoded(String text) {
        return ESCAPES.matcher(text)
                .replaceAll(run -> Matcher.quoteReplacement(URLDecoder.decode(run.group(), StandardCharsets.UTF_8)))
                .toLowerCase(Locale.ROOT);
    }

    /** A name or a code must stand alone: 10.0.0.12 does not have 10.0.0.1. An encoded key or header can have any byte next to its texts. */
    private static boolean has(JsonLeaf field, String text, JsonLeaf secret) {
        String value = secret.text();
        if (!text.contains(value)) {
            return false;
        }
        return !isInValue(field)
                || isAddress(secret)
                || LONG_NUMBER.matcher(value).matches()
                || text.equals(value)
                || Pattern.compile("(?<![a-z0-9])" + Pattern.quote(value) + "(?![a-z0-9])")
                        .matcher(text)
                        .find();
    }

    private static boolean isInValue(JsonLeaf field) {
        return field.path().getFirst().equals(RowEncoding.VALUE);
    }

    /** Judges a field that has the masked value. Words, amounts and times recur by chance, so they count only under a related name. */
    private static boolean reveals(JsonLeaf field, JsonLeaf secret) {
        String text = secret.text();
        if (field.path().equals(secret.path())) {
            return false;
        }
        if (isIdentifying(secret)) {
            return true;
        }
        boolean isRelated = field.name().contains(secret.name());
        if (secret.isText() && LETTER.matchesAnyOf(text) && !DATE.matcher(text).lookingAt()) {
            return (isRelated || !isInValue(field)) && text.length() >= WORD_LENGTH_MIN && !PLACEHOLDERS.contains(text);
        }
        return isRelated && text.length() >= NUMBER_LENGTH_MIN;
    }

    /** Addresses, full names and long codes identify someone. Single words, amounts and times also recur within unrelated texts. */
    private static boolean isIdentifying(JsonLeaf secret) {
        String text = secret.text();
        return isAddress(secret)
                || FULL_NAME.matcher(text).matches()
                || LONG_NUMBER.matcher(text).matches()
                || (secret.isText()
                        && text.length() >= IDENTIFYING_LENGTH_MIN
                        && text.chars().anyMatch(c -> c == ' ' || Character.isDigit(c))
                        && !DATE.matcher(text).lookingAt());
    }

    /** @throws QueryException if the row has one of the copies, and has changed or dropped its masked field */
    void requireNoCopy(SetMultimap<String, Copy> copies, @Nullable String row, List<JsonLeaf> passed) {
        if (copies.isEmpty()) {
            return;
        }
        List<JsonLeaf> fields = new ArrayList<>(JsonLeaf.allOf(row));
        fields.addAll(passed);
        // A change of the case or the type hides nothing.
        Set<JsonLeaf> kept = fields.stream().map(JsonLeaf::asText).collect(Collectors.toSet());
        fields.addAll(JsonLeaf.namesOf(row));
        for (JsonLeaf field : fields) {
            for (Copy copy : copies.get(field.text())) {
                if (!kept.contains(copy.masked().asText()) && isPassedOn(copy.field(), field)) {
                    throw refusal(copy);
                }
            }
        }
    }

    /** The query can move an object that it names, but the steps within that object stay. */
    private boolean isPassedOn(JsonLeaf input, JsonLeaf output) {
        List<String> path = input.path();
        int start = path.size() - 1;
        while (start > 1 && !named.contains(path.subList(0, start))) {
            start--;
        }
        List<String> steps = path.subList(start, path.size());
        return output.path().size() >= steps.size()
                && output.path().reversed().subList(0, steps.size()).equals(steps.reversed());
    }

    private static QueryException refusal(Copy copy) {
        String field = SchemaJson.excerpt(String.join(".", copy.field().path()));
        boolean isOtherAddress = isAddress(copy.field())
                && copy.field().name().equals(copy.masked().name())
                && !copy.field().text().equals(copy.masked().text());
        return new QueryException(
                QueryException.Kind.BAD_VALUE,
                "The query masks or changes "
                        + SchemaJson.excerpt(String.join(".", copy.masked().path())) + ", but " + field
                        + (isOtherAddress ? " has an address too" : " has the same value")
                        + " and would stay as it is. Mask that too, or select only the fields that may be copied. "
                        + (isInValue(copy.field())
                                ? "To keep it, name it in the query, as in struct_update(value, a := value.a)"
                                : "To keep it, select key, value and headers by their names instead of *"),
                null);
    }
}
